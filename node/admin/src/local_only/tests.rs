use axum::body::Body;

use super::*;

fn is_refused(version: Version, name: &str, value: &str) -> bool {
    let request = Request::builder().uri("/v1/ws").version(version);
    is_from_outside(&request.header(name, value).body(Body::empty()).unwrap())
}

#[test]
fn a_proxy_shows_in_a_header_a_name_or_the_version() {
    assert!(is_refused(Version::HTTP_10, "host", "127.0.0.1:7080"));
    for (name, value) in [
        ("x-forwarded-for", "203.0.113.9"),
        ("via", "1.1 proxy"),
        ("host", "chat.example.org"),
        ("host", "8.8.8.8:443"),
        ("origin", "https://chat.corp"),
    ] {
        assert!(is_refused(Version::HTTP_11, name, value), "{name}: {value}");
    }
}

#[test]
fn programs_pages_and_emulators_on_this_machine_pass() {
    for (name, value) in [
        ("host", "127.0.0.1:7080"),
        ("host", "[::1]:7080"),
        ("host", "10.0.2.2:7080"),
        ("host", "host.docker.internal:7080"),
        ("origin", "http://localhost:3000"),
        ("origin", "http://tauri.localhost"),
        ("origin", "null"),
        ("connection", "close"),
    ] {
        assert!(
            !is_refused(Version::HTTP_11, name, value),
            "{name}: {value}"
        );
    }
}
