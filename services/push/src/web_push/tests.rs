use ring::signature::{ECDSA_P256_SHA256_FIXED, UnparsedPublicKey as Verifier};
use serde_json::Value;

use super::*;

fn bytes(text: &str) -> Vec<u8> {
    BASE64_URL_SAFE_NO_PAD.decode(text).expect("base64")
}

/// The example in section 5 and appendix A of RFC 8291.
#[test]
fn sealing_gives_the_result_of_the_standard() {
    let agreed = KeyInputs {
        shared: &bytes("kyrL1jIIOHEzg3sM2ZWRHDRB62YACZhhSlknJ672kSs"),
        secret: &bytes("BTBZMqHH6r4Tts7J_aSIgg"),
        browser: &bytes(
            "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4",
        ),
        sender: &bytes(
            "BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8",
        ),
    };
    let salt = bytes("DGv6ra1nlYgDCS1FRnbzlw");
    let salt = salt.try_into().expect("16 bytes");
    let text = b"When I grow up, I want to be a watermelon";
    let sealed = seal(&agreed, &salt, text).expect("valid keys");
    assert_eq!(
        BASE64_URL_SAFE_NO_PAD.encode(sealed),
        "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27ml\
         mlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPT\
         pK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN"
    );
}

#[test]
fn a_token_names_the_service_and_fits_the_public_key() {
    let key = ClusterKey::create().expect("random bytes");
    let key = ClusterKey::read(&key).expect("a key");
    let contact = "mailto:admin@example.org";
    let header = key.authorization("https://push.example", contact, 1_000);
    let header = header.expect("a token");
    let (token, public) = header
        .strip_prefix("vapid t=")
        .and_then(|rest| rest.split_once(", k="))
        .expect("the form of RFC 8292");
    assert_eq!(bytes(public), key.public());
    let (text, signature) = token.rsplit_once('.').expect("three parts");
    let verifier = Verifier::new(&ECDSA_P256_SHA256_FIXED, key.public());
    let verified = verifier.verify(text.as_bytes(), &bytes(signature));
    assert!(verified.is_ok());
    let (_, claims) = text.split_once('.').expect("two parts");
    let claims: Value = serde_json::from_slice(&bytes(claims)).expect("JSON");
    assert_eq!(claims["aud"], "https://push.example");
    assert_eq!(claims["sub"], contact);
    assert_eq!(claims["exp"], 1_000 + 12 * 3600);
    let again = key.authorization("https://push.example", contact, 2_000);
    assert_eq!(again.as_deref(), Ok(header.as_str()), "kept for some hours");
    let other = key.authorization("https://other.example", contact, 2_000);
    assert_ne!(other.as_deref(), Ok(header.as_str()));
    assert!(ClusterKey::read("no key").is_none());
}
