use super::*;

#[test]
fn a_missing_claim_removes_only_a_few_people_until_a_list_arrives() {
    let omissions = Omissions::default();
    let removes = |provider| omissions.believe(provider, &Groups::Missing).is_some();
    for _ in 0..REMOVALS_MAX {
        assert!(removes("company"));
        omissions.note_removal("company");
    }
    assert!(omissions.believe("company", &Groups::Unanswered).is_none());
    assert!(!removes("company") && removes("other"));

    let listed = Groups::Listed(vec!["sre".into()]);
    assert_eq!(omissions.believe("company", &listed).unwrap(), ["sre"]);
    assert!(removes("company"));
}
