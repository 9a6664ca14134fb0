use super::*;

#[tokio::test]
async fn a_live_cluster_claims_only_a_store_that_no_other_one_uses() {
    let folder = tempfile::tempdir().unwrap();
    let store = Objects::in_folder(folder.path()).unwrap();
    let highest = async || Tokens::new(&store, "a").highest().await.unwrap();
    let claim = async |token, idle_since_ms| {
        let rival = claim_if_unused(&store, ("a", token), idle_since_ms).await;
        rival.unwrap().map(|trace| trace.name)
    };
    for trace in ["runs/a-7/1-01", "runs/b-0/1-02"] {
        store.put(trace, "1").await.unwrap();
    }
    assert_eq!((claim(7, 0).await, highest().await), (None, 7));

    let rival = Some("runs/a-7/1-01".to_owned());
    assert_eq!((claim(9, 0).await, highest().await), (rival, 7));
    assert_eq!((claim(9, u64::MAX).await, highest().await), (None, 9));
    assert_eq!(claim(9, 0).await, None, "the store has decided");
}
