//! Pages that the members of a group write together.

mod unsent;

use std::time::Duration;

use folkmoot_crdt::note::NoteError;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{DeleteNote, GetNote, GetNotes, NoteState, Notes, WriteNote};
use folkmoot_wire::{Code, Fault, UserId};
use tokio::sync::broadcast::{self, error::RecvError};
use tokio::time::timeout;

use crate::core::note_draft::NoteDraft;
use crate::error::{ClientError, Result};
use crate::group::Group;
use unsent::Claim;
pub(crate) use unsent::send_stored;

/// Interval at which a waiting reader polls for changes, because pushes get lost when a session
/// ends.
const ASK_AGAIN: Duration = Duration::from_secs(15);
/// Number of conflicts after which one call of [`Note::sync`] gives up.
const CONFLICTS: u32 = 10;

/// A note in the list of a group.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct NoteSummary {
    pub id: u64,
    /// The first line.
    pub title: String,
    /// The beginning of the text after the title.
    pub preview: String,
    /// When it last changed, in milliseconds since 1970.
    pub changed_ms: u64,
    /// The last members who have written, the latest first.
    pub writers: Vec<UserId>,
}

/// An earlier text of a note.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct NoteVersion {
    pub text: String,
    /// When an edit deleted part of this text, in milliseconds since 1970.
    pub replaced_ms: u64,
}

/// An open note. Edits need no connection, and stay in memory until you call [`Note::sync`].
#[derive(Debug)]
pub struct Note {
    group: Group,
    id: u64,
    draft: NoteDraft,
    claim: Claim,
    /// The number of the newest change of the note that was read.
    change: u64,
    pushes: broadcast::Receiver<Notes>,
}

impl Group {
    /// The notes of this group, the last changed one first. The announcement is not among them: it
    /// is one of the [`settings`](Group::settings).
    ///
    /// # Errors
    /// When the group does not exist for this user, or no edge answered in time.
    pub async fn notes(&self) -> Result<Vec<NoteSummary>> {
        let group = self.id.to_bytes();
        let request = Request::GetNotes(GetNotes { group });
        let answer: Notes = self.client.request(request).await?;
        let mut notes: Vec<_> = answer.notes.into_iter().filter_map(summary).collect();
        notes.sort_by_key(|note| std::cmp::Reverse(note.changed_ms));
        Ok(notes)
    }

    /// Creates an empty note. It is saved in the group after the first edit and [`Note::sync`].
    #[must_use]
    pub fn new_note(&self) -> Note {
        self.unfetched_note(rand::random())
    }

    /// Opens a note. If the local store has unsent edits of it, this needs no connection: the note
    /// has these edits, and gets those of others with [`Note::sync`].
    ///
    /// # Errors
    /// `target_not_found` if the group has no such note. Otherwise as [`Group::notes`].
    pub async fn note(&self, id: u64) -> Result<Note> {
        let is_this = |_, group, note| (group, note) == (self.id, id);
        if let Some(note) = unsent::restore(&self.client, is_this).await {
            return Ok(note);
        }
        let mut note = self.unfetched_note(id);
        note.read().await?;
        Ok(note)
    }

    /// Deletes a note. Only its creator and admins can do this.
    ///
    /// # Errors
    /// When this user may not, or no edge answered in time.
    pub async fn delete_note(&self, id: u64) -> Result<()> {
        let group = self.id.to_bytes();
        let request = Request::DeleteNote(DeleteNote { group, id });
        self.client.call(request).await.map(drop)
    }

    /// Creates a handle with an empty draft, without fetching the note.
    fn unfetched_note(&self, id: u64) -> Note {
        let seed = rand::random();
        self.note_of(id, NoteDraft::new(seed), Claim::new(&self.client, seed))
    }

    fn note_of(&self, id: u64, draft: NoteDraft, claim: Claim) -> Note {
        Note {
            group: self.clone(),
            id,
            draft,
            claim,
            change: 0,
            pushes: self.client.shared().notes.subscribe(),
        }
    }
}

impl Note {
    #[must_use]
    pub fn id(&self) -> u64 {
        self.id
    }

    /// The text, with the edits that are not sent yet. Its first line is the title.
    #[must_use]
    pub fn text(&self) -> String {
        self.draft.text()
    }

    /// Whether the home of the group has all edits.
    #[must_use]
    pub fn is_saved(&self) -> bool {
        self.draft.is_saved()
    }

    /// Changes the text to this one with the fewest edits, which merge with those of other members.
    ///
    /// # Errors
    /// When the document cannot be changed.
    pub fn set_text(&mut self, text: &str) -> Result<()> {
        let edited = self.draft.edit(|note, actor| note.set_text(actor, text));
        edited.map_err(invalid_edit)
    }

    /// Replaces `deleted` characters at the position `at`, which counts `char`s, with `inserted`.
    ///
    /// # Errors
    /// `invalid` if the position is beyond the text.
    pub fn splice(&mut self, at: usize, deleted: usize, inserted: &str) -> Result<()> {
        let edited = (self.draft).edit(|note, actor| note.splice(actor, (at, deleted), inserted));
        edited.map_err(invalid_edit)
    }

    /// Sends the edits, and merges those of other members into the text.
    ///
    /// A store with an [archive](crate::Archive), such as `SqliteStore`, keeps the edits until the
    /// home has them or refuses them. If the note is dropped or the application ends before that,
    /// the client sends them as soon as it can.
    ///
    /// # Errors
    /// When the home of the group is unreachable, this user may not write, the text has more than
    /// 16 KiB, or the note was deleted. The edits stay: call this again later.
    pub async fn sync(&mut self) -> Result<()> {
        let synced = self.exchange().await;
        if synced.as_ref().is_err_and(|error| self.is_refusal(error)) {
            // The application is told of the refusal, so the client must not send the stored edits
            // later by itself.
            self.delete_stored().await;
        }
        synced
    }

    /// Whether the home has refused the edits for good, so that a retry does not help.
    fn is_refusal(&self, error: &ClientError) -> bool {
        let is_transient = error.is_temporary() || error.is_about_the_token();
        let is_final = error.code().is_some_and(|code| code != Code::Conflict);
        is_final && !is_transient && !self.group.client.has_ended()
    }

    /// Sends the unsaved edits and reads those of others, until the home has all local edits.
    async fn exchange(&mut self) -> Result<()> {
        let mut conflicts = 0;
        loop {
            let write = self.draft.next_write().map_err(ClientError::protocol)?;
            // Store the draft before sending the write, so that a restarted client repeats exactly
            // this write.
            self.store().await;
            let Some(write) = write else {
                self.read().await?;
                match self.draft.is_saved() {
                    true => break,
                    false => continue,
                }
            };
            let request = Request::WriteNote(WriteNote {
                group: self.group.id.to_bytes(),
                id: self.id,
                ..write
            });
            match self.group.client.call(request).await {
                Ok(_) => self.draft.accepted().map_err(ClientError::protocol)?,
                Err(error) => {
                    let Some(code) = error.code().filter(|_| !error.is_temporary()) else {
                        return Err(error);
                    };
                    self.draft.refused(code);
                    conflicts += 1;
                    if code != Code::Conflict || conflicts == CONFLICTS {
                        return Err(error);
                    }
                }
            }
        }
        self.delete_stored().await;
        Ok(())
    }

    /// Syncs, and waits until the text differs from the current one. Changes arrive at once while the
    /// group is [active](Group::activate), otherwise within 15 seconds.
    ///
    /// # Errors
    /// As [`Note::sync`].
    pub async fn changed(&mut self) -> Result<()> {
        let before = self.text();
        loop {
            self.sync().await?;
            if self.text() != before {
                return Ok(());
            }
            let _ = timeout(ASK_AGAIN, self.next_push()).await;
        }
    }

    /// The earlier texts that this user may see, the newest first. [`Note::set_text`] restores one.
    ///
    /// # Errors
    /// As [`Group::note`].
    pub async fn versions(&self) -> Result<Vec<NoteVersion>> {
        let versions = self.fetch(true).await?.versions.into_iter();
        let versions = versions.map(|version| NoteVersion {
            text: version.text,
            replaced_ms: version.replaced_ms,
        });
        Ok(versions.collect())
    }

    /// Waits for a push about a newer change of this note, or until pushes may have been missed.
    async fn next_push(&mut self) {
        let (group, id, known) = (self.group.id.to_bytes(), self.id, self.change);
        let is_newer = |note: &NoteState| {
            note.id == id && (note.value.as_ref()).is_some_and(|value| value.change > known)
        };
        loop {
            match self.pushes.recv().await {
                Ok(push) if push.group != group || !push.notes.iter().any(is_newer) => {}
                Ok(_) | Err(RecvError::Lagged(_) | RecvError::Closed) => return,
            }
        }
    }

    /// Fetches the changes that the draft lacks, and with `versions` also the earlier texts.
    async fn fetch(&self, versions: bool) -> Result<NoteState> {
        let request = Request::GetNote(GetNote {
            group: self.group.id.to_bytes(),
            id: self.id,
            versions,
            ..self.draft.next_read()
        });
        let mut answer: Notes = self.group.client.request(request).await?;
        Ok(answer.notes.pop().unwrap_or_default())
    }

    async fn read(&mut self) -> Result<()> {
        let state = self.fetch(false).await?;
        let Some(value) = state.value.as_ref().filter(|value| !value.deleted) else {
            return Err(Fault::new(Code::TargetNotFound, "the note was deleted").into());
        };
        self.change = value.change;
        self.draft
            .read(&state, value)
            .map_err(ClientError::protocol)
    }
}

fn summary(state: NoteState) -> Option<NoteSummary> {
    let value = state.value.filter(|value| !value.deleted)?;
    let writers = value.writers.iter();
    let writers = writers.filter_map(|writer| UserId::from_slice(&writer.user).ok());
    Some(NoteSummary {
        id: state.id,
        writers: writers.collect(),
        title: value.title,
        preview: value.preview,
        changed_ms: value.changed_ms,
    })
}

fn invalid_edit(error: NoteError) -> ClientError {
    Fault::new(Code::Invalid, error.to_string()).into()
}
