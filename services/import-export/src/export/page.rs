//! The page in the export of a person. It opens offline, and has no scripts.

use std::io::{self, Write};

use chrono::DateTime;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;

use crate::format::{Message, Response};
use crate::json::{list, text};

const IN_PATH: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'.').remove(b'-');
const HEAD: &str = r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>Your data</title>
<style>
:root { color-scheme: light dark }
body { font: 16px/1.5 system-ui, sans-serif; max-width: 48rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere }
h2 { margin-top: 2.5rem; border-bottom: 1px solid gray }
dt { font-weight: 600 }
article { margin: 1rem 0 }
article p { margin: 0; white-space: pre-wrap }
small { opacity: .75 }
</style>
<h1>Your data</h1>
"#;

fn escaped(text: &str) -> String {
    let text = text.replace('&', "&amp;");
    text.replace('<', "&lt;").replace('>', "&gt;")
}

fn time(ms: u64) -> String {
    let time = DateTime::from_timestamp_millis(ms.cast_signed()).unwrap_or_default();
    time.format("%Y-%m-%d %H:%M UTC").to_string()
}

fn link(path: &str, name: &str) -> String {
    match path {
        "" => format!("{} (missing)", escaped(name)),
        path => format!(
            r#"<a href="{}">{}</a>"#,
            utf8_percent_encode(path, IN_PATH),
            escaped(name)
        ),
    }
}

pub(super) fn begin(
    page: &mut dyn Write,
    profile: &Value,
    contacts: &[Value],
    now_ms: u64,
) -> io::Result<()> {
    let data = link("data.json", "data.json");
    writeln!(
        page,
        "{HEAD}<p>As of {}. Programs find the same in {data}.</p>",
        time(now_ms)
    )?;
    writeln!(page, "<h2>Profile</h2><dl>")?;
    for (label, field) in [
        ("Name", "name"),
        ("Status", "status"),
        ("Sign-in name", "sign_in_name"),
        ("E-mail address", "email"),
        ("Provider", "provider"),
        ("Id", "id"),
        ("Id in the application", "sub"),
        ("Data of the application", "data"),
    ] {
        if !text(&profile[field]).is_empty() {
            writeln!(page, "<dt>{label}<dd>{}", escaped(text(&profile[field])))?;
        }
    }
    if let Some(path) = profile["picture"]["path"].as_str() {
        writeln!(page, "<dt>Picture<dd>{}", link(path, "Open"))?;
    }
    for device in list(&profile["devices"]) {
        let used = time(device["used_ms"].as_u64().unwrap_or(0));
        writeln!(
            page,
            "<dt>Device<dd>{}, last used {used}",
            escaped(text(&device["device"]))
        )?;
    }
    writeln!(page, "</dl>")?;
    if !contacts.is_empty() {
        writeln!(page, "<h2>Contacts</h2>")?;
    }
    for contact in contacts {
        let state = match (contact["blocked"] == true, contact["friend"] == true) {
            (true, _) => "blocked",
            (false, true) => "friend",
            (false, false) => "",
        };
        let [name, remark] = ["name", "remark"].map(|field| escaped(text(&contact[field])));
        writeln!(
            page,
            "<p><bdi>{name}</bdi> <small><bdi>{remark}</bdi> {state}</small></p>"
        )?;
    }
    Ok(())
}

pub(super) fn group(page: &mut dyn Write, about: &Value) -> io::Result<()> {
    let kind = if about["direct"] == true {
        "Chat with "
    } else {
        ""
    };
    writeln!(
        page,
        "<h2>{kind}<bdi>{}</bdi></h2>",
        escaped(text(&about["name"]))
    )?;
    if about["member"] != true {
        let since = about["left_ms"]
            .as_u64()
            .map(|ms| format!(" since {}", time(ms)));
        writeln!(
            page,
            "<p>You are not a member{}.</p>",
            since.unwrap_or_default()
        )?;
    }
    if let Some(ms) = about["join_refused_ms"].as_u64() {
        let at = time(ms);
        writeln!(page, "<p>Your request to join was turned down: {at}.</p>")?;
    }
    for waiting in list(&about["scheduled"]) {
        let (at, text) = (
            time(waiting["time_ms"].as_u64().unwrap_or(0)),
            escaped(text(&waiting["text"])),
        );
        writeln!(
            page,
            "<article><small>Scheduled for {at}</small><p>{text}</p></article>"
        )?;
    }
    for note in list(&about["notes"]) {
        let text = escaped(text(&note["text"]));
        writeln!(
            page,
            r#"<article><small>Note</small><p dir="auto">{text}</p></article>"#
        )?;
    }
    for (label, field) in [("Sticker", "stickers"), ("Emoji", "emoji")] {
        for picture in list(&about[field]) {
            let link = link(text(&picture["file"]["path"]), text(&picture["name"]));
            writeln!(page, "<p><small>{label}:</small> {link}</p>")?;
        }
    }
    match text(&about["draft"]) {
        "" => Ok(()),
        draft => writeln!(
            page,
            "<article><small>Your draft</small><p>{}</p></article>",
            escaped(draft)
        ),
    }
}

pub(super) fn message(page: &mut dyn Write, message: &Message) -> io::Result<()> {
    let (id, name) = (&message.id, escaped(&message.name));
    write!(
        page,
        "<article><small>#{id} · {} · <bdi>{name}</bdi>",
        time(message.time_ms)
    )?;
    for (label, other) in [
        ("new version of", &message.edits),
        ("in the thread of", &message.thread),
        ("answer to", &message.reply_to),
    ] {
        if !other.is_empty() {
            write!(page, " · {label} #{other}")?;
        }
    }
    write!(
        page,
        r#"</small><p dir="auto">{}</p>"#,
        escaped(&message.text)
    )?;
    if let Some(poll) = &message.poll {
        let options = escaped(&poll.options.join(" / "));
        write!(page, "<p>Poll: {} {options}</p>", escaped(&poll.question))?;
    }
    for file in &message.files {
        write!(page, "<p>{}</p>", link(&file.path, &file.name))?;
    }
    writeln!(page, "</article>")
}

pub(super) fn response(page: &mut dyn Write, seq: u64, response: &Response) -> io::Result<()> {
    let votes = response
        .choices
        .iter()
        .map(|choice| format!("option {}", choice + 1));
    let parts: Vec<String> = response.emoji.iter().cloned().chain(votes).collect();
    writeln!(
        page,
        "<p><small>Your response to #{seq}:</small> {}</p>",
        escaped(&parts.join(", "))
    )
}

pub(super) fn end(page: &mut dyn Write, skipped: &[String]) -> io::Result<()> {
    if !skipped.is_empty() {
        writeln!(page, "<h2>Not included</h2>")?;
    }
    let mut lines = skipped.iter();
    lines.try_for_each(|line| writeln!(page, "<p>{}</p>", escaped(line)))
}
