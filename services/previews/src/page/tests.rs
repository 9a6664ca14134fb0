use encoding_rs::{GBK, SHIFT_JIS};

use super::*;

fn title(bytes: &[u8], content_type: &str) -> Option<String> {
    read(bytes, content_type).map(|page| page.title)
}

#[test]
fn open_graph_wins_and_scripts_say_nothing() {
    let html = r#"<title>Plain</title>
        <script>document.write('<meta property="og:title" content="From a script">')</script>
        <!-- <meta property="og:title" content="From a comment"> -->
        <META NAME="Description" content="Second best">
        <meta content="Tea &amp; &lt;b&gt;cake&#x202e;" property="og:title">
        <meta property="og:description" content="Two
            lines">
        <meta property="og:image" content="/a.png?b=1&amp;c=2">"#;
    let expected = Page {
        title: "Tea & <b>cake".into(),
        description: "Two lines".into(),
        picture: Some("/a.png?b=1&c=2".into()),
    };
    assert_eq!(read(html.as_bytes(), "text/html"), Some(expected));
    assert_eq!(title(b"<body><svg><title>Icon</title></svg>", ""), None);
    assert_eq!(title(b"<title> </title><script>alert(1)", ""), None);
}

#[test]
fn pages_have_many_charsets() {
    let (gbk, _, _) = GBK.encode("<title>喝茶</title>");
    assert_eq!(
        title(&gbk, "text/html; charset=\"gb2312\"").unwrap(),
        "喝茶"
    );
    for tag in [
        "<meta charset=Shift_JIS>",
        "<meta http-equiv=Content-Type content='text/html; Charset=x-sjis'>",
    ] {
        let html = format!("{tag}<title>お茶</title>");
        assert_eq!(
            title(&SHIFT_JIS.encode(&html).0, "text/html").unwrap(),
            "お茶"
        );
    }
    assert_eq!(
        title(b"<title>Caf\xe9</title>", "text/html").unwrap(),
        "Café"
    );
    assert_eq!(
        title(b"<title>Caf\xc3\xa9</title>\xe8\x8c", "").unwrap(),
        "Café"
    );
    let utf16 = "\u{feff}<title>شاي</title>".encode_utf16();
    let utf16: Vec<u8> = utf16.flat_map(u16::to_le_bytes).collect();
    assert_eq!(title(&utf16, "text/html; charset=nonsense").unwrap(), "شاي");
}

#[test]
fn a_long_title_is_cut() {
    let html = format!("<title>{}", "茶".repeat(10_000));
    let cut = title(html.as_bytes(), "text/html").unwrap();
    assert_eq!((text::length(&cut), cut.ends_with('…')), (TITLE_MAX, true));
}
