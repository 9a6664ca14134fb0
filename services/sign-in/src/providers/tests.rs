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

#[test]
fn a_recheck_spares_a_role_whose_sign_in_may_not_have_its_session_yet() {
    let record = RoleRecord {
        since_ms: 50_000,
        claimed: Some(folkmoot_wire::proto::ClaimedRole {
            provider: "company".to_owned(),
            ..Default::default()
        }),
        ..Default::default()
    };
    assert!(!has_settled_role(&record, "company", 59_999));
    assert!(has_settled_role(&record, "company", 60_000));
    // A clock that was ahead spares no role for long.
    assert!(has_settled_role(&record, "company", 40_000));
    assert!(!has_settled_role(&record, "other", 60_000));
}
