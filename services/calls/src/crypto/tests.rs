use super::*;

fn bytes<const N: usize>(text: &str) -> [u8; N] {
    to_array(&hex::decode(text).unwrap())
}

/// RFC 3711, appendix B.2. Two of our peers would agree on GCM, and never come here.
#[test]
fn counter_mode_gives_the_key_stream_of_the_standard() {
    let mut cipher = Ring
        .aes_128_cm_sha1_80()
        .create_cipher(bytes("2b7e151628aed2a6abf7158809cf4f3c"), true);
    let mut output = [0; 20];
    cipher
        .encrypt(
            &bytes("f0f1f2f3f4f5f6f7f8f9fafbfcfd0000"),
            &[0; 20],
            &mut output,
        )
        .unwrap();
    assert_eq!(
        hex::encode(output),
        "e03ead0935c95e80e166b16dd92b4eb4d2351316"
    );
}

#[test]
fn gcm_refuses_a_changed_header_and_a_short_packet() {
    let (gcm, iv) = (Gcm::new(&aead::AES_128_GCM, &[7; 16]), [1; 12]);
    let (mut sealed, mut opened) = ([0; 20], [0; 4]);
    gcm.seal(&iv, b"head", b"text", &mut sealed).unwrap();
    assert_eq!(
        gcm.open(&iv, &[b"he", b"ad"], &sealed, &mut opened)
            .unwrap(),
        4
    );
    assert_eq!(&opened, b"text");
    assert!(gcm.open(&iv, &[b"heat"], &sealed, &mut opened).is_err());
    assert!(
        gcm.open(&iv, &[b"head"], &sealed[..15], &mut opened)
            .is_err()
    );
}
