use std::collections::BTreeMap;

use serde_json::Value;

use super::*;

fn document() -> Value {
    document::complete(operations().get_openapi())
}

#[test]
fn every_operation_has_a_summary_a_scope_and_errors() {
    let document = document();
    let paths = document["paths"].as_object().unwrap();
    let mut ids = BTreeMap::new();
    for (path, methods) in paths {
        for (method, operation) in methods.as_object().unwrap() {
            let which = format!("{method} {path}");
            assert!(operation["summary"].is_string(), "{which}");
            let scope = operation["security"][0]["key"][0].as_str().unwrap();
            assert!(Scope::named(scope).is_some(), "{which}");
            assert!(operation["responses"]["404"].is_object(), "{which}");
            let id = operation["operationId"].as_str().unwrap().to_owned();
            assert_eq!(ids.insert(id, which), None);
        }
    }
    assert!(!ids.is_empty());
}

/// Two types with one name would replace each other in the document without an error.
#[test]
fn types_in_the_document_have_different_names() {
    let mut defined = BTreeMap::new();
    let sources = [
        include_str!("answer.rs"),
        include_str!("bots.rs"),
        include_str!("conversations.rs"),
        include_str!("entries.rs"),
        include_str!("erasure.rs"),
        include_str!("files.rs"),
        include_str!("groups.rs"),
        include_str!("lists.rs"),
        include_str!("members.rs"),
        include_str!("messages.rs"),
        include_str!("moderation.rs"),
        include_str!("reactions.rs"),
        include_str!("search.rs"),
        include_str!("signals.rs"),
        include_str!("streamed.rs"),
        include_str!("unread.rs"),
        include_str!("users.rs"),
    ];
    for line in sources.iter().flat_map(|source| source.lines()) {
        let named = ["struct ", "enum "].iter().find_map(|what| {
            let rest = line.strip_prefix("pub(crate) ")?.strip_prefix(what)?;
            rest.split([' ', '<', '(']).next()
        });
        if let Some(name) = named {
            *defined.entry(name).or_insert(0) += 1;
        }
    }
    let document = document();
    for name in document["components"]["schemas"]
        .as_object()
        .unwrap()
        .keys()
    {
        assert_eq!(defined.get(name.as_str()), Some(&1), "{name}");
    }
}

#[test]
fn the_scope_messages_contains_its_four_parts_and_they_contain_nothing() {
    let granted = |scope| {
        let application = Application {
            name: "shop".into(),
            scopes: vec![scope],
            realm: String::new(),
        };
        let granted = Scope::ALL.iter().filter(|scope| application.has(**scope));
        granted.map(|scope| scope.name()).collect::<Vec<_>>()
    };
    assert_eq!(
        granted(Scope::Messages),
        ["messages", "read", "post", "as", "direct"]
    );
    assert_eq!(granted(Scope::Post), ["post"]);
}
