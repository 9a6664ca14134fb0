use serde_json::json;

use super::*;
use crate::slack::{markdown, read};

#[test]
fn signs_that_could_be_marks_are_escaped() {
    for (text, escaped) in [
        ("# of users: 40", "\\# of users: 40"),
        ("+ added\n- removed", "+ added\n\\- removed"),
        ("1. tea\n> so\n## 5", "1\\. tea\n\\> so\n&#35;# 5"),
        ("*a* _b_ ~~c~~", "&#42;a* &#95;b_ &#126;&#126;c~~"),
        ("`a` &lt;", "&#96;a` &#38;lt;"),
        ("[a](https://example.org)", "[a]&#40;https://example.org)"),
        ("a|b\n-|-", "a|b\n&#45;|-"),
        ("    a", "\u{a0}\u{a0}\u{a0}\u{a0}a"),
    ] {
        assert_eq!(finish_lines(&escape(text)), escaped);
    }
}

#[test]
fn other_signs_stay() {
    for text in [
        "2*3*4 and __init__.py",
        r"¯\_(ツ)_/¯ \\server\share\_x",
        "#general, R&D, a < b, -5",
        "https://example.org/(_a_)?b&copy;",
    ] {
        assert_eq!(escape(text), text);
    }
}

#[test]
fn an_export_has_only_the_marks_of_slack() {
    for (text, shown) in [
        ("&gt; Friday?\nNo", "> Friday?\n\nNo"),
        ("&gt;&gt;&gt;a\n- b", "> a\n> &#45; b"),
        ("# of *users*\n- _all_", "\\# of **users**\n&#45; _all_"),
        ("*_both_* ~gone~", "**_both_** ~~gone~~"),
        ("**a** &amp;lt;", "&#42;&#42;a** &#38;lt;"),
        ("```\n# a\n&gt; b\nc\n```", "```\n# a\n> b\nc\n```"),
    ] {
        assert_eq!(markdown(&json!({ "text": text })), shown);
    }
    let posted = read(br##"{"text": "# Title\n- **a**"}"##, false).ok();
    assert_eq!(posted.unwrap().text, "# Title\n- **a**");
}
