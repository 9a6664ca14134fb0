//! The OpenAPI document of the admin API, made from the rules and the types of its routes.

use axum::http::Method;
use serde_json::{Map, Value, json};

use super::route::Rule;
use super::schema::{Type, list};
use super::table;
use crate::access::Right;

pub(super) fn document() -> Value {
    let (mut paths, mut schemas) = (json!({}), Map::new());
    for rule in table::routes().into_iter().map(|route| route.rule) {
        paths[rule.path][rule.method.as_str().to_lowercase()] = operation(&rule, &mut schemas);
    }
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Folkmoot admin API",
            "version": "1",
            "description": "Create a key with `folkmoot key create --name NAME --role ROLE`. `x-roles` lists the roles \
                            that may call an operation, and `x-audit-action` names its entries in the audit log.",
        },
        "servers": [
            { "url": "/admin/v1", "description": "On the clients' port" },
            { "url": "/v1", "description": "On the admin port" },
        ],
        "paths": paths,
        "components": {
            "schemas": schemas,
            "securitySchemes": { "key": { "type": "http", "scheme": "bearer" } },
        },
    })
}

/// Returns the OpenAPI operation of a route, and adds the referenced types to `schemas`.
fn operation(rule: &Rule, schemas: &mut Map<String, Value>) -> Value {
    let mut refer = |named: Type| {
        let reference = named.reference();
        schemas.extend(named.schemas);
        reference
    };
    let contract = rule.contract;
    let mut parameters = path_parameters(rule.path);
    if let Some(query) = contract.query.map(Type::of) {
        parameters.extend(query.fields().into_iter().map(|field| {
            json!({ "name": field.name, "in": "query", "required": field.is_required, "schema": field.schema })
        }));
        refer(query);
    }
    let text = json!({ "type": "string" });
    if rule.action.is_some() && rule.method == Method::GET {
        parameters.retain(|parameter| parameter["name"] != "reason");
        parameters
            .push(json!({ "name": "reason", "in": "query", "required": false, "schema": text }));
    }
    let answer = match contract.answer.map(Type::of) {
        Some(answer) => json!({
            "description": "A JSON object",
            "content": { "application/json": { "schema": refer(answer) } },
        }),
        None => json!({ "description": "A file" }),
    };
    let mut operation = json!({
        "summary": rule.summary,
        "parameters": parameters,
        "responses": {
            "200": answer,
            "default": { "description": "`error`, with `code`, `name`, `message`, `temporary` and `retry_after_ms`" },
        },
        "x-right": rule.right,
        "x-roles": rule.right.roles(),
        "x-audit-action": rule.action,
    });
    if rule.right != Right::Public {
        operation["security"] = json!([{ "key": [] }]);
        operation["responses"]["401"] =
            json!({ "description": "The key is missing, expired or revoked" });
        operation["responses"]["403"] = json!({ "description": "The role lacks the right" });
    }
    if contract.takes_file {
        operation["requestBody"] = json!({ "content": { "application/zip": {} } });
    } else if rule.method == Method::POST {
        let mut schema = json!({ "type": "object", "properties": {} });
        if rule.action.is_some() {
            schema["properties"]["reason"] = text;
        }
        if let Some(body) = contract.body.map(Type::of) {
            add_fields(&mut schema, &body);
            refer(body);
        }
        operation["requestBody"] =
            json!({ "content": { "application/json": { "schema": schema } } });
    }
    operation
}

/// Adds the fields of `body` to a request's schema, which becomes one flat object with those fields
/// and `reason`. The schema's title names the type.
fn add_fields(schema: &mut Value, body: &Type) {
    let own = &body.schemas[&body.name];
    let is_union = !list(own, "oneOf").is_empty();
    let mut required = Vec::new();
    for field in body.fields() {
        // In a union, a field's type can differ between variants, so only the variants describe it.
        schema["properties"][field.name] = match is_union {
            true => json!({}),
            false => field.schema.clone(),
        };
        required.extend(field.is_required.then_some(field.name));
    }
    schema["title"] = json!(body.name);
    schema["required"] = json!(required);
    for key in ["oneOf", "additionalProperties"] {
        if let Some(value) = own.get(key) {
            schema[key] = value.clone();
        }
    }
}

fn path_parameters(path: &str) -> Vec<Value> {
    let parts = path.split('/');
    let names = parts.filter_map(|part| part.strip_circumfix('{', '}'));
    let parameter = |name: &str| json!({ "name": name, "in": "path", "required": true, "schema": { "type": "string" } });
    names.map(parameter).collect()
}

#[cfg(test)]
mod tests;
