use super::*;
use crate::environment::SystemRandom;

#[test]
fn a_token_that_is_cut_off_is_reported_as_incomplete() {
    let token = JoinToken::generate(Fingerprint([7; 32]), &SystemRandom);
    let text = token.to_string();
    assert_eq!(text.len(), TOKEN_LENGTH);
    assert_eq!(text.parse::<JoinToken>().unwrap(), token);
    let error = |text: &str| text.parse::<JoinToken>().unwrap_err().to_string();
    for length in PREFIX.len()..TOKEN_LENGTH {
        let error = error(&text[..length]);
        assert!(
            error.contains(&format!("it has {length} characters")),
            "{error}"
        );
    }
    assert!(error(&text[1..]).contains("begins with"));
}
