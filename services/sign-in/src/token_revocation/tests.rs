use super::*;

#[test]
fn a_revocation_never_reaches_a_session_that_stays() {
    let revoked = |browsers: [&str; 3], ids: &[u64]| {
        let sessions = (1..).zip(browsers).map(|(id, browser)| AccountSession {
            id,
            provider_session: browser.into(),
            grant: Some(ProviderGrant {
                refresh_token: id.to_string(),
                ..ProviderGrant::default()
            }),
            ..AccountSession::default()
        });
        let tokens = revocable(&sessions.collect::<Vec<_>>(), ids).into_iter();
        tokens.map(|spare| spare.refresh_token).collect::<String>()
    };
    assert_eq!(revoked(["desk", "desk", "phone"], &[1, 3]), "3");
    assert_eq!(revoked(["desk", "desk", "phone"], &[1, 2]), "12");
    assert_eq!(revoked([""; 3], &[1, 2]), "");
    assert_eq!(revoked([""; 3], &[1, 2, 3]), "123");
}
