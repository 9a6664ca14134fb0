use serde_json::json;

use crate::slack::markdown;

#[test]
fn an_address_ends_where_slack_ended_it() {
    for (before, url, after, shown) in [
        (
            "",
            "https://a.example/b",
            "を見て",
            "<https://a.example/b>を見て",
        ),
        ("next", "https://a.example", "", "next<https://a.example>"),
        ("", "https://a.example/b.", "", "<https://a.example/b.>"),
        (
            "a ",
            "https://a.example/?b&c",
            ", d",
            "a https://a.example/?b&c, d",
        ),
        ("", "smb://files/a", "", "smb://files/a"),
    ] {
        let text = format!("{before}<{}>{after}", url.replace('&', "&amp;"));
        assert_eq!(markdown(&json!({ "text": text })), shown);
        let words = |text: &str| json!({ "type": "text", "text": text });
        let parts = [
            words(before),
            json!({ "type": "link", "url": url }),
            words(after),
        ];
        let section = json!({ "type": "rich_text_section", "elements": parts });
        assert_eq!(markdown(&json!({ "blocks": [section] })), shown);
    }
}

#[test]
fn another_scheme_gives_its_label_and_what_the_address_adds() {
    for (text, shown) in [
        ("<tel:5551234567|555-123-4567>", "555-123-4567"),
        ("<zoommtg://a/?b&amp;c|Join>", "Join (zoommtg://a/?b&c)"),
        ("<file:///Z:/a b|*plan*>", "**plan** (file:///Z:/a b)"),
    ] {
        assert_eq!(markdown(&json!({ "text": text })), shown);
    }
}
