//! `import` and `group import`: turn an archive into a pack, and give it to a node.

use std::fs::{File, Permissions};
use std::io::{BufWriter, Seek, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, bail};
use clap::{Args, Subcommand};
use folkmoot_ops::api::people::PasswordLink;
use folkmoot_ops::{AdminClient, Reply};
use folkmoot_packs::convert::{self, Draft, Guests, Limits, Origin};
use folkmoot_packs::{ImportStatus, PersonReport, Report};
use serde_json::json;
use tokio::task::block_in_place;
use tokio::time::sleep;

use super::output::{json_lines, note, out, printable};
use super::table::{self, Column};

const PEOPLE: &[Column<PersonReport>] = &[
    ("in the archive", |row| table::text(&row.source)),
    ("name", |row| table::text(&row.name)),
    ("e-mail", |row| table::text(&row.email)),
    ("signs in as", |row| table::text(&row.signs_in_as)),
    ("new", |row| table::text(&row.is_new)),
    ("guest", |row| table::text(&row.is_guest)),
];
const GUESTS: [(&str, Guests); 3] = [
    ("keep", Guests::Keep),
    ("disable", Guests::Disable),
    ("promote", Guests::Promote),
];
const ABOUT_GUESTS: &str = "`keep` leaves guests in their channels, and makes all public channels \
    closed groups; `disable` treats guests as deleted people; `promote` lets guests join all \
    public channels";
/// Interval between checks of whether another import has ended.
const POLL: Duration = Duration::from_secs(1);
/// Interval between progress reports.
const PROGRESS_EVERY: Duration = Duration::from_secs(10);

#[derive(Args)]
#[group(skip)]
pub(super) struct Flags {
    /// The archive, or its unpacked folder
    file: PathBuf,
    /// File that maps people in the archive to users, with lines such as
    /// ada@example.org,account:ada
    #[arg(long, value_name = "FILE")]
    map: Option<PathBuf>,
    /// Write this CSV file, with a link to set a password for each imported account that has none
    #[arg(long, value_name = "FILE")]
    links: Option<PathBuf>,
    /// Name for the archive's source. Imports from different sources stay separate even if they use
    /// the same ids
    #[arg(long, value_name = "NAME")]
    source: Option<String>,
    #[arg(long, value_name = None, value_parser = GUESTS.map(|(name, _)| name), help = ABOUT_GUESTS)]
    guests: Option<String>,
    /// Revoke or keep rights that an earlier import granted but that this archive lacks
    #[arg(long, id = "lost-rights", value_name = None, value_parser = ["revoke", "keep"])]
    lost_rights: Option<String>,
    /// Succeed even if the import skips some folders with messages
    #[arg(long)]
    allow_unread: bool,
    /// In direct chats, restore messages that were deleted by a retention period
    #[arg(long)]
    bring_back: bool,
    /// Check the archive, show which users its people would become, and change nothing
    #[arg(long)]
    dry_run: bool,
}

/// Import people, groups and messages from another chat system. A second run adds only what is new
#[derive(Subcommand)]
pub(super) enum Action {
    /// Import the export of a Slack workspace
    Slack(Flags),
    /// Import the bulk export of Mattermost
    Mattermost(Flags),
    /// Import rooms that Element has exported as JSON
    Matrix(Flags),
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Slack(flags) => import(api, Origin::Slack, flags).await,
        Action::Mattermost(flags) => import(api, Origin::Mattermost, flags).await,
        Action::Matrix(flags) => import(api, Origin::Matrix, flags).await,
    }
}

async fn status(api: &AdminClient) -> anyhow::Result<ImportStatus> {
    Ok(api.read("/v1/imports", &[]).await?.body)
}

pub(super) async fn import(api: &AdminClient, origin: Origin, flags: Flags) -> anyhow::Result<()> {
    let node = status(api).await?;
    let mut draft = block_in_place(|| read(origin, &flags, &node))?;
    let totals = draft.totals();
    note!(
        "the archive has {} people, {} groups and {} messages",
        totals.people,
        totals.groups,
        totals.messages
    );
    if totals.expired > 0 {
        note!(
            "retention would delete {} of these messages at once, so the import leaves them out: see `folkmoot retention`",
            totals.expired
        );
    }
    if totals.closed > 0 {
        note!(
            "{} public channels were not open to everybody, and become closed groups",
            totals.closed
        );
    }
    for place in &draft.unread {
        note!("not read: {}", printable(place));
    }
    // Send only the people first, so that problems with them show before the long upload.
    let mut report = send(
        api,
        "/v1/imports/people",
        spool(|file| draft.write_people(file))?,
    )
    .await?;
    let is_real = !flags.dry_run;
    if is_real {
        check_decisions(&draft, &report, &flags)?;
        let pack = spool(|file| draft.write(file))?;
        report = tokio::select! {
            report = send(api, "/v1/imports", pack) => report?,
            never = show_progress(api, totals.groups) => match never {},
        };
    }
    draft.add_to(&mut report);
    let links = flags.links.as_ref().filter(|_| is_real);
    if api.json {
        let mut answer = json!(report);
        answer["archive"] = json!(totals);
        answer["unread"] = json!(draft.unread);
        json_lines(&answer)?;
    } else {
        print(&report, is_real, links.is_some())?;
    }
    if let Some(path) = links {
        let written = write_links(api, &report, path).await;
        written.with_context(|| format!("--links {}", path.display()))?;
    }
    // A dry run checks the decisions only now, after it has shown who the guests are.
    check_decisions(&draft, &report, &flags)?;
    if !report.held_back.is_empty() {
        bail!(
            "these groups got no messages, because their owners may no longer read them: {}. Give each \
             another owner and run the command again, or use `--lost-rights keep`",
            printable(&report.held_back.join(", "))
        );
    }
    if !draft.unread.is_empty() && !flags.allow_unread {
        bail!(
            "the import lacks the messages in the {} places that are named as \"not read\". Import each \
             export by itself, and give each folder the name or the id of its channel. To do without \
             these messages, add --allow-unread",
            draft.unread.len()
        );
    }
    Ok(())
}

fn check_decisions(draft: &Draft, report: &Report, flags: &Flags) -> anyhow::Result<()> {
    let guests = draft.totals().guests;
    if guests > 0 && flags.guests.is_none() {
        bail!(
            "nothing has changed: the archive has {guests} guests, whom --dry-run marks, and here every \
             user can join every open group. Decide with --guests: {ABOUT_GUESTS}"
        );
    }
    match draft.revoke {
        Some(_) => Ok(()),
        None => report.require_no_lost_rights(),
    }
}

fn read(origin: Origin, flags: &Flags, node: &ImportStatus) -> anyhow::Result<Draft> {
    let limits = Limits {
        largest_file: node.largest_file,
        kept_since_ms: node.kept_since_ms,
    };
    let mut draft = convert::read(origin, &flags.file, limits)?;
    draft.revoke = flags.lost_rights.as_deref().map(|word| word == "revoke");
    draft.bring_back = flags.bring_back;
    let decision = flags.guests.as_deref();
    if let Some((_, guests)) = GUESTS.iter().find(|(name, _)| Some(*name) == decision) {
        draft.decide(*guests);
    }
    if let Some(name) = &flags.source {
        draft.source += &format!("/{name}");
    }
    if let Some(map) = &flags.map {
        for name in draft.map(map)? {
            note!("--map: the archive has no {name}");
        }
    }
    Ok(draft)
}

fn spool(write: impl FnOnce(&mut dyn Write) -> anyhow::Result<()>) -> anyhow::Result<File> {
    let mut file = tempfile::tempfile().context("cannot create a temporary file: set TMPDIR")?;
    block_in_place(|| write(&mut BufWriter::new(&file)))?;
    file.rewind()?;
    Ok(file)
}

async fn send(api: &AdminClient, path: &str, pack: File) -> anyhow::Result<Report> {
    // Wait for a running import: a node finishes one even if its command was interrupted.
    if status(api).await?.is_running {
        note!("the node still runs another import: waiting for its end");
        while status(api).await?.is_running {
            sleep(POLL).await;
        }
    }
    Ok(Reply::of(path, api.upload(path, pack).await?)?.body)
}

async fn show_progress(api: &AdminClient, groups: usize) -> std::convert::Infallible {
    loop {
        sleep(PROGRESS_EVERY).await;
        if let Ok(now) = status(api).await {
            note!(
                "{} of {groups} groups, {} messages",
                now.groups,
                now.messages
            );
        }
    }
}

fn print(report: &Report, is_real: bool, has_links: bool) -> anyhow::Result<()> {
    if !is_real {
        table::print(PEOPLE, &report.people)?;
    }
    for group in &report.groups {
        let (source, name) = (printable(&group.source), printable(&group.name));
        let name = if name.is_empty() {
            "a direct chat"
        } else {
            &name
        };
        let (id, added, existing) = (&group.id, group.added, group.existing);
        out!("group {source} is now {id} ({name}): {added} new messages, {existing} were there")?;
    }
    for line in &report.lost_rights {
        out!("to revoke in {}", printable(line))?;
    }
    for line in report.notes.iter().chain(&report.doubtful.lines()) {
        out!("check {}", printable(line))?;
    }
    for line in report.skipped.lines() {
        out!("left out: {}", printable(&line))?;
    }
    let waiting = report.without_password().len();
    if is_real && waiting > 0 && !has_links {
        out!(
            "{waiting} people need a password link: run the command again with --links FILE, or use the console"
        )?;
    }
    Ok(())
}

async fn write_links(api: &AdminClient, report: &Report, path: &Path) -> anyhow::Result<()> {
    let mut options = File::options();
    let mut file = options
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(path)?;
    // `mode` applies only to a new file, so also restrict one that already existed.
    if file.metadata()?.is_file() {
        let _ = file.set_permissions(Permissions::from_mode(0o600));
    }
    // Excel reads UTF-8 only after a byte order mark.
    file.write_all("\u{feff}".as_bytes())?;
    // Some spreadsheets also end a cell at a semicolon, unless it is in quotes.
    let mut rows = csv::WriterBuilder::new()
        .quote_style(csv::QuoteStyle::Always)
        .from_writer(file);
    rows.write_record(["name", "email", "account", "link"])?;
    for person in report.without_password() {
        let user = person.user.as_deref().unwrap_or_default();
        let path = format!("/v1/people/{user}/password-link");
        let made: PasswordLink = api.submit(&path, &()).await?.body;
        let account = person.signs_in_as.trim_start_matches("account:");
        let cells = [person.name.as_str(), &person.email, account, &made.link];
        rows.write_record(cells.map(text_cell))?;
        // Flush each row, so that an interrupted command does not lose the links that it has
        // created.
        rows.flush()?;
    }
    rows.flush()?;
    Ok(())
}

/// Escapes a CSV cell. A spreadsheet would run a cell that begins like a formula, unless an
/// apostrophe marks it as text.
fn text_cell(text: &str) -> String {
    let text = printable(text);
    match text.trim_start().starts_with(['=', '+', '-', '@']) {
        true => format!("'{text}"),
        false => text,
    }
}

#[cfg(test)]
mod tests;
