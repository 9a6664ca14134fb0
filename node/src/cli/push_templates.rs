//! `push-templates`.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use clap::Subcommand;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::push_templates::{NewPushTemplates, PushLanguages, PushTemplates};
use folkmoot_wire::limits::push_templates::SETTING_BYTES;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

use super::output::{json_lines, out};
use super::table::{self, Column};

const ROUTE: &str = "/v1/push-templates";
const TEMPLATES: &[Column<[String; 3]>] = &[
    ("text", |row| row[0].clone()),
    ("origin", |row| row[1].clone()),
    ("template", |row| row[2].clone()),
];

/// The texts of push notifications, in any language
#[derive(Subcommand)]
pub(super) enum Action {
    /// List the languages for which templates are set
    Ls,
    /// Show the templates that the devices of a language get
    #[group(skip)]
    Show {
        /// A language tag, such as de or pt-BR
        #[arg(value_name = None, value_parser = language_tag)]
        language: String,
    },
    /// Replace the templates of a language
    #[group(skip)]
    Set {
        /// A language tag, such as de or pt-BR
        #[arg(value_name = None, value_parser = language_tag)]
        language: String,
        /// A JSON file with a template for each text, such as {"new_message": "Neue Nachricht"}
        #[arg(value_name = None)]
        file: PathBuf,
    },
    /// Remove the templates of a language
    #[group(skip)]
    Rm {
        /// A language tag, such as de or pt-BR
        #[arg(value_name = None, value_parser = language_tag)]
        language: String,
    },
}

/// The node checks a tag, but one such as `..` would not reach it: it changes the request's path.
fn language_tag(text: &str) -> Result<String, &'static str> {
    match text.starts_with(|first: char| first.is_ascii_alphabetic()) {
        true => Ok(text.to_owned()),
        false => Err("must be a language tag, such as `de`, `pt-BR` or `zh-Hant`"),
    }
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    let route = |tag: &str| format!("{ROUTE}/{}", utf8_percent_encode(tag, NON_ALPHANUMERIC));
    let reply = match action {
        Action::Ls => return list(api).await,
        Action::Show { language } => api.read::<PushTemplates>(&route(&language), &[]).await?,
        Action::Set { language, file } => {
            let new = read(&file).with_context(|| format!("cannot read {}", file.display()))?;
            api.submit(&route(&language), &new).await?
        }
        Action::Rm { language } => {
            let path = format!("{}/remove", route(&language));
            api.submit(&path, &()).await?
        }
    };
    if api.json {
        return json_lines(&reply.json);
    }
    let shown = reply.body;
    let mut rows = Vec::new();
    for (origin, templates) in [
        (shown.language.as_str(), &shown.templates),
        ("inherited", &shown.inherited),
    ] {
        let all = templates.iter();
        rows.extend(all.map(|(name, json)| [name.clone(), origin.to_owned(), json.to_string()]));
    }
    table::print(TEMPLATES, &rows)
}

async fn list(api: &AdminClient) -> anyhow::Result<()> {
    let reply = api.read::<PushLanguages>(ROUTE, &[]).await?;
    match reply.body.languages.as_slice() {
        _ if api.json => json_lines(&reply.json),
        [] => out!("No templates are set. English and Chinese are built in."),
        languages => out!("{}", table::text(languages)),
    }
}

fn read(path: &Path) -> anyhow::Result<NewPushTemplates> {
    let mut bytes = Vec::new();
    File::open(path)?
        .take(SETTING_BYTES as u64 + 1)
        .read_to_end(&mut bytes)?;
    ensure!(
        bytes.len() <= SETTING_BYTES,
        "it has more than {SETTING_BYTES} bytes"
    );
    // Editors on Windows begin a file with a byte order mark.
    let json = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes);
    let templates = serde_json::from_slice(json).context("it must be a JSON object in UTF-8")?;
    Ok(NewPushTemplates { templates })
}
