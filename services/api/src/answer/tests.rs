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

#[test]
fn only_a_mute_that_ends_soon_is_temporary() {
    let muted = |ms| ErrorDetails::from(Failure::from(Fault::from(Code::Muted).retry_after(ms)));
    let short = muted(SHORT_MUTE_MS);
    assert!(short.temporary);
    assert_eq!(short.retry_after_ms, SHORT_MUTE_MS);
    for lasting in [0, SHORT_MUTE_MS + 1].map(muted) {
        assert_eq!((lasting.name, lasting.retry_after_ms), ("muted", 0));
        assert!(!lasting.temporary && !lasting.message.contains("again"));
    }
}

#[test]
fn the_error_for_an_unreachable_region_also_fits_reads_and_users() {
    let failure = Failure::from(Code::Unavailable);
    assert!(failure.is_temporary() && failure.message.contains("user or group"));
    assert!(!failure.message.contains("Idempotency-Key"));
}
