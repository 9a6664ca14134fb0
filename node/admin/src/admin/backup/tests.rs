use super::*;

#[test]
fn a_key_for_a_new_place_never_replaces_that_of_a_known_one() {
    let chosen = |if_known: Option<&str>, known: Option<&str>| {
        let if_known = serde_json::from_value(serde_json::json!(if_known)).unwrap();
        chosen_key(Some("new".into()), if_known, known).map_err(|fault| fault.code)
    };
    assert_eq!(
        chosen(Some("keep_key"), Some("old")),
        Ok(Some("old".into()))
    );
    assert_eq!(chosen(Some("refuse"), Some("old")), Err(Code::Conflict));
    for (if_known, known) in [
        (Some("keep_key"), None),
        (Some("refuse"), None),
        (None, Some("old")),
    ] {
        assert_eq!(chosen(if_known, known), Ok(Some("new".into())));
    }
}
