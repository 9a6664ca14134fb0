use super::*;

#[test]
fn only_names_with_a_hash_are_kept_for_long() {
    for name in [
        "chunk-4YQ7KZ2M.js",
        "pictures/a-b-ABCDEFGH.png",
        "a-22222222.js.map",
    ] {
        assert!(has_hash(name), "{name}");
    }
    for name in [
        "index.html",
        "sw.js",
        "a-chapters.js",
        "4YQ7KZ2M.js",
        "a-4YQ7KZ2.js",
    ] {
        assert!(!has_hash(name), "{name}");
    }
}

#[test]
fn a_request_names_only_files_within_the_folder() {
    assert!(is_plain_path("pictures/a-b_2.png"));
    for name in ["../a", "a/../../b", "/etc/a", "a//b", ".git/a", "%2e%2e/a"] {
        assert!(!is_plain_path(name), "{name}");
    }
}

#[test]
fn only_a_client_that_accepts_gzip_gets_it() {
    for (accepted, is_compressed) in [
        ("gzip", true),
        ("br;q=0, GZIP ; Q=0.5", true),
        ("gzip;q=0", false),
        ("br, gzip; q=0.000", false),
        ("gzipped", false),
        ("", false),
    ] {
        let mut request = HeaderMap::new();
        request.insert(header::ACCEPT_ENCODING, accepted.parse().unwrap());
        let page = file_response(INDEX, (Bytes::new(), &[1]), "tag", &request);
        let encoding = page.headers().get(header::CONTENT_ENCODING);
        assert_eq!(encoding.is_some(), is_compressed, "{accepted}");
    }
}

#[test]
fn a_kept_page_may_reach_nodes_that_join_later() {
    let page = file_response(INDEX, (Bytes::new(), &[]), "tag", &HeaderMap::new());
    let policy = page.headers()[header::CONTENT_SECURITY_POLICY]
        .to_str()
        .unwrap();
    let rules: Vec<&str> = policy.split("; ").collect();
    for rule in [
        "connect-src 'self' blob: https: wss:",
        "media-src 'self' blob: https:",
        "script-src 'self' 'wasm-unsafe-eval'",
    ] {
        assert!(rules.contains(&rule), "{policy}");
    }
}
