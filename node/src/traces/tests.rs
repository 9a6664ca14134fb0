use super::*;

#[test]
fn headers_are_pairs_with_encoded_values() {
    let read = headers("api-key=a+b==, Authorization = Basic%20eA,").unwrap();
    assert_eq!(read["api-key"], "a+b==");
    assert_eq!(read["authorization"], "Basic eA");
    for wrong in ["secret", "=x", "a b=c", "a=b%0Ac"] {
        assert!(headers(wrong).is_none(), "{wrong}");
    }
}

#[test]
fn each_trace_has_one_root_also_if_no_client_has_sent_the_entry() {
    for (has_send, stages) in [
        (true, &[spans::SEND, spans::COMMIT, spans::DELIVER][..]),
        (false, &[spans::COMMIT, spans::DELIVER]),
    ] {
        let span = |stage: &str| {
            let span = Span {
                stage: stage.to_owned(),
                has_send,
                ..Span::default()
            };
            span.to_otlp(1)
        };
        let root = span(stages[0]);
        assert_eq!(root["parentSpanId"], "");
        for stage in &stages[1..] {
            assert_eq!(span(stage)["parentSpanId"], root["spanId"]);
        }
    }
}
