//! The files of Slack's messages: uploads, and the posts and canvases that people write in Slack.

use std::collections::BTreeSet;

use folkmoot_wire::limits::NAME_MAX;
use folkmoot_wire::limits::packs::PACK_RECORDS;
use serde_json::Value;

use crate::archive::Archive;
use crate::format::File;
use crate::json::{first_text, list, text};

/// The ids of the files that have appeared in a conversation's messages so far.
#[derive(Default)]
pub(super) struct SeenFiles(BTreeSet<String>);

impl SeenFiles {
    /// Remembers the files of a message. A file comment repeats its file, so the file is removed
    /// from the comment if it was already shown.
    pub(super) fn note(&mut self, item: &mut Value) {
        if item["subtype"] == "file_comment" && self.0.contains(text(&item["file"]["id"])) {
            item["file"] = Value::Null;
        }
        for file in list(&item["files"]).iter().chain([&item["file"]]) {
            let id = text(&file["id"]);
            if (1..=NAME_MAX).contains(&id.len()) && self.0.len() < PACK_RECORDS {
                self.0.insert(id.to_owned());
            }
        }
    }
}

fn is_post(file: &Value) -> bool {
    matches!(text(&file["mode"]), "post" | "space" | "docs")
}

fn is_canvas(file: &Value) -> bool {
    matches!(text(&file["mode"]), "quip" | "canvas")
}

/// The beginning of a post or a canvas as a quote in Markdown; empty for other files.
pub(super) fn preview(file: &Value) -> String {
    if !is_post(file) && !is_canvas(file) {
        return String::new();
    }
    let mut words = text(&file["preview"]).to_owned();
    // Newer posts have HTML here.
    if words.starts_with('<') {
        let lines = words.replace("</p>", "\n").replace("<br>", "\n");
        let parts = lines.split('<').filter_map(|part| part.split_once('>'));
        words = parts.map(|(_, after)| after).collect();
        for (entity, sign) in [("&lt;", "<"), ("&gt;", ">"), ("&amp;", "&")] {
            words = words.replace(entity, sign);
        }
    }
    let words = folkmoot_api::escape_markdown(words.trim());
    words.lines().flat_map(|line| ["\n> ", line]).collect()
}

/// A file that another service keeps, such as Google Drive, as a link in Markdown. Tools that add
/// files can replace its address with a path.
pub(super) fn external_link(file: &Value) -> Option<String> {
    let addresses = ["external_url", "url_private"].map(|field| text(&file[field]).trim());
    let address = addresses.into_iter().find(|address| {
        let is_of_web = address.starts_with("https://") || address.starts_with("http://");
        is_of_web && !address.contains(char::is_control)
    })?;
    let title = first_text(&[&file["title"], &file["name"]]).replace(char::is_control, " ");
    let enclosed = folkmoot_api::enclosed_address(address);
    if title.is_empty() || title == address {
        return Some(enclosed);
    }
    let label = folkmoot_api::escape_markdown(&title).replace('\\', "&#92;");
    let label = label.replace('[', "&#91;").replace(']', "&#93;");
    Some(match address.contains(['(', ')', '<', '>', ' ']) {
        true => format!("[{label}]({enclosed})"),
        false => format!("[{label}]({address})"),
    })
}

/// Returns a placeholder for an external file that has no link.
pub(super) fn missing_external(file: &Value) -> File {
    File {
        name: first_text(&[&file["title"], &file["name"], &file["id"]]).to_owned(),
        missing: "external file without a link".to_owned(),
        ..File::default()
    }
}

/// Describes an uploaded file, and looks for it in the archive. Slack's own export has only links
/// to files. Tools that add the files put them in one of two places.
pub(super) fn attachment(archive: &Archive, folder: &str, file: &Value) -> File {
    let id = text(&file["id"]);
    let places = [
        format!("__uploads/{id}/"),
        format!("{folder}attachments/{id}-"),
    ];
    let mut paths = places.iter().flat_map(|place| archive.paths(place));
    let mut found = File {
        name: first_text(&[&file["name"], &file["title"], &file["id"]]).to_owned(),
        media_type: text(&file["mimetype"]).to_owned(),
        path: paths.next().unwrap_or_default(),
        url: first_text(&[&file["url_private_download"], &file["url_private"]]).to_owned(),
        // Slack generates snippets, canvases, posts and e-mails on download, so their size differs.
        size: match text(&file["mode"]) {
            "" | "hosted" => file["size"].as_u64().unwrap_or(0),
            _ => 0,
        },
        ..File::default()
    };
    let ending = match found.media_type.as_str() {
        _ if is_canvas(file) => ".html",
        "text/plain" if is_post(file) => ".txt",
        _ if is_post(file) => ".json",
        _ => "",
    };
    if !found.name.ends_with(ending) {
        found.name += ending;
    }
    if is_canvas(file) {
        found.url.clear();
        "canvas: its link gives a web page, which the node cannot tell from Slack's sign-in page"
            .clone_into(&mut found.missing);
    }
    found
}
