//! Receives the pieces of the messages that are being written, and asks for those that are missing.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::proto::{Signals, StreamPiece};
use tokio::sync::broadcast::error::RecvError;
use tokio::task::JoinSet;

use crate::core::messages::{Change, Messages};
use crate::core::stream_texts::StreamTexts;
use crate::group::Group;
use crate::rooms::Pushes;

/// The delay after a request that returned no text. It limits the load, because all viewers lack
/// the text at the same time.
const RETRY: Duration = Duration::from_secs(1);

pub(super) enum PieceNews {
    Pushed(Arc<Signals>),
    /// The text so far of the message with this seq.
    Answered(u64, Option<StreamPiece>),
}

/// Keeps the texts of a view's streamed messages up to date while they are being written.
#[derive(Debug)]
pub(super) struct StreamedTexts {
    group: Group,
    texts: StreamTexts,
    /// The subscription to the group's signals, which carry the pieces. `None` if the client gets
    /// no signals.
    pushes: Option<Pushes>,
    answers: JoinSet<(u64, Option<StreamPiece>)>,
}

impl StreamedTexts {
    pub(super) fn new(group: &Group) -> Self {
        Self {
            pushes: group.client.rooms().pushes(group.id),
            group: group.clone(),
            texts: StreamTexts::default(),
            answers: JoinSet::new(),
        }
    }

    /// Waits for pushed pieces, or for the response to a request for missing text. If you drop the
    /// future, nothing is lost.
    pub(super) async fn next(&mut self) -> PieceNews {
        let Some(pushes) = &mut self.pushes else {
            return std::future::pending().await;
        };
        loop {
            tokio::select! {
                biased;
                Some(Ok((seq, text))) = self.answers.join_next() => return PieceNews::Answered(seq, text),
                push = pushes.recv() => match push {
                    Ok(push) if !push.pieces.is_empty() => return PieceNews::Pushed(push),
                    // Lost pushes need no handling here: the next piece reveals the gap.
                    Ok(_) | Err(RecvError::Lagged(_)) => {}
                    Err(RecvError::Closed) => return std::future::pending().await,
                },
            }
        }
    }

    /// Applies pieces to the messages, and requests text that is missing. Returns the changes that
    /// users can see.
    pub(super) fn take(&mut self, news: &PieceNews, messages: &mut Messages) -> Vec<Change> {
        let pieces = match news {
            PieceNews::Pushed(push) => push.pieces.as_slice(),
            PieceNews::Answered(seq, text) => {
                self.texts.answered(*seq);
                text.as_slice()
            }
        };
        let mut changes = Vec::new();
        for piece in pieces {
            if self.texts.take(piece, messages) {
                changes.push(Change::Streamed(piece.seq));
            }
        }
        self.ask();
        changes
    }

    /// Tracks which messages are being written. Call this after each entry, with the changes that
    /// the entry caused.
    pub(super) fn follow(&mut self, changes: &[Change], messages: &mut Messages) {
        if self.pushes.is_some() {
            self.texts.follow(changes, messages);
            self.ask();
        }
    }

    /// Requests the text so far of messages that are being written. Call this after the view has
    /// loaded older messages.
    pub(super) fn catch_up(&mut self, messages: &Messages) {
        if self.pushes.is_some() {
            self.texts.note_late(messages.all());
            self.ask();
        }
    }

    /// Starts a request for each streamed message whose text so far is missing.
    fn ask(&mut self) {
        for seq in self.texts.begin_requests() {
            let group = self.group.clone();
            self.answers.spawn(async move {
                let text = group.stream_text(seq).await;
                if text.is_none() {
                    tokio::time::sleep(RETRY).await;
                }
                (seq, text)
            });
        }
    }
}
