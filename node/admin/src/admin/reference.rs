//! The page about the admin API.

use super::route::Rule;
use super::table;
use crate::access::{Right, Role};
use crate::reference_page::Page;

const INTRODUCTION: &str = "\
The [commands](commands.md) and the console use this API. Each route exists below `/admin/v1` on the \
clients' port, and below `/v1` on the admin port. `/openapi.json` there describes the same for \
programs.

```sh
export FOLKMOOT_KEY=$(folkmoot key create --name deploy --role operator)
curl -H \"Authorization: Bearer $FOLKMOOT_KEY\" https://chat.example.org/admin/v1/nodes
```

- *Parameters* with `?` belong in the query. The others are fields of the body, which is a JSON object.
- *Roles* are [those that may use the route](../operating/roles.md). With *open*, it needs no key on the admin port.
- *Audit* is the action in the audit log. A `POST` with an action also takes `reason`, which the log keeps for ever.
- A refusal is `{\"error\": {…}}` with an [error code](errors.md). Status 401 means that the key is missing, expired or revoked, and 403 that its role lacks the right.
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
    let sources = ["node/admin/src/admin/table.rs", "node/core/src/roles.rs"];
    let mut page = Page::new("Admin API", &sources);
    page.text(INTRODUCTION);
    page.text("## Health checks and metrics");
    page.text("On the admin port and at the address `metrics`, without `/v1` and without a key.");
    let monitoring = MONITORING.map(|row| row.map(str::to_owned));
    page.table(["route", "answer"], monitoring);
    for (title, routes) in table::sections() {
        page.text(&format!("## {title}"));
        let titles = ["route", "what it does", "parameters", "roles", "audit"];
        page.table(titles, routes.iter().map(|route| row(&route.rule)));
    }
    page.check("docs/reference/admin-api.md");
}

fn row(rule: &Rule) -> [String; 5] {
    let query = rule.query.iter().map(|name| format!("`?{name}`"));
    let body = rule.body.iter().map(|name| format!("`{name}`"));
    let file = rule
        .takes_file
        .then(|| "a ZIP archive as the body".to_owned());
    [
        format!("`{} {}`", rule.method, rule.path),
        rule.summary.to_owned(),
        Vec::from_iter(query.chain(body).chain(file)).join(", "),
        roles(rule),
        String::from_iter(rule.action.map(|action| format!("`{action}`"))),
    ]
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
