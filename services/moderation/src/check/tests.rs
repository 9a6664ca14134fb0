use std::sync::Arc;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

use super::*;

const REFUSAL: &str = r#"{"results": [{"action": "refuse", "text": "no ads"}]}"#;

fn http(status: u16, body: &str) -> String {
    format!(
        "HTTP/1.1 {status} \r\ncontent-length: {}\r\n\r\n{body}",
        body.len()
    )
}

/// A server that writes these bytes after a request, and counts its connections.
async fn server(answer: String, delay: Duration) -> (Checker, Check, Arc<AtomicU64>) {
    folkmoot_outgoing::install_crypto_provider();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let check = Check {
        url: format!("http://{}", listener.local_addr().expect("an address")),
        secret: SigningKey::secret(&[1; 32]),
        deadline_ms: if delay.is_zero() { 3_000 } else { 200 },
        on_failure: OnFailure::Refuse,
    };
    let connections = Arc::new(AtomicU64::new(0));
    let counted = Arc::clone(&connections);
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            counted.fetch_add(1, Ordering::Relaxed);
            let answer = answer.clone();
            tokio::spawn(async move {
                let mut request = Vec::new();
                while stream
                    .read_buf(&mut request)
                    .await
                    .is_ok_and(|read| read > 0)
                {
                    if request.ends_with(b"}") {
                        tokio::time::sleep(delay).await;
                        let _ = stream.write_all(answer.as_bytes()).await;
                    }
                }
            });
        }
    });
    let networks = "127.0.0.0/8".parse().expect("a network");
    (Checker::new(networks).expect("TLS"), check, connections)
}

async fn ask(checker: &Checker, check: &Check, count: usize) -> Vec<Verdict> {
    let message = Append::default();
    let messages = &vec![&message; count];
    checker
        .judge(
            check,
            Question {
                id: "1",
                now_ms: 1,
                group: None,
                sub: "",
                messages,
            },
        )
        .await
}

#[tokio::test]
async fn an_unusable_answer_is_none_and_starts_no_pause() {
    for (answer, error) in [
        (
            http(200, &format!("{REFUSAL}{}", " ".repeat(1 << 20))),
            "more than 65536 bytes",
        ),
        (http(200, &REFUSAL.repeat(2)), "not like"),
        (
            http(
                200,
                r#"{"results": [{"action": "allow"}, {"action": "refuse"}]}"#,
            ),
            "2 results",
        ),
        (
            http(200, r#"{"results": [{"action": "block"}]}"#),
            "not like",
        ),
        (http(200, ""), "not like"),
        (http(500, REFUSAL), "500"),
    ] {
        let (checker, mut check, _) = server(answer, Duration::ZERO).await;
        assert_eq!(ask(&checker, &check, 1).await, [Verdict::Wait]);
        check.on_failure = OnFailure::Deliver;
        assert_eq!(ask(&checker, &check, 1).await, [Verdict::Allow]);
        let calls = checker.calls.range(..);
        assert!(calls[0].1.error.contains(error), "{calls:?}");
        assert_eq!(checker.unanswered.load(Ordering::Relaxed), 2);
        assert_eq!(checker.breaker.lock().failed_calls, 0);
    }
}

#[tokio::test]
async fn a_second_answer_is_not_that_of_the_next_message() {
    let twice = http(200, REFUSAL) + &http(200, r#"{"results": [{"action": "allow"}]}"#);
    let (checker, check, _) = server(twice, Duration::ZERO).await;
    for _ in 0..3 {
        assert_eq!(
            ask(&checker, &check, 1).await,
            [Verdict::Refuse("no ads".to_owned())]
        );
    }
}

#[tokio::test]
async fn late_answers_pause_the_calls() {
    let (checker, check, _) = server(http(200, REFUSAL), Duration::from_secs(5)).await;
    let count = words::CHECK_MESSAGES * words::CHECK_FAILURES as usize;
    assert_eq!(
        ask(&checker, &check, count).await,
        vec![Verdict::Wait; count]
    );
    let (_, repaired, connections) = server(http(200, REFUSAL), Duration::ZERO).await;
    assert_eq!(ask(&checker, &repaired, 1).await, [Verdict::Wait]);
    assert_eq!(connections.load(Ordering::Relaxed), 0);
    checker.breaker.lock().paused_until = Some(Instant::now());
    assert_eq!(
        ask(&checker, &repaired, 1).await,
        [Verdict::Refuse("no ads".to_owned())]
    );
}
