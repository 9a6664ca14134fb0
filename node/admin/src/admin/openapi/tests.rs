use std::collections::BTreeMap;

use super::{Type, table};

#[test]
fn each_type_is_an_object_with_a_name_of_its_own() {
    let mut known = BTreeMap::new();
    for rule in table::routes().into_iter().map(|route| route.rule) {
        let parts = [
            rule.contract.query,
            rule.contract.body,
            rule.contract.answer,
        ];
        for named in parts.into_iter().flatten().map(Type::of) {
            let is_object = named.schemas[&named.name]["type"] == "object";
            assert!(
                is_object || !named.fields().is_empty(),
                "{} has no type",
                rule.path
            );
            for (name, schema) in named.schemas {
                let first = known.entry(name.clone()).or_insert_with(|| schema.clone());
                assert_eq!(*first, schema, "two types are called {name}");
            }
        }
    }
}
