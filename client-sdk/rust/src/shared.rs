//! What the engine shares with the handles of the application.

use std::sync::Arc;

use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{Contacts, Notes};
use tokio::sync::{broadcast, watch};

use crate::expiry::Expiry;
use crate::faces::Faces;
use crate::feed::Wakers;
use crate::keys::Keys;
use crate::open_groups::{OpenGroups, ResponseNews, RowChange};
use crate::own_state::Own;
use crate::rooms::Rooms;
use crate::store::Archive;
use crate::unsent::Unsents;

/// The channels and caches that the engine writes and the application's handles read.
#[derive(Clone)]
pub(crate) struct Shared {
    pub(crate) wakers: Arc<Wakers>,
    pub(crate) unsents: Arc<Unsents>,
    /// Active groups with new entries, or with another read position.
    pub(crate) changed: broadcast::Sender<RowChange>,
    /// How many of the newest conversations a list loads. 0: all.
    pub(crate) list_limit: watch::Sender<u32>,
    /// Changed reactions in active groups.
    pub(crate) responses: broadcast::Sender<ResponseNews>,
    /// Changes of the notes (shared documents) in active groups.
    pub(crate) notes: broadcast::Sender<Notes>,
    /// Active groups with a call that mentions this user.
    pub(crate) called: broadcast::Sender<GroupId>,
    /// Changed contacts; empty if some changes were missed.
    pub(crate) contacts: broadcast::Sender<Contacts>,
    /// The user's private state for all groups, such as drafts and deleted messages.
    pub(crate) own: Arc<Own>,
    pub(crate) expiry: Arc<Expiry>,
    pub(crate) open_groups: Arc<OpenGroups>,
    /// The cached names and pictures of users.
    pub(crate) faces: Arc<Faces>,
    /// The state of live features: watched groups, signals and streamed messages.
    pub(crate) rooms: Arc<Rooms>,
    pub(crate) archive: Option<Arc<dyn Archive>>,
    pub(crate) keys: Option<Arc<dyn Keys>>,
}

impl Shared {
    /// Tells the lists of conversations and the streams, if any, that a group has changed.
    pub(crate) fn row_changed(&self, change: RowChange) {
        let _ = self.changed.send(change);
    }
}
