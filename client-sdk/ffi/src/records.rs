//! The values that applications read. Each is a view of a type of Rust, and becomes a data class
//! or a struct in each language.

use folkmoot_client::{GroupId, UserId};
use folkmoot_wire::ObjectId;

/// `Name(it: RustType) { field: Type = expression, … }`. A field without an expression is the one
/// with this name. A field that is added to a released record needs a `#[default(…)]`, because
/// applications make such records in their tests. A comment that begins with "Internal" keeps a
/// record inside the SDK.
macro_rules! records {
    (@field $it:ident $field:ident) => { $it.$field };
    (@field $it:ident $field:ident $value:expr) => { $value };
    ($(
        $(#[doc = $doc:literal])*
        $name:ident($it:ident: $source:ty $(, $reader:ident)?) {$(
            $(#[doc = $field_doc:literal])* $(#[default($default:tt)])?
            $field:ident: $type:ty $(= $value:expr)?
        ),* $(,)?}
    )*) => {$(
        impl crate::types::Typed for $source {
            const TYPE: crate::types::Type = crate::types::Type::Record {
                name: stringify!($name),
                doc: concat!($($doc),*),
                fields: &[$(crate::types::Field {
                    name: stringify!($field),
                    doc: concat!($($field_doc),*),
                    of: <$type as crate::types::Typed>::TYPE,
                    default: stringify!($($default)?),
                    swift_label: "",
                }),*],
            };
        }

        impl crate::datum::Output for $source {
            fn to_datum(&self, reader: Option<folkmoot_client::UserId>) -> crate::datum::Datum {
                let $it = self;
                $(let $reader = reader;)?
                let value = vec![$({
                    let field: &$type = &records!(@field $it $field $($value)?);
                    crate::datum::Output::to_datum(field, reader)
                }),*];
                crate::datum::Datum::Items { value }
            }
        }
    )*};
}
pub(crate) use records;

/// Enums that applications have as texts, so that a new variant breaks no program. A variant that
/// is not listed is `none`.
macro_rules! words {
    ($($type:ty { $($variant:ident = $word:literal),* $(,)? })*) => {$(
        impl crate::types::Typed for $type {
            const TYPE: crate::types::Type = crate::types::Type::Word(&[$($word),*]);
        }

        impl crate::datum::Input for $type {
            fn from_datum(datum: crate::datum::Datum) -> crate::failure::Result<Self> {
                match <String as crate::datum::Input>::from_datum(datum)?.as_str() {
                    $($word => Ok(Self::$variant),)*
                    other => Err(crate::failure::Failure::invalid(format!(
                        "must be one of {:?}, not {other:?}", [$($word),*]
                    ))),
                }
            }
        }

        impl crate::datum::Output for $type {
            fn to_datum(&self, _: Option<folkmoot_client::UserId>) -> crate::datum::Datum {
                let known = [$((Self::$variant, $word)),*];
                let found = known.iter().find(|(variant, _)| variant == self);
                let value = found.map_or("none", |(_, word)| word).to_owned();
                crate::datum::Datum::Text { value }
            }
        }
    )*};
}
pub(crate) use words;

mod calls;
mod groups;
mod messages;
mod people;
mod reports;

pub(crate) use calls::Seat;
pub(crate) use groups::BannedUser;

fn user_id(bytes: &[u8]) -> Option<UserId> {
    UserId::from_slice(bytes).ok()
}

fn file_id(bytes: &[u8]) -> Option<ObjectId> {
    ObjectId::from_slice(bytes).ok()
}

fn group_id(bytes: &[u8]) -> Option<GroupId> {
    GroupId::from_slice(bytes).ok()
}

/// Formats an id that the protocol always sends. A missing one becomes the empty string.
fn required(id: Option<impl ToString>) -> String {
    id.map(|id| id.to_string()).unwrap_or_default()
}

fn unless_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

/// Strips the prefix of a Protobuf enum name and lowercases it: `KIND_JOIN` becomes `join`.
fn plain_name(name_in_schema: &str, prefix: &str) -> String {
    name_in_schema.trim_start_matches(prefix).to_lowercase()
}
