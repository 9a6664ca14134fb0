use super::*;

fn parse(url: &str) -> Result<Server, Fault> {
    let networks = "10.0.0.0/8".parse().unwrap();
    Server::parse(&url.parse().unwrap(), 4222, &networks)
}

#[test]
fn a_url_names_the_server_and_the_subject() {
    let plain = parse("nats://a.example/chat.events").unwrap();
    assert_eq!(plain.address, "a.example:4222");
    assert_eq!(plain.name, "chat.events");
    assert!(!plain.is_encrypted);
    assert_eq!(plain.login, None);
    let other = parse("kafka+tls://ann:p%40ss@[2606:4700::1]:9/chat").unwrap();
    assert_eq!(other.address, "[2606:4700::1]:9");
    assert!(other.is_encrypted);
    let password = Login::Password("ann".into(), "p@ss".into());
    assert_eq!(other.login, Some(password));
    let with_token = parse("nats://s3%2Fcret@a.example/chat").unwrap();
    assert_eq!(with_token.login, Some(Login::Token("s3/cret".into())));
}

#[test]
fn other_urls_are_refused() {
    for url in [
        "nats://a.example",
        "nats://a.example/chat..events",
        "nats://a.example/chat/events",
        "nats://a.example/*",
        "nats:///chat",
        "nats://127.0.0.1/chat",
        "kafka://[::1]/chat",
        "kafka://ann:secret@a.example/chat?mechanism=scram",
    ] {
        assert_eq!(parse(url).unwrap_err().code, Code::Invalid, "{url}");
    }
    assert!(parse("nats://10.1.2.3/chat").is_ok());
}

#[test]
fn a_url_names_the_mechanism_of_its_password() {
    for (query, expected) in [
        ("", Mechanism::Plain),
        ("?mechanism=scram-sha-256", Mechanism::ScramSha256),
        ("?mechanism=SCRAM-SHA-512", Mechanism::ScramSha512),
    ] {
        let server = parse(&format!("kafka://ann:secret@a.example/chat{query}")).unwrap();
        assert_eq!((server.mechanism, &*server.name), (expected, "chat"));
    }
}

#[test]
fn a_token_for_kafka_is_refused_only_in_a_new_hook() {
    for (url, is_accepted) in [
        ("kafka://token@a.example/chat", false),
        ("kafka+tls://token@a.example/chat", false),
        ("kafka://ann:secret@a.example/chat", true),
        ("kafka://a.example/chat", true),
        ("nats://token@a.example/chat", true),
    ] {
        assert_eq!(
            check_login(&url.parse().unwrap()).is_ok(),
            is_accepted,
            "{url}"
        );
        assert!(parse(url).is_ok(), "{url}");
    }
}
