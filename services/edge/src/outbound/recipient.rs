//! A session, as seen by the modules that send to it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use bytes::Bytes;
use folkmoot_actions::access::{Credential, SessionClaim, judge};
use folkmoot_actions::kinds;
use folkmoot_wire::proto::{Head, PersonValue, SessionsValue};
use folkmoot_wire::{Code, Fault, GroupId, UserId, without};
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::{Outbound, Pushed};

/// The number of a session, in the order of arrival.
pub(crate) type SessionId = u64;

/// A session that receives entries, rows, bumps and presence.
pub(crate) struct Recipient {
    pub(crate) id: SessionId,
    pub(crate) user: UserId,
    /// Whether the token only names groups to watch. `user` is then random, and has no rows
    /// anywhere.
    pub(crate) is_visitor: bool,
    pub(crate) outbound: Arc<Outbound>,
    /// Whether the client requested changed rows.
    pub(crate) rows: bool,
    /// Whether the client requested bumps: the unread counts of passive groups.
    pub(crate) bumps: bool,
    /// Whether the client requested tentative entries.
    pub(crate) tentative: bool,
    /// Whether the client has the feature `chat`, and so gets changes of reactions, profiles,
    /// notes, contacts and the user's private data.
    pub(crate) chat: bool,
    /// Whether the client counts followed threads.
    pub(crate) threads: bool,
    /// Whether the client takes signals and the number of viewers.
    pub(crate) signals: bool,
    /// Whether the client takes names and pictures from pushes.
    pub(crate) faces: bool,
    pub(crate) groups: Mutex<SessionGroups>,
    /// The version up to which the session has the changes of the user's self group.
    pub(crate) own_version: AtomicU64,
    /// The name of the user, for groups in which the user has no nick.
    pub(crate) name: Mutex<String>,
    /// Whether the user has turned read receipts off.
    pub(crate) hides_receipts: AtomicBool,
    /// The last time, before this session began, at which the application ended all sessions of the
    /// user, in milliseconds since 1970.
    pub(crate) signed_out_ms: u64,
    /// The account session that the client's token names. `None` if the application has signed the
    /// token.
    pub(crate) account_session: Option<SessionClaim>,
    /// When the user's access expires, in milliseconds since 1970; 0 means never.
    pub(crate) until_ms: AtomicU64,
    /// Notified when `until_ms` changes.
    pub(crate) until_changed: Notify,
    /// Whether the user had the kind `applicant` when this session began.
    pub(crate) is_applicant: bool,
}

impl Recipient {
    /// The user, unless this is a visitor.
    pub(crate) fn known_user(&self) -> Option<UserId> {
        (!self.is_visitor).then_some(self.user)
    }

    /// Whether the user shows receipts, and therefore sees those of others.
    pub(crate) fn has_receipts(&self) -> bool {
        !self.hides_receipts.load(Ordering::Relaxed)
    }

    /// Applies a changed row of the user: the name, the setting for receipts, and the expiry. Ends
    /// the session if the application has disabled the user or ended the user's sessions.
    pub(crate) fn update(&self, person: &PersonValue, now_ms: u64) {
        self.hides_receipts
            .store(person.hides_receipts, Ordering::Relaxed);
        if person.chosen {
            self.name.lock().clone_from(&person.name);
        }
        without!(SessionEnds => { return });
        if self.until_ms.swap(person.until_ms, Ordering::Relaxed) != person.until_ms {
            self.until_changed.notify_one();
        }
        let issued_ms = self.signed_out_ms;
        if let Err(end) = judge(Credential::ApplicationToken { issued_ms }, person, now_ms) {
            self.outbound.end(Fault::from(end).code);
        } else if self.is_applicant && person.kind != kinds::APPLICANT {
            // The client reconnects: only a new session tells it its rights, and joins the team's
            // groups.
            self.outbound.end(Code::Unavailable);
        }
    }

    /// Like [`Outbound::push`], but first queues `faces`, the frame with the senders' names and
    /// pictures. The writer wakes once, and takes both.
    pub(crate) fn push_with_faces(
        &self,
        group: GroupId,
        head: &Head,
        faces: Bytes,
        frame: Bytes,
    ) -> Pushed {
        if !self.outbound.shows(&group) {
            return Pushed::Queued;
        }
        self.outbound.write(|queue| {
            queue.push_optional(&group, faces);
            queue.push(group, head, frame)
        })
    }

    /// Queues a push if there is room. It uses the same stream as replies, so that the next reply
    /// does not overtake it.
    pub(crate) fn push_before_reply(&self, frame: Bytes) {
        self.outbound.write(|queue| {
            if queue.reply_fits(frame.len()) {
                queue.reply(frame);
            }
        });
    }

    /// Ends this session if `row` says that its account session has ended.
    pub(crate) fn check_sessions(&self, row: &SessionsValue) {
        if self.account_session.is_some_and(|own| own.has_ended(row)) {
            self.outbound.end(Code::TokenExpired);
        }
    }
}

/// The groups in which a session is registered, and from which it is removed when it ends.
#[derive(Default)]
pub(crate) struct SessionGroups {
    pub(crate) active: BTreeSet<GroupId>,
    pub(crate) passive: BTreeSet<GroupId>,
    /// The session has ended: no group may be added.
    pub(crate) ended: bool,
}
