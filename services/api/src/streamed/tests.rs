use futures_util::stream;

use super::*;

async fn read(chunks: &[&'static [u8]]) -> (Result<bool, Failure>, String) {
    let chunks = chunks
        .iter()
        .map(|chunk| Ok::<_, ()>(Bytes::from_static(chunk)));
    let mut received = Received::new();
    let result = received.read(&mut stream::iter(chunks)).await;
    (result, received.text().to_owned())
}

#[tokio::test]
async fn a_character_is_joined_across_chunks() {
    let joined = read(&[b"a\xf0\x9f", b"\x8d", b"\xb5b"]).await;
    assert_eq!(joined, (Ok(true), "a🍵b".to_owned()));
}

#[tokio::test]
async fn a_bad_body_is_refused_and_its_beginning_stays() {
    static LARGE: [u8; STREAM_TEXT_MAX] = [b'x'; STREAM_TEXT_MAX];
    for (rest, status) in [
        (&b"\xffb"[..], StatusCode::BAD_REQUEST),
        (&b"\xf0\x9f"[..], StatusCode::BAD_REQUEST),
        (&LARGE[..], StatusCode::PAYLOAD_TOO_LARGE),
    ] {
        let (result, text) = read(&[b"a", rest]).await;
        let answer = axum::response::IntoResponse::into_response(result.unwrap_err());
        assert_eq!((answer.status(), &text[..]), (status, "a"));
    }
    assert!(read(&[b" \n"]).await.0.is_err());
}
