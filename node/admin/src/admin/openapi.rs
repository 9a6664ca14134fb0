//! The OpenAPI document of the admin API, made from the rules of its routes.

use axum::http::Method;
use serde_json::{Map, Value, json};

use super::route::Rule;
use crate::access::Right;

pub(super) fn document<'a>(rules: impl Iterator<Item = &'a Rule>) -> Value {
    let mut paths = json!({});
    for rule in rules {
        paths[rule.path][rule.method.as_str().to_lowercase()] = operation(rule);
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
        "components": { "securitySchemes": { "key": { "type": "http", "scheme": "bearer" } } },
    })
}

fn operation(rule: &Rule) -> Value {
    let variables = rule.path.split('/');
    let variables = variables.filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'));
    let parameter = |name: &str, place: &str| {
        let is_required = place == "path";
        json!({ "name": name, "in": place, "required": is_required, "schema": { "type": "string" } })
    };
    let parameters: Vec<Value> = variables
        .map(|name| parameter(name, "path"))
        .chain(rule.query.iter().map(|name| parameter(name, "query")))
        .collect();
    let mut operation = json!({
        "summary": rule.summary,
        "parameters": parameters,
        "responses": {
            "200": { "description": "A JSON object" },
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
    if rule.takes_file {
        operation["requestBody"] = json!({ "content": { "application/zip": {} } });
    } else if rule.method == Method::POST {
        let reason = rule.action.map(|_| "reason");
        let fields = rule.body.iter().copied().chain(reason);
        let fields: Map<String, Value> = fields.map(|name| (name.to_owned(), json!({}))).collect();
        let schema = json!({ "type": "object", "properties": fields });
        operation["requestBody"] =
            json!({ "content": { "application/json": { "schema": schema } } });
    }
    operation
}
