use super::*;

/// The example in the documentation of Standard Webhooks' libraries.
#[test]
fn a_known_call_has_the_known_signature() {
    let key = SigningKey::parse("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw").unwrap();
    let signature = key.sign(
        "msg_p5jXN8AQM9LWM0D4loKWxJek",
        1_614_265_330,
        r#"{"test": 2432232314}"#,
    );
    assert_eq!(signature, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
}

#[test]
fn only_secrets_of_the_right_form_and_length_are_accepted() {
    assert!(SigningKey::parse(&SigningKey::secret(&[7; 32])).is_ok());
    for wrong in [
        "",
        "whsec_",
        "whsec_c2hvcnQ=",
        "c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0",
    ] {
        assert_eq!(SigningKey::parse(wrong).unwrap_err(), InvalidSecret);
    }
}
