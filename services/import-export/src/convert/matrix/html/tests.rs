use super::*;

#[test]
fn what_only_the_html_says_is_kept() {
    for (html, shown) in [
        (
            "It is <span data-mx-spoiler>the butler</span>",
            "It is [spoiler: the butler]",
        ),
        ("meet <del>Monday</del> Tuesday", "meet ~~Monday~~ Tuesday"),
        ("<s>a </s><strike>b</strike> <b>c", "~~a~~ ~~b~~ **c**"),
        ("10<sup>3</sup> <code>*a*</code>", "10^(3) `*a*`"),
        ("<blockquote>\n<p>a</p>\n</blockquote>\nb", "> a\n\nb"),
        ("<ol start=3><li>a</li>\n<li>b</li></ol>", "3. a\n4. b"),
        ("<pre><code># a\n  b\n</code></pre>", "```\n# a\n  b\n```"),
        ("<a href=ftp://a.example>plan</a>", "plan (ftp://a.example)"),
        (
            "<a href=http://a.example>http://a.example</a>を",
            "<http://a.example>を",
        ),
        ("a<br># of users", "a\n\\# of users"),
    ] {
        assert_eq!(markdown("other words", html), shown);
    }
    assert_eq!(markdown("", &format!("{}a", "<span>".repeat(9_000))), "a");
}

#[test]
fn a_text_without_html_has_no_marks() {
    assert_eq!(markdown("# of users\n*a*", ""), "\\# of users\n&#42;a*");
}

#[test]
fn links_lead_only_outside() {
    let html = r#"<mx-reply><a href="https://example.org/quoted">x</a></mx-reply>
            <a href="https://matrix.to/#/@bo:example.org">Bo</a>: see
            <a href="https://example.org/?a=1&amp;b=2">the <b>plan</b></a>,
            <a href="https://example.org/same">https://example.org/same</a>
            <a href="javascript:alert(1)">this</a>"#;
    assert_eq!(
        markdown("", html),
        "Bo: see [the **plan**](https://example.org/?a=1&b=2), <https://example.org/same> this"
    );
}
