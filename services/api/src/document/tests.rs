//! Writes the document as a page of the manual, and checks that this page is current.

use std::collections::BTreeSet;

use serde_json::Value;

use super::page::{resolve, text};
use super::{ERRORS, complete};
use crate::reference_page::Page;
use crate::{Scope, operations};

const INTRODUCTION: &str = "\
Nodes serve this API on the port that clients connect to; see [the guide](../integrations.md). \
Each node also serves this reference at `/v1/docs`, and as OpenAPI at `/v1/openapi.json`.";

#[test]
fn the_reference_page_is_current() {
    let document = complete(operations().get_openapi());
    let mut writer = Writer {
        document: &document,
        page: Page::new("HTTP API", &["services/api/src/"]),
        linked: BTreeSet::new(),
    };
    writer.page.text(INTRODUCTION);
    writer.page.text(text(&document["info"]["description"]));
    for scope in Scope::ALL {
        writer.operations(scope.name());
    }
    writer.errors();
    writer.types();
    writer.page.check("docs/reference/http-api.md");
}

struct Writer<'a> {
    document: &'a Value,
    page: Page,
    /// The types to which the page links.
    linked: BTreeSet<&'a str>,
}

impl<'a> Writer<'a> {
    fn operations(&mut self, scope: &str) {
        let mut heading = format!("## Scope `{scope}`");
        for (path, methods) in entries(&self.document["paths"]) {
            let needs_scope = |(_, one): &(_, &Value)| one["security"][0]["key"][0] == scope;
            for (method, operation) in entries(methods).filter(needs_scope) {
                self.page.text(&std::mem::take(&mut heading));
                self.operation(&format!("{} {path}", method.to_uppercase()), operation);
            }
        }
    }

    fn operation(&mut self, route: &str, operation: &'a Value) {
        let summary = text(&operation["summary"]);
        self.page.text(&format!("### {summary}\n\n`{route}`"));
        self.page.text(&description(operation));
        let mut rows = Vec::new();
        for parameter in items(&operation["parameters"]) {
            let (name, is_required) = (text(&parameter["name"]), parameter["required"] == true);
            let kind = self.kind(&parameter["schema"]);
            let row = row(name, kind, is_required, description(parameter));
            rows.push(placed(text(&parameter["in"]), row));
        }
        let body = &operation["requestBody"]["content"]["application/json"]["schema"];
        let fields = self.fields(resolve(self.document, body));
        rows.extend(fields.into_iter().map(|row| placed("body", row)));
        self.page.table(["name", "in", "type", "meaning"], rows);
        let answers = entries(&operation["responses"]);
        for (status, answer) in answers.filter(|(status, _)| status.starts_with('2')) {
            let schema = &answer["content"]["application/json"]["schema"];
            let kind = (!schema.is_null()).then(|| format!(", {}", self.kind(schema)));
            let (kind, about) = (kind.unwrap_or_default(), description(answer));
            self.page.text(&format!("Answer {status}{kind}: {about}"));
        }
    }

    fn errors(&mut self) {
        self.page.text("## Errors");
        self.page.text(
            "Each operation can fail with these statuses. The body is then `{\"error\": {…}}`, with \
             an [error code](errors.md).",
        );
        let statuses = ERRORS.iter().map(|(status, about)| [*status, *about]);
        let statuses = statuses.map(|row| row.map(str::to_owned));
        self.page.table(["status", "meaning"], statuses);
        let fields = self.fields(&self.document["components"]["schemas"]["ErrorDetails"]);
        self.page.table(["field", "type", "meaning"], fields);
    }

    fn types(&mut self) {
        let schemas = &self.document["components"]["schemas"];
        // Types link to further types.
        let mut names = BTreeSet::new();
        while names != self.linked {
            names = self.linked.clone();
            for name in &names {
                self.fields(&schemas[*name]);
            }
        }
        self.page.text("## Types");
        for name in names {
            self.page.text(&format!("### {name}"));
            self.page.text(&description(&schemas[name]));
            let fields = self.fields(&schemas[name]);
            self.page.table(["field", "type", "meaning"], fields);
        }
    }

    fn fields(&mut self, schema: &'a Value) -> Vec<[String; 3]> {
        let mut rows = Vec::new();
        // A flattened struct.
        for part in items(&schema["allOf"]) {
            rows.extend(self.fields(resolve(self.document, part)));
        }
        for (name, field) in entries(&schema["properties"]) {
            let is_required = items(&schema["required"]).any(|one| one == name);
            rows.push(row(name, self.kind(field), is_required, description(field)));
        }
        rows
    }

    /// The type of a value in words, with a link if it has fields.
    fn kind(&mut self, schema: &'a Value) -> String {
        let (reference, schema) = (text(&schema["$ref"]), resolve(self.document, schema));
        let has_fields = schema["properties"].is_object() || schema["allOf"].is_array();
        if let Some((_, name)) = reference.rsplit_once('/').filter(|_| has_fields) {
            self.linked.insert(name);
            return format!("[{name}](#{})", name.to_lowercase());
        }
        let values = items(&schema["enum"]).map(|value| format!("`{}`", text(value)));
        let mut kinds: Vec<String> = values.collect();
        let choices = items(&schema["oneOf"]).filter(|one| one["type"] != "null");
        kinds.extend(choices.map(|one| self.kind(one)));
        if !kinds.is_empty() {
            return kinds.join(" or ");
        }
        let mut names = items(&schema["type"]).map(text);
        match (names.find(|name| *name != "null")).or(schema["type"].as_str()) {
            Some("array") => format!("list of {}", self.kind(&schema["items"])),
            name => name.unwrap_or("object").to_owned(),
        }
    }
}

fn row(name: &str, kind: String, is_required: bool, about: String) -> [String; 3] {
    let kind = match is_required {
        true => kind,
        false => format!("{kind}, optional"),
    };
    [format!("`{name}`"), kind, about]
}

fn placed(place: &str, [name, kind, about]: [String; 3]) -> [String; 4] {
    [name, place.to_owned(), kind, about]
}

/// An optional reference has its description beside the reference, within `oneOf`.
fn description(of: &Value) -> String {
    let mut places = std::iter::once(of).chain(items(&of["oneOf"]));
    let found = places.find_map(|one| one["description"].as_str());
    found.unwrap_or_default().replace('\n', " ")
}

fn entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}
