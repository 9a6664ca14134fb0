//! Notes, which members write together.

use std::sync::atomic::{AtomicU64, Ordering};

use folkmoot_client::{Code, Fault, Group, Note, NoteSummary, NoteVersion, UserId};
use futures_util::stream::try_unfold;
use tokio::sync::{Mutex, MutexGuard};

use crate::datum::{Kept, Time};
use crate::failure::{Failure, Result};
use crate::feed::{RETRY, Stream, persist};
use crate::lines::lines;
use crate::records::records;
use crate::shared::Shared;

lines! { shared;
    on group: Group, needs Turn {
        /// The notes of this group, the last changed one first.
        notes() -> Vec<NoteSummary> = group.notes().await?;
        /// An empty note. The group has it after the first edit and `sync`.
        new_note() -> Kept<Editor> = Editor::of(group.new_note());
        /// Opens a note.
        note(id: u64) -> Kept<Editor> = Editor::of(group.note(id).await?);
        /// The text of a note in the cluster, and then each later one. An editor calls `sync` then.
        watch_note(id: u64) -> Stream<String> = texts(&shared, group, id).await?;
        /// Deletes a note. Its creator and admins can do this.
        delete_note(id: u64) = group.delete_note(id).await?;
    }

    on editor: Kept<Editor>, needs Client {
        /// The text, with the edits that are not sent yet. Its first line is the title.
        text() -> String = editor.note.lock().await.text();
        /// Changes the text to this one with the fewest edits. They stay in memory until `sync`. An
        /// edit during a `sync` that changes the text fails with `conflict`.
        set_text(text: String) = editor.for_edit().await?.set_text(&text)?;
        /// Replaces `deleted` characters at a position. Both count Unicode code points.
        splice(#[swift = "at"] at: u32, deleted: u32, inserted: String) =
            editor.for_edit().await?.splice(at as usize, deleted as usize, &inserted)?;
    }

    on editor: Kept<Editor>, needs Turn {
        /// Sends the edits, merges those of others, and returns the text: make further edits on that
        /// one. After an error the edits stay, so call it again.
        sync() -> String = {
            let mut note = editor.note.lock().await;
            let before = note.text();
            let synced = note.sync().await;
            if note.text() != before {
                editor.merges.fetch_add(1, Ordering::Relaxed);
            }
            synced.map(|()| note.text())?
        };
        /// The earlier texts, the newest first.
        versions() -> Vec<NoteVersion> = {
            let note = editor.note.lock().await;
            note.versions().await?
        };
    }
}

struct Editor {
    id: u64,
    note: Mutex<Note>,
    /// How often `sync` has changed the text.
    merges: AtomicU64,
}

impl Editor {
    fn of(note: Note) -> Kept<Self> {
        Kept::new(Self {
            id: note.id(),
            note: note.into(),
            merges: AtomicU64::new(0),
        })
    }

    /// An edit of the text from before a merge would undo what others have written.
    async fn for_edit(&self) -> Result<MutexGuard<'_, Note>> {
        let merges = self.merges.load(Ordering::Relaxed);
        let note = self.note.lock().await;
        if self.merges.load(Ordering::Relaxed) != merges {
            let detail = "`sync` has changed the text meanwhile: make the edit again on that one";
            return Err(Fault::new(Code::Conflict, detail).into());
        }
        Ok(note)
    }
}

records! {
    /// An open note. Edits of others enter it only with `sync`.
    Note(it: Editor) { id: u64 }
    NoteSummary(it: NoteSummary) {
        id: u64,
        title: String,
        preview: String,
        changed_at: Time = Time(it.changed_ms),
        writers: Vec<UserId>,
    }
    NoteVersion(it: NoteVersion) { text: String, replaced_at: Time = Time(it.replaced_ms) }
}

/// Reads a copy of its own. If changes entered an editor unseen, its next `set_text` would undo them.
async fn texts(shared: &Shared, group: Group, id: u64) -> Result<Stream<String>> {
    let open = shared.feeds.open_group(&group).await?;
    let first = (open, persist(|| group.note(id)).await?, false);
    let texts = try_unfold(first, |(open, mut note, waits)| async move {
        if waits && let Err(failure) = note.changed().await.map_err(Failure::from) {
            if !failure.is_temporary {
                return Err(failure);
            }
            tokio::time::sleep(RETRY).await;
        }
        Ok(Some((note.text(), (open, note, true))))
    });
    Ok(Stream::of_states(texts))
}
