//! Builds the content of an imported message, and stores its files.

use std::io::{self, Read, Seek, Write};
use std::time::Duration;

use anyhow::{Context, bail};
use bytes::Bytes;
use folkmoot_outgoing::Answer;
use folkmoot_outgoing::reqwest::header::{CONTENT_TYPE, HeaderName, LOCATION};
use folkmoot_outgoing::reqwest::{Method, StatusCode, Url};
use folkmoot_ports::media::NewFile;
use folkmoot_wire::content::files_in_words;
use folkmoot_wire::limits::packs::PATIENCE;
use folkmoot_wire::proto::{self, Attachment, Content};
use folkmoot_wire::{Code, Fault, GroupId, limits, text};
use futures_util::stream::{self, StreamExt};
use prost::Message as _;
use tokio::io::AsyncReadExt;
use tokio::time::{sleep, timeout};

use super::Import;
use super::damage::{self, Verdict};
use crate::format::{File, Message, Poll, key_of};
use crate::services::wait;

/// Begins the line that stands for a file which the import has left out.
const MISSING: &str = "[missing file: ";
const CUT: &str = "\n\n… (cut: the message was too long)";
const REDIRECTS: usize = 5;
/// Maximum number of retries of a download from a server that limits its rate. Each waits at most
/// [`PATIENCE`].
const RETRIES_MAX: u32 = 4;

fn poll_in_words(question: &str, options: &[String]) -> String {
    format!("📊 {question}\n• {}", options.join("\n• "))
}

/// Whether `new` has all files of `old`, and further ones.
pub(super) fn has_more_files(new: &[Attachment], old: &[Attachment]) -> bool {
    let count = |files: &[Attachment], wanted: &Attachment| {
        let is_same = |file: &&Attachment| file.name == wanted.name && file.size == wanted.size;
        files.iter().filter(is_same).count()
    };
    new.len() > old.len() && old.iter().all(|file| count(new, file) >= count(old, file))
}

/// A fingerprint of a message's content, by which a message of an archive is compared with one in
/// the log.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct ContentFingerprint {
    pub(super) text: u32,
    names: u16,
    /// The number of files. `None`: the content is unknown.
    files: Option<u8>,
}

impl ContentFingerprint {
    fn new(written: &str, names: &[&str]) -> Self {
        // Hash the text without the parts that the import adds or cuts off.
        let written = written.split(MISSING).next().unwrap_or_default().trim();
        let names = &names[..names.len().min(limits::ATTACHMENTS_MAX)];
        Self {
            text: key_of(text::cut(written, limits::BODY_MAX / 2)) as u32,
            names: key_of(&names.join("/")) as u16,
            files: Some(names.len() as u8),
        }
    }

    pub(super) fn of(message: &Message) -> Self {
        let names = Vec::from_iter(message.files.iter().map(|file| &*file.name));
        Self::new(&message.text, &names)
    }

    pub(super) fn of_body(body: &Bytes) -> Self {
        let content = Content::decode(body.clone()).unwrap_or_default();
        let names = Vec::from_iter(content.attachments.iter().map(|file| &*file.name));
        match content.text.as_str() {
            "" => Self::default(),
            _ if content.fallback => Self::new("", &names),
            written => Self::new(written, &names),
        }
    }

    /// Whether the content is known and has fewer files than `message`. Files beyond the limit for
    /// one entry do not count.
    pub(super) fn has_fewer_files_than(self, message: &Message) -> bool {
        let wanted = message.files.len().min(limits::ATTACHMENTS_MAX);
        self.files.is_some_and(|files| usize::from(files) < wanted)
    }
}

/// Stores the files of one group.
pub(super) struct Contents<'a> {
    import: &'a Import<'a>,
    group: GroupId,
    /// A cache of the latest files and their stored attachments, because an edit names the files of
    /// its message again.
    recent: Vec<(File, Option<Attachment>)>,
}

impl<'a> Contents<'a> {
    const RECENT: usize = 1_000;

    pub(super) fn new(import: &'a Import<'a>, group: GroupId) -> Self {
        let recent = Vec::new();
        Self {
            import,
            group,
            recent,
        }
    }

    /// Builds the content of a message. Each missing file becomes a line in the text. `stored` has
    /// the message's files from an earlier import, which are reused because their links may have
    /// expired since.
    pub(super) fn content(
        &mut self,
        message: &Message,
        stored: &[Attachment],
    ) -> anyhow::Result<Content> {
        let mut content = Content {
            text: message.text.clone(),
            forwarded: message.forwarded,
            forwarded_from: text::cut(&message.forwarded_from, limits::NAME_MAX).to_owned(),
            ..Content::default()
        };
        if message.app_kind.len() <= limits::CONTENT_KIND_MAX
            && message.app_data.len() <= limits::MESSAGE_DATA_MAX
        {
            (content.kind, content.data) = (message.app_kind.clone(), message.app_data.clone());
        }
        for file in &message.files {
            let namesakes = message.files.iter().filter(|it| it.name == file.name);
            let known = stored.iter().find(|known| known.name == file.name);
            let attachment = match known.filter(|_| namesakes.count() == 1) {
                Some(known) => Some(known.clone()),
                None => self.attachment(file)?,
            };
            match attachment {
                Some(attachment) => content.attachments.push(attachment),
                None => {
                    let separator = if content.text.is_empty() { "" } else { "\n" };
                    let name = text::clean_name(&file.name);
                    content.text += &format!(
                        "{separator}{MISSING}{}]",
                        text::cut(&name, limits::NAME_MAX)
                    );
                }
            }
        }
        let poll = message.poll.as_ref().filter(|_| message.edits.is_empty());
        let fits = |poll: &&Poll| limits::POLL_OPTIONS.contains(&poll.options.len());
        if let Some(poll) = poll.filter(|poll| !fits(poll)) {
            let reason = "votes of a poll with too few or too many options: its text stays";
            self.import.skip(reason, &poll.question);
            if content.text.trim().is_empty() {
                content.text = poll_in_words(&poll.question, &poll.options);
            }
        }
        let poll = poll.filter(fits);
        content.poll = poll.map(|poll| proto::Poll {
            question: text::cut(&poll.question, limits::POLL_QUESTION_MAX).to_owned(),
            options: (poll.options.iter())
                .map(|option| text::cut(option, limits::POLL_OPTION_MAX).to_owned())
                .collect(),
            several: poll.several,
            anonymous: poll.anonymous,
            closes_at_ms: poll.closes_at_ms,
        });
        if content.text.trim().is_empty() {
            content.fallback = true;
            content.text = match &content.poll {
                Some(poll) => poll_in_words(&poll.question, &poll.options),
                None => files_in_words(&content.attachments),
            };
        }
        if let Some(excess) = content.encoded_len().checked_sub(limits::BODY_MAX + 1) {
            let room = content.text.len().saturating_sub(excess + 1 + CUT.len());
            content
                .text
                .truncate(content.text.floor_char_boundary(room));
            content.text.push_str(CUT);
            self.import
                .skip("end of a message of more than 64 KiB", &message.id);
        }
        Ok(content)
    }

    fn leave_out(&self, file: &File, reason: &str) -> Option<Attachment> {
        self.import.skip(reason, &file.name);
        None
    }

    /// Stores a file. Returns `None` if that is impossible, and adds the reason to the report.
    pub(super) fn attachment(&mut self, file: &File) -> anyhow::Result<Option<Attachment>> {
        if let Some((_, attachment)) = self.recent.iter().rev().find(|(known, _)| known == file) {
            return Ok(attachment.clone());
        }
        let mut attachment = self.store(file)?;
        if let Some(attachment) = attachment
            .as_mut()
            .filter(|stored| !stored.r#type.starts_with("image/"))
        {
            (attachment.width, attachment.height) = (file.width, file.height);
            attachment.duration_ms = file.duration_ms;
            attachment.waveform = Bytes::copy_from_slice(&file.waveform);
            attachment.waveform.truncate(limits::WAVEFORM_MAX);
            if !file.cover.is_empty() {
                let cover = File {
                    name: "cover".to_owned(),
                    path: file.cover.clone(),
                    ..File::default()
                };
                let cover = self
                    .store(&cover)?
                    .filter(|cover| cover.width > 0)
                    .unwrap_or_default();
                (attachment.thumbnail, attachment.thumbhash) = (cover.object, cover.thumbhash);
            }
        }
        if self.recent.len() >= Self::RECENT {
            self.recent.drain(..Self::RECENT / 2);
        }
        self.recent.push((file.clone(), attachment.clone()));
        Ok(attachment)
    }

    fn store(&self, file: &File) -> anyhow::Result<Option<Attachment>> {
        let services = self.import.services;
        let Some(media) = &services.media else {
            return Ok(self.leave_out(file, "file, because this node keeps none"));
        };
        let mut copy = services.temporary_file()?;
        let mut fetched = self.fetch_whole(file, &mut copy);
        // Try the file's link, in case a tool has failed to put the file into the archive
        // correctly.
        if fetched.is_err() && !file.path.is_empty() && !file.url.is_empty() {
            let linked = File {
                path: String::new(),
                ..file.clone()
            };
            copy = services.temporary_file()?;
            fetched = self.fetch_whole(&linked, &mut copy).or(fetched);
        }
        let size = match fetched {
            Ok(size) => size,
            Err(error) => return Ok(self.leave_out(file, &format!("{error:#}"))),
        };
        copy.rewind()?;
        let pieces = stream::try_unfold(tokio::fs::File::from_std(copy), |mut copy| async move {
            let mut piece = Vec::with_capacity(limits::MEDIA_PART);
            let read = copy.read_buf(&mut piece).await;
            let count = read.map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
            Ok::<_, Fault>((count > 0).then(|| (Bytes::from(piece), copy)))
        });
        let new = NewFile {
            name: file.name.clone(),
            media_type: file.media_type.clone(),
            size,
            bytes: pieces.boxed(),
        };
        match wait(media.store(self.group, new)) {
            Err(fault) if fault.code == Code::Invalid => {
                Ok(self.leave_out(file, "file that is damaged"))
            }
            // A full disk or bucket stops the import, so that another run can add the file.
            stored => Ok(Some(stored.context("cannot store a file")?)),
        }
    }

    /// Fetches a file, and refuses a damaged one. Returns its size in bytes.
    fn fetch_whole(&self, file: &File, copy: &mut std::fs::File) -> anyhow::Result<u64> {
        self.fetch(file, copy)?;
        let (size, mut start) = (copy.stream_position()?, Vec::new());
        copy.rewind()?;
        Read::take(&mut *copy, damage::START).read_to_end(&mut start)?;
        let doubt = match damage::judge(file, size, &start) {
            Verdict::Good => return Ok(size),
            Verdict::OtherSize => {
                "file with another size than the archive says, as is usual for Slack's pictures"
            }
            Verdict::OtherContent => {
                "file whose content does not fit its type: it may be encrypted or damaged"
            }
            Verdict::Damaged(reason) => bail!(reason),
        };
        self.import.report.lock().doubtful.add(doubt, &file.name);
        Ok(size)
    }

    /// Copies a file out of the pack, or downloads it. The error is the reason in the report.
    fn fetch(&self, file: &File, copy: &mut std::fs::File) -> anyhow::Result<()> {
        let (pack, largest) = (&self.import.pack, self.import.services.largest_file);
        let too_large = "file that is larger than `media_file_mb`";
        match pack.size(&file.path) {
            Some(size) if size > largest => bail!(too_large),
            Some(size) => pack.read(&file.path, |content| {
                io::copy(&mut content.take(size), copy)?;
                Ok(())
            }),
            None if !file.url.is_empty() => {
                let failed = "file that the node cannot download";
                let mut answer = wait(self.request(file)).context(failed)?;
                let mut size = 0;
                while let Some(piece) = wait(async { timeout(PATIENCE, answer.piece()).await })
                    .context(failed)?
                    .context(failed)?
                {
                    size += piece.len() as u64;
                    if size > largest {
                        bail!(too_large);
                    }
                    copy.write_all(&piece)?;
                }
                Ok(())
            }
            None if file.missing.is_empty() => bail!("file that the archive lacks"),
            None => bail!("{}", file.missing),
        }
    }

    /// Requests a file, and follows redirects. `services.caller` checks each URL, also those of
    /// redirects. No error contains a URL, because URLs can contain tokens.
    async fn request(&self, file: &File) -> anyhow::Result<Answer> {
        let caller = &self.import.services.caller;
        let mut url = caller.check(&file.url)?;
        for _ in 0..=REDIRECTS {
            let answer = self.get(&url).await?;
            let header = |name: HeaderName| {
                let value = answer.headers().get(name);
                value.and_then(|value| value.to_str().ok()).unwrap_or("")
            };
            if answer.status().is_redirection() {
                url = url.join(header(LOCATION))?;
                continue;
            }
            if !answer.status().is_success() {
                bail!("the server answers {}", answer.status());
            }
            // Slack answers an expired link with its sign-in page.
            if header(CONTENT_TYPE).starts_with("text/html")
                && !file.media_type.contains("html")
                && !file.name.contains(".htm")
            {
                bail!("its link has expired");
            }
            return Ok(answer);
        }
        bail!("its link redirects too often")
    }

    /// Sends a GET request, and retries while the server asks to try later.
    async fn get(&self, url: &Url) -> anyhow::Result<Answer> {
        let (caller, mut waits) = (&self.import.services.caller, 0);
        loop {
            let sent = caller.send(caller.request(Method::GET, url.clone()));
            let answer = timeout(PATIENCE, sent).await??;
            let backoff = Duration::from_secs(1 << waits);
            let pause = match answer.status() {
                StatusCode::TOO_MANY_REQUESTS => answer.retry_after().or(Some(backoff)),
                StatusCode::SERVICE_UNAVAILABLE => answer.retry_after(),
                _ => None,
            };
            match pause.filter(|pause| waits < RETRIES_MAX && *pause <= PATIENCE) {
                Some(pause) => sleep(pause).await,
                None => return Ok(answer),
            }
            waits += 1;
        }
    }
}
