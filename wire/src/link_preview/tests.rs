use super::*;
use crate::proto::LinkPreview;

const URL: &str = "https://example.org/tea";

fn refusal(change: impl Fn(&mut LinkPreview)) -> Option<Code> {
    let mut preview = LinkPreview {
        url: URL.into(),
        title: "茶".repeat(TITLE_MAX),
        ..LinkPreview::default()
    };
    change(&mut preview);
    let content = Content {
        text: format!("see {URL} or javascript://x"),
        preview: Some(preview),
        ..Content::default()
    };
    check_content(&content).err().map(|fault| fault.code)
}

/// The beginning of a JPEG, with a comment before its frame.
fn jpeg(width: u16) -> Vec<u8> {
    let start = [
        0xff, 0xd8, 0xff, 0xfe, 0, 3, b'x', 0xff, 0xc0, 0, 17, 8, 0, 9,
    ];
    [&start[..], &width.to_be_bytes()].concat()
}

#[test]
fn a_preview_belongs_to_a_link_in_the_text_and_is_small() {
    let (invalid, too_large) = (Some(Code::Invalid), Some(Code::TooLarge));
    assert_eq!(refusal(|p| p.picture = jpeg(256).into()), None);
    assert_eq!(refusal(|p| p.url = "https://other.example".into()), invalid);
    assert_eq!(refusal(|p| p.url = "javascript://x".into()), invalid);
    assert_eq!(refusal(|p| p.title.push('!')), too_large);
    assert_eq!(refusal(|p| p.picture = vec![0; 9_000].into()), too_large);
    assert_eq!(refusal(|p| p.picture = "<svg/>".into()), invalid);
    assert_eq!(refusal(|p| p.picture = jpeg(60_000).into()), invalid);
    for end in 1..jpeg(1).len() {
        let cut = refusal(|p| p.picture = jpeg(1)[..end].to_vec().into());
        assert_eq!(cut, invalid, "{end} bytes");
    }
}
