use folkmoot_wire::limits;
use serde_json::json;

use super::{CUT, Posted, TEXT_MAX};
use crate::tool_error::ToolError;

fn read(body: &[u8]) -> Result<Posted, ToolError> {
    super::read(body, false)
}

fn text(body: &str) -> Result<String, ToolError> {
    read(body.as_bytes()).map(|posted| posted.text)
}

#[test]
fn json_and_forms_give_the_same_message() {
    let posted = Ok(Posted {
        text: "built #3 & more".into(),
        name: Some("ci".into()),
        mentions_all: false,
    });
    let json = r#"{"text": "built #3 &amp; more", "username": " ci\n", "icon_emoji": ":ok:"}"#;
    assert_eq!(read(json.as_bytes()), posted);
    let form: String = form_urlencoded::Serializer::new(String::new())
        .append_pair("payload", json)
        .finish();
    let multipart = format!(
        "--x\r\nContent-Disposition: form-data; name=\"token\"\r\n\r\n1\r\n\
         --x\r\nContent-Disposition: form-data; name=\"payload\"\r\n\r\n{json}\r\n--x--\r\n"
    );
    let marked = format!("\u{feff}{json}");
    for body in [&form, &format!("token=1&{form}&a=b"), &multipart, &marked] {
        assert_eq!(read(body.as_bytes()), posted, "{body}");
    }
    for text in [&marked, &format!("\u{feff}{form}")] {
        for bytes in [u16::to_le_bytes, u16::to_be_bytes] {
            let body: Vec<u8> = text.encode_utf16().flat_map(bytes).collect();
            assert_eq!(read(&body), posted, "{text}");
        }
    }
}

#[test]
fn attachments_become_lines() {
    let body = json!({
        "text": "Alert",
        "attachments": [
            { "title": "Disk", "title_link": "https://a.example/1", "text": "91 %", "fallback": "unused" },
            { "fields": [{ "title": "Host", "value": "db1" }, { "value": 7 }] },
            { "fallback": "only this", "color": "danger" },
        ],
    });
    let lines = "Alert\n[Disk](https://a.example/1)\n91 %\nHost: db1\n7\nonly this";
    assert_eq!(text(&body.to_string()).as_deref(), Ok(lines));
}

#[test]
fn marks_of_slack_become_markdown() {
    for (slack, shown) in [
        (
            "<https://a.example|Build 5> failed",
            "[Build 5](https://a.example) failed",
        ),
        (
            "see <https://a.example?b=1&amp;c=2>",
            "see https://a.example?b=1&c=2",
        ),
        ("<!channel> 1 &lt; 2 &amp;lt;", "@channel 1 < 2 &lt;"),
        ("a < b > c <", "a < b > c <"),
        (
            "*Deploy finished*, ~a *b*~",
            "**Deploy finished**, ~~a **b**~~",
        ),
        ("*Host:* _db1_ (*ä*)", "**Host:** _db1_ (**ä**)"),
        (
            "**a** ~~b~~ 2*3*4 * c * ~5 min\n*d\ne*",
            "**a** ~~b~~ 2*3*4 * c * ~5 min\n*d\ne*",
        ),
        (
            ":fire::+1::skin-tone-2: :-1: :large_green_circle: :robot_face:",
            "🔥👍🏻 👎 🟢 🤖",
        ),
        (
            "1:100:2 2001:db8:a::1 :our_logo:",
            "1:100:2 2001:db8:a::1 :our_logo:",
        ),
        (
            "<!subteam^S01|@oncall> <#C01|ops> <@U01|ann> <@U02>",
            "@oncall #ops @ann @U02",
        ),
        (
            "<!date^1392734382^{date}^https://a.example|Feb 18>",
            "[Feb 18](https://a.example)",
        ),
        ("<!date^1392734382^{date}>", "2014-02-18 14:39:42 UTC"),
        (
            "*<https://a.example/a b|:x: 1]>*",
            "**[❌ 1\\]](https://a.example/a%20b)**",
        ),
        (
            "*see https://a.example/?q=a.*.b.*.c*",
            "**see https://a.example/?q=a.*.b.*.c**",
        ),
        ("`*a* :x: <!here>` *`b`*", "`*a* :x: <!here>` **`b`**"),
        (
            "log:```*a* &lt;\nb``` end",
            "log:\n```\n*a* <\nb\n```\n end",
        ),
        ("<!DOCTYPE html> <ü>", "<!DOCTYPE html> <ü>"),
    ] {
        let body = json!({ "text": slack }).to_string();
        assert_eq!(text(&body).as_deref(), Ok(shown));
    }
}

#[test]
fn only_a_mark_for_the_channel_mentions_all() {
    let broadcast = json!({ "type": "broadcast", "range": "here" });
    let section = json!({ "type": "rich_text_section", "elements": [broadcast] });
    for (body, mentions_all) in [
        (json!({ "text": "<!channel>" }), true),
        (json!({ "attachments": [{ "text": "<!here|here>" }] }), true),
        (
            json!({ "blocks": [{ "type": "rich_text", "elements": [section] }] }),
            true,
        ),
        (
            json!({ "text": "`<!here>` &lt;!here&gt; <!subteam^S01|@all>" }),
            false,
        ),
    ] {
        let posted = read(body.to_string().as_bytes()).unwrap();
        assert_eq!(posted.mentions_all, mentions_all, "{body}");
    }
}

#[test]
fn blocks_become_lines_also_in_attachments() {
    let plain = |text| json!({ "type": "plain_text", "text": text });
    let marked = |text| json!({ "type": "mrkdwn", "text": text });
    let button =
        |text| json!({ "type": "button", "text": plain(text), "url": "https://a.example" });
    let section = |text| json!({ "type": "rich_text_section", "elements": [{ "type": "text", "text": text }] });
    let blocks = json!([
        { "type": "header", "text": plain(":fire: Disk") },
        { "type": "divider" },
        { "type": "section", "text": marked("*full*"), "fields": [marked("db1"), plain("*97*")], "accessory": button("Graph") },
        { "type": "context", "elements": [marked("since"), plain("noon")] },
        { "type": "actions", "elements": [button("Runbook"), { "type": "button", "text": plain("Ack") }] },
        { "type": "rich_text", "elements": [
            { "type": "rich_text_section", "elements": [
                { "type": "text", "text": "Do ", "style": { "bold": true } },
                { "type": "link", "url": "https://a.example", "text": "this" },
                { "type": "emoji", "name": "x" },
            ] },
            { "type": "rich_text_list", "style": "ordered", "elements": [section("look"), section("act")] },
            { "type": "rich_text_quote", "elements": [{ "type": "text", "text": "a\nb" }] },
            { "type": "rich_text_preformatted", "elements": [{ "type": "text", "text": "df *" }] },
        ] },
        { "type": "of_next_year", "text": marked("new") },
    ]);
    let lines = "**🔥 Disk**\n**full**\ndb1\n\\*97\\*\n[Graph](https://a.example)\nsince noon\n\
                 [Runbook](https://a.example)\n**Do** [this](https://a.example)❌\n1. look\n2. act\n\n\
                 > a\n> b\n\n```\ndf *\n```\nnew";
    for (body, shown) in [
        (json!({ "blocks": blocks }), lines.to_owned()),
        (
            json!({ "blocks": blocks.to_string(), "text": ":fire: Disk" }),
            lines.to_owned(),
        ),
        (
            json!({ "text": "Alert", "attachments": [{ "blocks": blocks, "fallback": "a" }] }),
            format!("Alert\n{lines}"),
        ),
    ] {
        assert_eq!(text(&body.to_string()), Ok(shown));
    }
}

#[test]
fn an_emoji_in_rich_text_keeps_its_skin_tone() {
    for (name, tone, shown) in [
        ("+1", 2, "👍🏻"),
        ("v", 6, "\u{270c}\u{1f3ff}"),
        ("+1::skin-tone-2", 2, "👍🏻"),
        ("+1", 1, "👍"),
        ("+1", 7, "👍"),
        ("logo", 3, ":logo:"),
    ] {
        let emoji = json!({ "type": "emoji", "name": name, "skin_tone": tone });
        let section = json!({ "type": "rich_text_section", "elements": [emoji] });
        let body = json!({ "blocks": [{ "type": "rich_text", "elements": [section] }] });
        assert_eq!(text(&body.to_string()).as_deref(), Ok(shown), "{name}");
    }
}

#[test]
fn the_payload_can_have_the_fields_of_an_attachment() {
    let fields = json!([{ "title": "Host", "value": "db1" }, { "title": "Down" }]);
    let body = json!({ "fallback": "Alert", "fields": fields }).to_string();
    assert_eq!(text(&body).as_deref(), Ok("Host: db1\nDown"));
    assert_eq!(text(r#"{"fallback": "Alert"}"#).as_deref(), Ok("Alert"));
}

#[test]
fn scripts_may_send_line_breaks() {
    assert_eq!(text("{\"text\": \"a\nüber\"}").as_deref(), Ok("a\nüber"));
}

#[test]
fn bytes_that_are_not_utf8_become_replacement_characters() {
    let posted = read(b"{\"text\": \"\xfcber, cut \xf0\x9f\"}").unwrap();
    assert_eq!(posted.text, "\u{fffd}ber, cut \u{fffd}");
    let with_binary_file = b"--x\r\nContent-Disposition: form-data; name=file\r\n\r\n\xfc\r\n\
        --x\r\nContent-Disposition: form-data; name=payload\r\n\r\n{\"text\": \"a\"}\r\n--x--\r\n";
    assert_eq!(read(with_binary_file).unwrap().text, "a");
}

#[test]
fn half_an_emoji_becomes_a_replacement_character() {
    for body in [
        r#"{"text": "a\ud83c b"}"#,
        r#"{"text": "a\udf89 b"}"#,
        r#"{"attachments": "[{\"text\": \"a\\ud83c b\"}]"}"#,
    ] {
        assert!(text(body).unwrap().contains("a\u{fffd} b"), "{body}");
    }
}

#[test]
fn a_long_text_is_cut_and_says_so() {
    let posted = |text: String| self::text(&json!({ "text": text }).to_string()).unwrap();
    assert_eq!(posted("a".repeat(TEXT_MAX)), "a".repeat(TEXT_MAX));
    for filler in ["語", "<", "*a ", "`\n", ":zz"] {
        let cut = posted(filler.repeat(100_000));
        assert!(cut.starts_with(filler) && cut.ends_with(CUT) && cut.len() <= TEXT_MAX);
    }
}

#[test]
fn every_beginning_of_a_request_gives_the_beginning_of_its_message() {
    let body = r#"{"text": "a\n\"b\" \ud83d\udd25", "n": [1.5, true, {}], "attachments": [{"ts": 12, "text": "c\\d"}]}"#;
    let whole = text(body).unwrap();
    for end in body.find('a').unwrap() + 1..=body.len() {
        let posted = super::read(&body.as_bytes()[..end], true);
        let posted = posted.unwrap_or_else(|_| panic!("{}", &body[..end]));
        assert!(whole.starts_with(posted.text.strip_suffix(CUT).unwrap()));
    }
}

#[test]
fn what_is_no_message_gets_the_errors_that_tools_know() {
    for body in [
        "",
        "{",
        "[]",
        "\"text\"",
        "payload=",
        "payload=%7B",
        "text=a",
    ] {
        assert_eq!(text(body), Err(ToolError::NO_JSON), "{body}");
    }
    for body in [
        "{}",
        r#"{"text": " "}"#,
        r#"{"text": null, "attachments": [{}]}"#,
    ] {
        assert_eq!(text(body), Err(ToolError::NO_TEXT), "{body}");
    }
}

#[test]
fn a_long_name_is_cut() {
    let body = json!({ "text": "a", "username": "é".repeat(100) }).to_string();
    let name = read(body.as_bytes()).ok().and_then(|posted| posted.name);
    assert_eq!(name, Some("é".repeat(limits::NICK_MAX)));
}
