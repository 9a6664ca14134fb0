use super::*;

#[test]
fn errors_name_the_header_with_which_applications_retry() {
    for code in Code::ALL {
        assert!(!Failure::from(*code).message.contains("client_msg_id"));
    }
    let late = Failure::from(Code::Deadline).message;
    assert!(late.ends_with("the same Idempotency-Key"), "{late}");
}

#[test]
fn only_a_refused_key_gets_a_challenge() {
    let challenges = |code| {
        let response = Failure::from(code).into_response();
        response.headers().contains_key(header::WWW_AUTHENTICATE)
    };
    assert!(challenges(Code::TokenMissing) && challenges(Code::TokenSignature));
    assert!(!challenges(Code::Forbidden));
}
