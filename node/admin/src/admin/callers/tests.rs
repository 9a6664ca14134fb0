use axum::http::Request;

use super::*;

fn parts(headers: &[(&str, &str)]) -> Parts {
    let mut request = Request::builder();
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    request.body(()).unwrap().into_parts().0
}

#[test]
fn the_admin_port_refuses_requests_of_web_pages() {
    let is_refused = |headers: &[(&str, &str)]| is_from_a_page(&parts(headers).headers);
    for host in ["127.0.0.1:7445", "[::1]:7445", "localhost:7445", "node", ""] {
        assert!(!is_refused(&[("host", host)]), "{host}");
    }
    assert!(is_refused(&[("host", "evil.example:7445")]));
    let origin = ("origin", "http://evil.example");
    assert!(is_refused(&[("host", "127.0.0.1:7445"), origin]));
}

#[test]
fn the_port_of_clients_refuses_pages_of_other_hosts_and_ports() {
    let is_refused = |header| {
        let parts = parts(&[("host", "chat.example"), header]);
        is_from_another_site(&parts, Some("https://proxy.example"))
    };
    for own in ["https://chat.example", "https://proxy.example"] {
        assert!(!is_refused(("origin", own)), "{own}");
    }
    for other in ["https://chat.example:8443", "https://evil.example", "null"] {
        assert!(is_refused(("origin", other)), "{other}");
    }
    assert!(is_refused(("sec-fetch-site", "same-site")));
    assert!(!is_refused(("sec-fetch-site", "same-origin")));
}
