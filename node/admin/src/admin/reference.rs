//! Generates the reference page of the admin API, and the OpenAPI document from which the console's
//! types are generated.

use serde_json::{Map, Value};

use super::route::Rule;
use super::schema::{Field, Type, fields, list, referred};
use super::{openapi, table};
use crate::access::{Right, Role};
use crate::reference_page::{Page, check_file};

const INTRODUCTION: &str = "\
The [commands](commands.md) and the console use this API. A node serves it on two ports. \
On the port for chat clients, each route has the prefix `/admin/v1`. That port is 7443 by default, \
unless the node's setting `url` is set. On the admin port (`127.0.0.1:7445` by default), the \
prefix is `/v1`, as in `/v1/status`. The route `/openapi.json` returns the OpenAPI description.

```sh
export FOLKMOOT_KEY=$(folkmoot key create --name deploy --role operator)
curl -H \"Authorization: Bearer $FOLKMOOT_KEY\" https://chat.example.org/admin/v1/nodes
```

- *Parameters* with `?` belong in the query string. Request bodies and answers are JSON objects, and the tables link to their [types](#types).
- *Roles* lists the [roles](../operating/roles.md) that may use the route. A route marked *open* needs no API key on the admin port.
- *Audit* is the name under which the audit log records the request. An audited route also accepts the parameter `reason`, which the log stores permanently.
- A refused request returns `{\"error\": {…}}` with an [error code](errors.md). Status 401 means that the key is missing, expired or revoked, and 403 that the key's role may not use the route. If a parameter is missing or has the wrong type, the error can be plain text instead, with status 400, 415 or 422.
- The admin port refuses requests from web pages. It also refuses requests that address it by a domain name, so use its IP address.";

const TERMS: &str = "\
This page uses these terms, and the [glossary](../glossary.md) explains others:

- A *group* is a conversation. Its log consists of *entries*, such as messages and joins, and an entry's *seq* is its sequence number. To *recall* a message is to delete it for everybody. A *sweep* recalls one person's messages in bulk.
- A group's *home region* orders its messages. A person's home region stores their account. A *jurisdiction* is a set of regions whose data is stored only on the nodes of these regions.
- A *shard* is a partition of a region's groups, replicated with Raft. It covers a range of the 65,536 *slots* to which groups are assigned. Its *voters* are the nodes that vote in its Raft group. To *drain* a node is to move all shards off it.
- The *CA* is the cluster's own certificate authority. A *finding* is a problem that needs an operator. The *apply version* is the version of the rules by which the cluster applies changes; upgrades raise it.
- A *hook* is an outgoing webhook, or a stream of events into NATS or Kafka. The *moderation check* (or *the check*) is your webhook that approves or refuses each message before delivery.
- A *case* collects all reports about one message, group or person. A *hold* is a legal hold. The *archive* stores old messages in an S3 bucket. A *pack* is an export file of groups.
- A *provider* is an OpenID Connect identity provider. A *sub* is a person's id at a provider, or in the tokens that your application signs.
- While the *team* is turned on, users (*colleagues*) can find each other and all open groups in a directory. A *kind* of users is a class with the same rights, such as `guest`.
- A credential, such as an API key, hook or bot, is [*paused*](../operating/roles.md#paused-keys-hooks-and-bots) when its creator loses the right to create it. It works again when an owner *adopts* it, and so becomes its creator.
- A *laptop* is any computer that has obtained an API key with `folkmoot login`.";

const MONITORING: [[&str; 2]; 3] = [
    [
        "`GET /livez`",
        "`ok`, as long as the node's process responds",
    ],
    [
        "`GET /readyz`",
        "`ready`, or status 503 with the reasons why the node is not ready. Warnings follow on further lines. The port for chat clients also serves `/readyz`, but omits the reasons",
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
    page.text(TERMS);
    page.text("## Health checks and metrics");
    page.text(
        "A node serves these routes on the admin port, and at the address in its setting \
         `metrics`. They have no prefix `/v1`, and need no API key.",
    );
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
        "A field marked with `?` may be absent. A field whose name ends in `_ms` is in \
         milliseconds: either a duration, or a time since 1970 (Unix time).",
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
            "object" if values.is_object() => format!("map of {}", type_of(values)),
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
