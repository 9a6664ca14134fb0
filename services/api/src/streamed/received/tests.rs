use axum::http::StatusCode;
use axum::response::IntoResponse;
use futures_util::stream;

use super::*;

fn body(chunks: &[&[u8]]) -> Received<impl Stream<Item = Result<Bytes, ()>> + Unpin + use<>> {
    let chunks = Vec::from_iter(chunks.iter().map(|chunk| Ok(Bytes::copy_from_slice(chunk))));
    Received::new(stream::iter(chunks), StreamLimits::default())
}

async fn read(chunks: &[&[u8]]) -> (Result<bool, Failure>, String) {
    let mut received = body(chunks);
    received.read().await;
    (received.is_complete.clone(), received.text().to_owned())
}

#[tokio::test]
async fn a_character_is_joined_across_chunks() {
    let joined = read(&[b"a\xf0\x9f", b"\x8d", b"\xb5b"]).await;
    assert_eq!(joined, (Ok(true), "a🍵b".to_owned()));
}

#[tokio::test]
async fn a_bad_body_is_refused_and_its_beginning_stays() {
    let large = vec![b'x'; StreamLimits::default().request_bytes];
    for (rest, status) in [
        (&b"\xffb"[..], StatusCode::BAD_REQUEST),
        (&b"\xf0\x9f"[..], StatusCode::BAD_REQUEST),
        (&large[..], StatusCode::PAYLOAD_TOO_LARGE),
    ] {
        let (result, text) = read(&[b"a", rest]).await;
        let answer = result.unwrap_err().into_response();
        assert_eq!((answer.status(), &text[..]), (status, "a"));
    }
    assert!(read(&[b" \n"]).await.0.is_err());
}

#[tokio::test(start_paused = true)]
async fn a_writer_may_think_as_long_as_the_limit_says() {
    let limits = StreamLimits {
        request_pause: 100 * SIGNAL_INTERVAL,
        ..StreamLimits::default()
    };
    let mut received = Received::new(stream::pending::<Result<Bytes, ()>>(), limits);
    let mut reads = 0;
    while received.is_complete == Ok(false) {
        received.read().await;
        reads += 1;
    }
    assert!(received.is_complete.is_err());
    assert_eq!(reads, 100);
}

#[tokio::test]
async fn a_full_message_ends_after_a_line_a_word_or_a_character() {
    let start = "x".repeat(STREAM_TEXT_MAX - 8);
    for (end, kept) in [
        ("a\nb c defg", Some("a\n")),
        ("a b c defg", Some("a b c ")),
        ("好好好好", Some("好")),
        ("a b    \n\nc", Some("a ")),
        ("a b    \n\n", None),
        ("12345678", None),
    ] {
        let mut received = body(&[start.as_bytes(), end.as_bytes()]);
        received.read().await;
        let full = received.full_message();
        assert_eq!(full.map(|full| &full[start.len()..]), kept, "{end:?}");
    }
}

#[tokio::test]
async fn a_repeated_request_skips_only_the_text_that_it_repeats() {
    for (text, left) in [
        ("one two", Some("two")),
        ("other", Some("other")),
        ("one ", None),
        ("one \n\n", None),
    ] {
        let mut received = body(&[text.as_bytes()]);
        let has_more = received.skip("one ").await.unwrap();
        assert_eq!(has_more.then(|| received.text()), left);
    }
}
