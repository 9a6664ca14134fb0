//! Reads the JSON Schema of a request or a response.

use serde_json::{Map, Value, json};

use super::contract::AddSchemas;

/// The prefix of a type's name in a `$ref`.
const PREFIX: &str = "#/components/schemas/";

/// A type's name, with the schemas of that type and of all types that it refers to.
pub(super) struct Type {
    pub(super) name: String,
    pub(super) schemas: Map<String, Value>,
}

/// A field of an object.
pub(super) struct Field<'a> {
    pub(super) name: &'a str,
    pub(super) schema: &'a Value,
    pub(super) is_required: bool,
}

impl Type {
    pub(super) fn of(add: AddSchemas) -> Self {
        let mut all = Vec::new();
        add(&mut all);
        let name = all.last().map(|(name, _)| name.clone());
        let schemas = all.into_iter().map(|(name, schema)| (name, json!(schema)));
        Self {
            name: name.unwrap_or_default(),
            schemas: schemas.collect(),
        }
    }

    pub(super) fn reference(&self) -> Value {
        json!({ "$ref": format!("{PREFIX}{}", self.name) })
    }

    pub(super) fn fields(&self) -> Vec<Field<'_>> {
        fields(&self.schemas[&self.name], &self.schemas)
    }
}

/// The name of the type that a schema refers to.
pub(super) fn referred(schema: &Value) -> Option<&str> {
    schema["$ref"].as_str()?.strip_prefix(PREFIX)
}

/// The items of the list `key` in a schema.
pub(super) fn list<'a>(schema: &'a Value, key: &str) -> &'a [Value] {
    schema[key].as_array().map_or(&[], Vec::as_slice)
}

/// Returns the fields of an object, including those of its flattened parts and its variants. A
/// variant's field is optional unless all variants require it.
pub(super) fn fields<'a>(schema: &'a Value, schemas: &'a Map<String, Value>) -> Vec<Field<'a>> {
    if let Some(name) = referred(schema) {
        return fields(&schemas[name], schemas);
    }
    let parts = list(schema, "allOf").iter();
    let mut all = Vec::from_iter(parts.flat_map(|part| fields(part, schemas)));
    let own = schema["properties"].as_object().into_iter().flatten();
    all.extend(own.map(|(name, field)| Field {
        name,
        schema: field,
        is_required: list(schema, "required").iter().any(|one| one == name),
    }));
    let variants = list(schema, "oneOf").iter();
    let variants = Vec::from_iter(variants.map(|variant| fields(variant, schemas)));
    for field in variants.iter().flatten() {
        let demands = |other: &Field<'_>| other.name == field.name && other.is_required;
        if all.iter().all(|known| known.name != field.name) {
            let is_required = variants.iter().all(|variant| variant.iter().any(demands));
            all.push(Field {
                is_required,
                ..*field
            });
        }
    }
    all
}
