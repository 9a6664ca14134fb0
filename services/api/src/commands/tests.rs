use super::shorten;

#[test]
fn a_long_notice_is_cut_between_characters() {
    assert_eq!(shorten("äöü".into(), 6), "äöü");
    assert_eq!(shorten("äöüß".into(), 6), "ä…");
}
