use super::*;

#[test]
fn a_topic_has_no_markdown() {
    for (markdown, shown) in [
        (
            "**Friday**: [`plan`](https://a.example/(1))",
            "Friday: plan (https://a.example/(1))",
        ),
        (
            "[https://a.example](https://a.example)",
            "https://a.example",
        ),
        ("\\# of &#42;all*", "# of *all*"),
        ("[draft] 2**3, a[0](1), R&D", "[draft] 2**3, a[0](1), R&D"),
    ] {
        assert_eq!(plain(markdown), shown);
    }
}
