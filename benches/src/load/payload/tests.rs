use super::{PAYLOAD, Payloads, Texts, WORD_COUNTS, tag_of};

#[test]
fn a_payload_has_its_length_and_names_its_message() {
    let mut payloads = Payloads::new();
    for tag in [0, 1, 77, u64::MAX] {
        let text = payloads.of(tag);
        assert_eq!(text.len(), PAYLOAD);
        assert_eq!(tag_of(text.as_bytes()), Some(tag));
    }
}

#[test]
fn payloads_differ_after_the_number_too() {
    let mut payloads = Payloads::new();
    let first = payloads.of(1).to_owned();
    assert_ne!(first[16..], payloads.of(2)[16..]);
}

#[test]
fn chat_texts_differ_in_length_and_name_their_message() {
    let mut payloads = Payloads::with(Texts::Chat);
    for (tag, words) in (0..).zip(WORD_COUNTS) {
        let text = payloads.of(tag);
        assert_eq!(text.split(' ').count(), 1 + words);
        assert_eq!(tag_of(text.as_bytes()), Some(tag));
    }
}

#[test]
fn other_texts_have_no_message_number() {
    assert_eq!(tag_of(b"short"), None);
    assert_eq!(tag_of(&[0xff; 32]), None);
    assert_eq!(tag_of(b"zzzzzzzzzzzzzzzzzz"), None);
}
