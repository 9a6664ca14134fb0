//! Descriptions of the types of arguments and results, for the generator of the SDKs.

use serde_json::{Value, json};

pub(crate) trait Typed {
    const TYPE: Type;
}

pub(crate) enum Type {
    Plain(&'static str),
    /// An enum that applications get as one of these strings.
    Word(&'static [&'static str]),
    /// A container with its name, such as `list`, and the type of its items.
    Of(&'static str, &'static Type),
    Record {
        name: &'static str,
        doc: &'static str,
        fields: &'static [Field],
    },
}

/// A field of a record, or a parameter of a call. An empty text means "none".
pub(crate) struct Field {
    pub(crate) name: &'static str,
    pub(crate) doc: &'static str,
    pub(crate) of: Type,
    pub(crate) default: &'static str,
    pub(crate) swift_label: &'static str,
}

impl Type {
    pub(crate) fn describe(&self) -> Value {
        match self {
            Self::Plain(kind) => json!({ "kind": kind }),
            Self::Word(words) => json!({ "kind": "text", "words": words }),
            Self::Of(kind, inner) => json!({ "kind": kind, "of": inner.describe() }),
            Self::Record { name, doc, fields } => {
                json!({ "kind": "record", "name": name, "doc": doc, "fields": describe(fields) })
            }
        }
    }
}

pub(crate) fn describe(fields: &[Field]) -> Value {
    let describe = |field: &Field| {
        json!({
            "name": field.name,
            "doc": field.doc,
            "type": field.of.describe(),
            "default": field.default,
            "swift_label": field.swift_label,
        })
    };
    fields.iter().map(describe).collect()
}
