//! Renders the OpenAPI document as an HTML page that loads no other resources.

use std::fmt::Write;

use serde_json::Value;

const STYLE: &str = "\
:root{color-scheme:light dark}\
body{font:16px/1.5 system-ui,sans-serif;max-width:52rem;margin:2rem auto;padding:0 1rem}\
h2{margin:2.5rem 0 .25rem;font-size:1.1rem}\
code{font:.95em ui-monospace,monospace}\
.operation{font-weight:600}\
table{border-collapse:collapse;width:100%}\
td{border-top:1px solid #8884;padding:.35rem .75rem .35rem 0;vertical-align:top}\
td:first-child{white-space:nowrap}\
small{opacity:.7}";

/// Writes the page.
pub(super) fn render(document: &Value) -> String {
    let mut page = String::new();
    // Writing to a string cannot fail.
    let _ = write(&mut page, document);
    page
}

fn write(page: &mut String, document: &Value) -> std::fmt::Result {
    let info = &document["info"];
    let title = escaped(text(&info["title"]));
    write!(
        page,
        "<!doctype html><html lang=en><meta charset=utf-8><meta name=viewport content='width=device-width'>\
         <title>{title}</title><style>{STYLE}</style><h1>{title}</h1><p>{}</p>\
         <p>The same as a document for programs: <a href=openapi.json>openapi.json</a></p>",
        prose(text(&info["description"])),
    )?;
    for (path, methods) in document["paths"].as_object().into_iter().flatten() {
        for (method, operation) in methods.as_object().into_iter().flatten() {
            write_operation(page, document, (method.as_str(), path.as_str()), operation)?;
        }
    }
    let errors = &document["components"]["schemas"]["ErrorDetails"];
    page.push_str("<h2>Errors</h2><p>Every error has this form: <code>{\"error\": {…}}</code></p>");
    write_fields(page, document, errors)
}

fn write_operation(
    page: &mut String,
    document: &Value,
    (method, path): (&str, &str),
    operation: &Value,
) -> std::fmt::Result {
    let scopes = operation["security"][0]["key"].as_array();
    let scopes = scopes.into_iter().flatten().map(text);
    write!(
        page,
        "<h2>{}</h2><code class=operation>{} {}</code> <small>scope: {}</small><p>{}</p>",
        prose(text(&operation["summary"])),
        method.to_uppercase(),
        escaped(path),
        scopes.collect::<Vec<_>>().join(", "),
        prose(text(&operation["description"])),
    )?;
    page.push_str("<table>");
    for parameter in operation["parameters"].as_array().into_iter().flatten() {
        let place = format!("in the {}", text(&parameter["in"]));
        let about = text(&parameter["description"]);
        write_row(page, text(&parameter["name"]), &place, about)?;
    }
    page.push_str("</table>");
    let body = &operation["requestBody"]["content"]["application/json"]["schema"];
    if !body.is_null() {
        page.push_str("<p>Body:</p>");
        write_fields(page, document, resolve(document, body))?;
    }
    for (status, response) in operation["responses"].as_object().into_iter().flatten() {
        if !status.starts_with('2') {
            continue;
        }
        let answer = &response["content"]["application/json"]["schema"];
        let about = prose(text(&response["description"]));
        write!(page, "<p>Answer {status}: {about}</p>")?;
        if !answer.is_null() {
            write_fields(page, document, resolve(document, answer))?;
        }
    }
    Ok(())
}

fn write_fields(page: &mut String, document: &Value, schema: &Value) -> std::fmt::Result {
    let required: Vec<&str> = schema["required"]
        .as_array()
        .into_iter()
        .flatten()
        .map(text)
        .collect();
    page.push_str("<table>");
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        let needed = match required.contains(&name.as_str()) {
            true => "",
            false => ", optional",
        };
        let kind = format!("{}{needed}", kind(document, field));
        write_row(page, name, &kind, text(&field["description"]))?;
    }
    page.push_str("</table>");
    Ok(())
}

fn write_row(page: &mut String, name: &str, kind: &str, about: &str) -> std::fmt::Result {
    let (name, kind, about) = (escaped(name), escaped(kind), prose(about));
    write!(
        page,
        "<tr><td><code>{name}</code><br><small>{kind}</small><td>{about}"
    )
}

/// Describes the type of a field in words, such as "list of string".
fn kind(document: &Value, field: &Value) -> String {
    let field = resolve(document, field);
    if let Some(values) = field["enum"].as_array() {
        let values: Vec<&str> = values.iter().map(text).collect();
        return values.join(" or ");
    }
    if let Some(any) = field["oneOf"].as_array() {
        let kinds = any.iter().filter(|one| one["type"] != "null");
        let kinds: Vec<String> = kinds.map(|one| kind(document, one)).collect();
        return kinds.join(" or ");
    }
    let kinds = match &field["type"] {
        Value::Array(kinds) => kinds.iter().map(text).find(|one| *one != "null"),
        one => one.as_str(),
    };
    match kinds.unwrap_or("object") {
        "array" => format!("list of {}", kind(document, &field["items"])),
        one => one.to_owned(),
    }
}

/// Follows a reference to the components of the document.
pub(super) fn resolve<'a>(document: &'a Value, schema: &'a Value) -> &'a Value {
    let name = text(&schema["$ref"]);
    match name.strip_prefix("#/components/schemas/") {
        Some(name) => &document["components"]["schemas"][name],
        None => schema,
    }
}

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}

/// Escapes a text for HTML, and turns the parts in backticks into `<code>` elements.
fn prose(text: &str) -> String {
    let parts = escaped(text);
    let parts = parts.split('`').enumerate();
    let parts = parts.map(|(place, part)| match place % 2 {
        0 => part.to_owned(),
        _ => format!("<code>{part}</code>"),
    });
    parts.collect()
}
