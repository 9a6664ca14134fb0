use super::*;

fn words(file: impl AsRef<[u8]>, column: &str, encoding: &str) -> String {
    read(file.as_ref(), column, encoding)
        .map_or_else(|fault| fault.detail, |file| file.words.join("/"))
}

#[test]
fn all_ways_to_save_a_list_give_the_same_words() {
    for text in [
        "café\nbuy now",
        "\u{feff}café;;\r\n;;\r\n\r\n buy now ;;\r\n",
        "café\rbuy now\r\u{1a}",
        "café, \"buy now\"",
        "[\"café\", \"buy now\"]",
        "[\n  \"café\",\n  \"buy now\"\n]\n",
        "- café # drinks, mostly\n  * buy now",
        "1. café\n2) buy now",
        "sep=,\nword\ncafé\nbuy now",
        "# ads, mostly\ncafé\nbuy now",
        "sep=;\nWord;Note\ncafé;a, b\nbuy now;\"c;\n\"\"d\"\"\"",
        "Our list\t\nNo.\tTerm\n1\tcafé\n2\tbuy now\n",
    ] {
        let marked = format!("\u{feff}{text}");
        let utf16 = |bytes: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(bytes).collect();
        for file in [
            text.as_bytes().to_vec(),
            utf16(u16::to_le_bytes),
            utf16(u16::to_be_bytes),
        ] {
            assert_eq!(words(file, "", ""), "café/buy now", "{text:?}");
        }
    }
    assert_eq!(words("#tag\nterm\n\"a, b\"", "", ""), "#tag/term/a, b");
    assert_eq!(words("```\nword\nhello, you\n```", "", ""), "hello, you");
}

#[test]
fn a_file_with_two_meanings_needs_a_choice() {
    let table = "Wort;Sprache\nspam;en";
    assert!(
        words(table, "", "").starts_with("column: the file has several, as in `Wort | Sprache`")
    );
    assert_eq!(words(table, "wort", ""), "spam");
    assert_eq!(words("a,b\nc,d", "2", ""), "b/d");
    assert_eq!(words("a,b\nc", "all", ""), "a/b/c");
    assert!(words(table, "0", "").starts_with("column: none"));
    assert!(words(b"a\ncaf\xe9", "", "").starts_with("encoding: line 2"));
    assert_eq!(words(b"caf\xe9", "", "windows-1252"), "café");
    assert!(words(b"a\0b\0", "", "").starts_with("encoding: line 1"));
    assert_eq!(words(b"a\0b\0", "", "utf-16le"), "ab");
    assert!(words("spam\ncasino\0", "", "").starts_with("encoding: line 2"));
    for useless in [
        "",
        ";;\n",
        "a\n\"b\nc",
        "PK\x03\x04",
        "[]",
        "[\"a\",]",
        "{\"words\": []}",
        "a, b # c",
    ] {
        assert!(words(useless, "", "").starts_with("file: "), "{useless:?}");
    }
}
