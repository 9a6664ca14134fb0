//! What the scripted edge does for live rooms and streamed messages.

use std::collections::VecDeque;

use folkmoot_client::proto::client_frame::Request;
use folkmoot_client::proto::server_frame::Body;
use folkmoot_client::proto::{
    self, Appended, Content, EntryHeader, FoundGroup, Kind, Messages, SealedEntry, Send,
    StreamPiece,
};
use folkmoot_client::{Code, Fault, Streaming, UserId};
use prost::Message;

use super::{Edge, group, peer};

#[derive(Default)]
pub struct Live {
    /// All requests, in the order of arrival.
    pub requests: Vec<Request>,
    /// The user of the next Welcome, who is a visitor.
    pub visitor: Option<UserId>,
    /// Whether the user is no member.
    pub is_outsider: bool,
    /// The sender of the next entries, instead of the usual one.
    pub sender: Option<UserId>,
    /// The text and the state of the one streamed message.
    pub text: String,
    pub streaming: Streaming,
    /// The errors that answer the next pieces.
    pub refusals: VecDeque<Fault>,
}

impl Edge {
    /// Commits a streamed message, or with a `target` an edit of one.
    pub fn write(&self, target: u64, streaming: Streaming, text: &str) {
        let content = Content {
            text: text.into(),
            ..Content::default()
        };
        let kind = if target == 0 {
            Kind::Message
        } else {
            Kind::Edit
        };
        self.commit(&Send {
            kind: kind.into(),
            target,
            streaming: streaming.into(),
            body: content.encode_to_vec().into(),
            ..Send::default()
        });
    }

    pub fn headers(&self) -> Vec<EntryHeader> {
        self.state().log.iter().map(header).collect()
    }

    /// `None`: the request gets no answer.
    pub(super) fn live_answer(&self, request: Request) -> Option<Body> {
        let mut guard = self.state();
        let state = &mut *guard;
        let live = &mut state.live;
        Some(match request {
            Request::SendSignal(_) => Body::Ok(proto::Ok {}),
            Request::FindGroup(find) if find.key == "known" => Body::FoundGroup(FoundGroup {
                group: group().to_bytes(),
            }),
            Request::FindGroup(_) => Body::Error(Fault::from(Code::NotFound).into()),
            Request::AppendPiece(piece) => {
                if let Some(fault) = live.refusals.pop_front() {
                    return Some(Body::Error(fault.into()));
                }
                if !piece.text.is_empty() && piece.offset as usize <= live.text.len() {
                    live.text.truncate(piece.offset as usize);
                    live.text.push_str(&piece.text);
                }
                Body::Appended(Appended {
                    length: live.text.len() as u32,
                    streaming: live.streaming.into(),
                })
            }
            Request::GetStreamText(get) => Body::StreamText(StreamPiece {
                seq: get.seq,
                revision: 1,
                offset: 0,
                text: live.text.clone(),
                sender: peer().to_bytes(),
            }),
            Request::GetMessages(get) => {
                let seq = get.seqs[0];
                let edit = state.log.iter().rfind(|entry| header(entry).target == seq);
                Body::Messages(Messages {
                    entries: vec![state.log[seq as usize - 1].clone()],
                    changes: edit.into_iter().cloned().collect(),
                    ..Messages::default()
                })
            }
            _ => return None,
        })
    }
}

fn header(entry: &SealedEntry) -> EntryHeader {
    entry.decode_header().expect("a header")
}
