use folkmoot_wire::proto::ProviderIdentity;

use super::*;

#[test]
fn only_operators_search_addresses_and_what_a_provider_says() {
    let account = CredentialsValue {
        name: "bob".into(),
        email: "bob@home.example".into(),
        password: "hash".into(),
        identities: vec![ProviderIdentity {
            name: "Bob Example".into(),
            user_name: "bob-1".into(),
            email: "bob@work.example".into(),
            sub: "employee-1".into(),
            ..ProviderIdentity::default()
        }],
        ..CredentialsValue::default()
    };
    assert_eq!(searched(&account, false), ["bob"]);
    assert_eq!(
        searched(&account, true).join("|"),
        "bob|bob@home.example||Bob Example|bob-1|bob@work.example|employee-1"
    );
}
