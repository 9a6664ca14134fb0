use super::*;

#[tokio::test]
async fn the_messages_can_be_read_again_after_their_end() {
    let mut messages = messages(stream::empty(), 100);
    assert!(matches!(messages.next().await, Some(Ok(In::Close(None)))));
    for _ in 0..2 {
        assert!(messages.next().await.is_none());
    }
}
