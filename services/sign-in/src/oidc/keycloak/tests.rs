use super::*;

const BASE: &str = "https://id.test/realms/acme/protocol/openid-connect/auth";

#[test]
fn only_the_first_step_asks_for_the_password_and_only_the_second_for_a_token() {
    let query = "scope=openid+offline_access&state=s&prompt=login+consent&max_age=60";
    let (first, second) = steps(&format!("{BASE}?{query}")).unwrap();
    assert_eq!(first.query(), Some("scope=openid&prompt=login&max_age=60"));
    assert_eq!(
        second.query(),
        Some("scope=openid+offline_access&state=s&prompt=consent&max_age=60")
    );
    assert!(steps(&format!("{BASE}?scope=openid&state=s")).is_none());
    assert!(steps(&format!("https://id.test/authorize?{query}")).is_none());
}

#[test]
fn a_refusal_in_the_first_step_answers_the_sign_in() {
    let second: Url = format!("{BASE}?state=s").parse().unwrap();
    let mut callback = Callback::default();
    assert!(after_first_step(&mut callback, second.clone()).is_some());
    callback.error = Some("access_denied".into());
    assert!(after_first_step(&mut callback, second).is_none());
    assert_eq!(callback.state, "s");
}
