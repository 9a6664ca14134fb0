use std::collections::BTreeSet;

use folkmoot_wire::proto::{OtherPush, WebPush};

use super::*;

fn hash(service: Service) -> Option<String> {
    token_hash(&PushTarget {
        service: Some(service),
        ..PushTarget::default()
    })
}

fn web(endpoint: &str, secret: &'static str) -> Service {
    Service::Web(WebPush {
        endpoint: endpoint.into(),
        secret: secret.into(),
        ..WebPush::default()
    })
}

fn other(service: &str, token: &str) -> Service {
    Service::Other(OtherPush {
        service: service.into(),
        token: token.into(),
    })
}

#[test]
fn targets_have_the_same_hash_if_they_reach_the_same_device() {
    let in_chinese = PushTarget {
        service: Some(Service::Apns("BEEF".into())),
        language: "zh".into(),
        hide_text: true,
        key: vec![7; 32].into(),
        app: "org.example.tea".into(),
        sandbox: true,
        call: "cafe".into(),
    };
    assert_eq!(token_hash(&in_chinese), hash(Service::Apns("beef".into())));
    assert_eq!(hash(web("a", "old")), hash(web("a", "new")));
    let different = [
        Service::Apns("beef".into()),
        Service::Fcm("beef".into()),
        Service::Fcm("BEEF".into()),
        web("beef", ""),
        other("a b", "c"),
        other("a", "b c"),
    ];
    let count = different.len();
    assert_eq!(BTreeSet::from(different.map(hash)).len(), count);
}
