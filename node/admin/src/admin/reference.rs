//! Generates the reference page of the admin API, and the OpenAPI document from which the console's
//! types are generated.

use serde_json::{Map, Value};

use super::route::Rule;
use super::schema::{Field, Type, fields, list, referred};
use super::{openapi, table};
use crate::access::{Right, Role};
use crate::reference_page::{Page, check_file};

const INTRODUCTION: &str = "\
The [commands](commands.md) and the console use this API. Each route exists below `/admin/v1` on the \
clients' port, and below `/v1` on the admin port: `/status` is `/v1/status` there. `/openapi.json` \
describes the same for programs. Without `url`, the clients' port is 7443.

```sh
export FOLKMOOT_KEY=$(folkmoot key create --name deploy --role operator)
curl -H \"Authorization: Bearer $FOLKMOOT_KEY\" https://chat.example.org/admin/v1/nodes
```

- *Parameters* with `?` belong in the query. The body and the answer are JSON objects of the [types](#types) that their links describe.
- *Roles* are [those that may use the route](../operating/roles.md). With *open*, it needs no key on the admin port.
- *Audit* is the action in the audit log. A route with an action also takes `reason`, which the log keeps for ever.
- A refusal is `{\"error\": {…}}` with an [error code](errors.md). Status 401 means that the key is missing, expired or revoked, and 403 that its role lacks the right. Parameters that are missing or of another type can instead get plain text, with status 400, 415 or 422.
- The admin port refuses requests from web pages, and requests that address it by a domain name: use the IP address.";

const MONITORING: [[&str; 2]; 3] = [
    ["`GET /livez`", "`ok` while the process answers"],
    [
        "`GET /readyz`",
        "`ready`, or status 503 and the reasons. Warnings follow on further lines. The clients' port has the same path without the reasons",
    ],
    [
        "`GET /metrics`",
        "The [metrics](metrics.md), as Prometheus text",
    ],
];

#[test]
fn the_reference_page_is_current() {
    let sources = [
        "node/admin/src/admin/",
        "node/ops/src/api/",
        "services/audit/src/api.rs",
    ];
    let mut page = Page::new("Admin API", &sources);
    page.text(INTRODUCTION);
    page.text("## Health checks and metrics");
    page.text("On the admin port and at the address `metrics`, without `/v1` and without a key.");
    let monitoring = MONITORING.map(|row| row.map(str::to_owned));
    page.table(["route", "answer"], monitoring);
    for (title, routes) in table::sections() {
        page.text(&format!("## {title}"));
        let titles = [
            "route",
            "what it does",
            "parameters",
            "answer",
            "roles",
            "audit",
        ];
        page.table(titles, routes.iter().map(|route| row(&route.rule)));
    }
    let document = openapi::document();
    let schemas = document["components"]["schemas"].as_object();
    write_types(&mut page, schemas.expect("the schemas"));
    page.check("docs/reference/admin-api.md");
    check_file("docs/reference/admin-api.json", &format!("{document:#}\n"));
}

fn row(rule: &Rule) -> [String; 6] {
    let contract = rule.contract;
    let names = |named: Option<Type>, sign: &str| {
        let fields = named.iter().flat_map(Type::fields);
        Vec::from_iter(fields.map(|field| {
            let is_demanded = field.is_required && !sign.is_empty();
            let remark = if is_demanded { " (required)" } else { "" };
            format!("`{sign}{}`{remark}", field.name)
        }))
    };
    let mut parameters = names(contract.query.map(Type::of), "?");
    if let Some(body) = contract.body.map(Type::of) {
        let name = link(&body.name);
        parameters.push(format!("{name}: {}", names(Some(body), "").join(", ")));
    } else if contract.takes_file {
        parameters.push("a ZIP archive as the body".to_owned());
    }
    let answer = contract.answer.map(|answer| link(&Type::of(answer).name));
    [
        format!("`{} {}`", rule.method, rule.path),
        rule.summary.to_owned(),
        parameters.join(", "),
        answer.unwrap_or_else(|| "a file".to_owned()),
        roles(rule),
        String::from_iter(rule.action.map(|action| format!("`{action}`"))),
    ]
}

fn link(name: &str) -> String {
    format!("[{name}](#{})", name.to_lowercase())
}

fn write_types(page: &mut Page, schemas: &Map<String, Value>) {
    page.text("## Types");
    page.text(
        "A field with `?` may be absent. Fields that end in `_ms` are durations, or times since 1970.",
    );
    let row = |field: Field<'_>| {
        let sign = if field.is_required { "" } else { "?" };
        let name = format!("`{}`{sign}", field.name);
        [name, type_of(field.schema), meaning(field.schema)]
    };
    for (name, schema) in schemas {
        page.text(&format!("### {name}"));
        page.text(&meaning(schema));
        let variants = list(schema, "oneOf");
        let is_union = variants.iter().any(|one| one["type"] == "object");
        let is_named = |one: &Value| referred(one).is_some() || one["type"] == "null";
        let only_refers = !variants.is_empty() && variants.iter().all(is_named);
        match fields(schema, schemas) {
            fields if fields.is_empty() || only_refers => page.text(&type_of(schema)),
            fields if !is_union => page.table(TITLES, fields.into_iter().map(row)),
            _ => {
                for variant in variants {
                    page.table(TITLES, fields(variant, schemas).into_iter().map(row));
                }
            }
        }
    }
}

const TITLES: [&str; 3] = ["field", "type", "meaning"];

/// Returns the description of a schema. For an optional type, the description is in one of its
/// variants.
fn meaning(schema: &Value) -> String {
    let optional = list(schema, "oneOf")
        .iter()
        .filter(|one| referred(one).is_some());
    let mut places = [schema].into_iter().chain(optional);
    let text = places.find_map(|place| place["description"].as_str());
    text.unwrap_or_default().replace('\n', " ")
}

fn type_of(schema: &Value) -> String {
    if let Some(name) = referred(schema) {
        return link(name);
    }
    let words = list(schema, "enum").iter().map(|word| format!("`{word}`"));
    let mut options = Vec::from_iter(words.chain(list(schema, "oneOf").iter().map(type_of)));
    if options.is_empty() {
        let kinds = [&schema["type"]].into_iter().chain(list(schema, "type"));
        let values = &schema["additionalProperties"];
        options.extend(kinds.filter_map(Value::as_str).map(|kind| match kind {
            "array" if schema["items"].is_object() => {
                format!("list of {}", type_of(&schema["items"]))
            }
            "object" if values.is_object() => format!("names with {}", type_of(values)),
            kind => kind.to_owned(),
        }));
    }
    options.sort_by_key(|option| option == "null");
    match options.is_empty() {
        true => "any JSON".to_owned(),
        false => options.join(" or "),
    }
}

fn roles(rule: &Rule) -> String {
    let roles = match rule.right.roles() {
        _ if rule.right == Right::Public => "none needed".to_owned(),
        roles if roles == Role::ALL => "any".to_owned(),
        roles => Vec::from_iter(roles.iter().map(|role| role.name())).join(", "),
    };
    match rule.is_open_on_machine {
        true => format!("{roles}; open"),
        false => roles,
    }
}
