use super::*;

#[test]
fn a_poll_shows_once_and_its_text_hides_no_option() {
    let mut content = Content {
        text: "Tea? yes".into(),
        fallback: true,
        ..Content::default()
    };
    let poll = content.poll.get_or_insert_default();
    poll.question = "Tea?".into();
    poll.options = vec!["yes".into(), "buy pills".into()];
    assert_eq!(extra_texts(content), ["buy pills"]);
}
