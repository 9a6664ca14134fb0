use super::*;

#[tokio::test]
async fn a_repeated_logout_searches_only_the_shards_that_have_failed() {
    let searched = Searched::default();
    let down = || ready(Err::<(), Fault>(Code::Unavailable.into()));
    assert!(searched.once(ShardId(1), ready(Ok(()))).await.is_ok());
    for _ in 0..2 {
        assert!(searched.once(ShardId(1), down()).await.is_ok());
        assert!(searched.once(ShardId(2), down()).await.is_err());
    }
}
