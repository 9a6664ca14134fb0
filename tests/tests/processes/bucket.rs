//! A bucket that fails is noticed before anybody needs it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::http_server::{respond, serve_with};
use super::media::has;
use super::node::{Node, until};

/// An empty bucket that refuses writes while `is_full` holds. Returns its address.
fn bucket(is_full: Arc<AtomicBool>) -> String {
    serve_with(move |request, stream| {
        let is_refused = request.what.starts_with("PUT") && is_full.load(Ordering::Relaxed);
        let (status, body) = match request.what.split(' ').next() {
            _ if is_refused => (403, "<Error><Code>QuotaExceeded</Code></Error>"),
            Some("GET") if request.what.contains("/runs/") => (404, ""),
            Some("GET") => (200, "<ListBucketResult></ListBucketResult>"),
            _ => (200, ""),
        };
        respond(stream, status, "etag: \"1\"\r\n", body)
    })
}

#[test]
fn a_bucket_that_refuses_is_not_shared_by_accident_and_is_reported() {
    let is_full = Arc::new(AtomicBool::new(true));
    let endpoint = format!("http://{}", bucket(Arc::clone(&is_full)));
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = Node::start(&folder.path().join("node"), &["--shards=1"], &[]);
    let set = |more: &str| {
        let keys = format!("s3_endpoint {endpoint} s3_key_id key s3_secret secret");
        let words = format!("config set {keys} s3_bucket {more}");
        node.ask(&words.split(' ').collect::<Vec<_>>())
    };
    // The first bucket may begin to work later. A move from it must work at once.
    for (name, is_stored, why) in [
        ("s3://files", false, "only the name"),
        ("first", true, "QuotaExceeded"),
        ("files", false, "QuotaExceeded"),
    ] {
        let output = until(why, || Some(set(name)).filter(|it| has(&it.stderr, why)));
        assert_eq!(output.status.success(), is_stored, "{output:?}");
    }
    assert!(has(&node.ask(&["config", "ls"]).stdout, "first"));
    assert!(set("files --no-trial").status.success());
    assert!(node.stop().success());
    node.again();

    let wait_for = |failing: f64| {
        let metric = || node.at.metric("folkmoot_bucket_failing", &[]);
        until("the metric", || (metric() == Some(failing)).then_some(()));
    };
    wait_for(1.0);
    assert!(has(&node.ask(&["status"]).stdout, "the bucket fails"));
    assert!(has(&node.ask(&["doctor"]).stdout, "QuotaExceeded"));

    is_full.store(false, Ordering::Relaxed);
    wait_for(0.0);
    assert!(has(&node.ask(&["doctor"]).stdout, "`s3_bucket` works"));
    node.json(&["config", "set", "s3_secret", "another"]);
}
