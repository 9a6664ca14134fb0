use super::*;

#[tokio::test]
async fn half_an_emoji_in_a_body_becomes_a_replacement_character() {
    let request = Request::builder().header("content-type", "application/json");
    let request: Request = request.body(r#"{"text": "a\ud83c"}"#.into()).unwrap();
    let Body(body) = Body::<Value>::from_request(request, &()).await.unwrap();
    assert_eq!(body["text"], "a\u{fffd}");
}
