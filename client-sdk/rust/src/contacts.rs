//! Friends, friend requests and blocked users.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{self, ContactState, GetContacts, UpdateContact};
use folkmoot_wire::{GroupId, UserId, limits};
use tokio::sync::broadcast;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::{Instant, sleep_until};

use crate::client::Client;
use crate::error::{ClientError, Result, unexpected_answer};
use crate::event::{Event, Events};
use crate::people::People;

/// The time until the client asks again after a failure.
const RETRY: Duration = Duration::from_secs(5);

/// The relationship between this user and another one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Relation {
    /// There is neither a friendship nor an open request.
    #[default]
    None,
    /// Both are friends.
    Friend,
    /// This user sent a request.
    Asked,
    /// The other user sent a request.
    Asks,
}

/// Another user, about whom this user has decided something, or who sent a
/// request.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Contact {
    /// The other user.
    pub user: UserId,
    /// The relationship between this user and the other one.
    pub relation: Relation,
    /// The other user's name when they last sent or accepted a request. [`People::get`] has the
    /// current one.
    pub name: String,
    /// The name that this user gave the other one. Nobody else sees it.
    pub remark: String,
    /// The greeting in a request.
    pub text: String,
    /// When the request was sent, in milliseconds since 1970.
    pub asked_ms: u64,
    /// When the request expires, in milliseconds since 1970. Applications no
    /// longer show it then.
    pub until_ms: u64,
    /// Whether this user has blocked the other one. Applications collapse the
    /// messages of blocked users in groups.
    pub blocked: bool,
    /// Groups into which the other user has invited this one. To accept, call
    /// [`Group::join`](crate::Group::join). Applications no longer show an
    /// invitation that has expired.
    pub invitations: Vec<GroupInvitation>,
}

/// An invitation of this user into a group.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct GroupInvitation {
    /// The group.
    pub group: GroupId,
    /// The name of the group.
    pub name: String,
    /// When the invitation expires, in milliseconds since 1970.
    pub until_ms: u64,
}

impl Contact {
    fn new(contact: &proto::Contact) -> Option<Self> {
        Some(Self {
            user: UserId::from_slice(&contact.user).ok()?,
            relation: match contact.state() {
                ContactState::None => Relation::None,
                ContactState::Friend => Relation::Friend,
                ContactState::Asked => Relation::Asked,
                ContactState::Asks => Relation::Asks,
            },
            name: contact.name.clone(),
            remark: contact.remark.clone(),
            text: contact.text.clone(),
            asked_ms: Hlc::from_u64(contact.hlc).millis(),
            until_ms: contact.until_ms,
            blocked: contact.blocked,
            invitations: contact.invitations.iter().filter_map(invitation).collect(),
        })
    }

    /// Whether the contact belongs in the list: there is a friendship, a request, a remark, a block
    /// or an invitation.
    fn is_listed(&self) -> bool {
        let is_known = self.relation != Relation::None || !self.remark.is_empty();
        is_known || self.blocked || !self.invitations.is_empty()
    }
}

fn invitation(invitation: &proto::GroupInvitation) -> Option<GroupInvitation> {
    Some(GroupInvitation {
        group: GroupId::from_slice(&invitation.group).ok()?,
        name: invitation.name.clone(),
        until_ms: invitation.until_ms,
    })
}

impl People {
    /// Asks a user to become friends, with a greeting of at most 200 characters. If
    /// the other user has asked too, both are friends at once.
    ///
    /// # Errors
    /// When there is no such user, this user has blocked the other one or has
    /// too many friends or open requests, or no edge answered in time.
    pub async fn ask(&self, user: UserId, greeting: impl Into<String>) -> Result<Contact> {
        self.decide(UpdateContact {
            user: user.to_bytes(),
            friend: Some(true),
            text: greeting.into(),
            ..UpdateContact::default()
        })
        .await
    }

    /// Accepts a user's friend request. With `false`, declines it, withdraws one's own request, or
    /// ends the friendship. The other user does not learn that a request was declined.
    ///
    /// # Errors
    /// As [`People::ask`].
    pub async fn answer(&self, user: UserId, friends: bool) -> Result<Contact> {
        self.decide(UpdateContact {
            user: user.to_bytes(),
            friend: Some(friends),
            ..UpdateContact::default()
        })
        .await
    }

    /// Gives a user a name that nobody else sees. An empty one removes it.
    ///
    /// # Errors
    /// When the name is too long, or no edge answered in time.
    pub async fn remark(&self, user: UserId, name: impl Into<String>) -> Result<Contact> {
        self.decide(UpdateContact {
            user: user.to_bytes(),
            remark: Some(name.into()),
            ..UpdateContact::default()
        })
        .await
    }

    /// Blocks or unblocks a user. A blocked user is no friend, and cannot write to this user, send
    /// requests, or add this user to groups.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn block(&self, user: UserId, blocked: bool) -> Result<Contact> {
        self.decide(UpdateContact {
            user: user.to_bytes(),
            blocked: Some(blocked),
            ..UpdateContact::default()
        })
        .await
    }

    /// Watches which of these friends are online, replacing the friends from the previous call.
    /// [`Event::Presence`](crate::Event::Presence) reports changes under this user's
    /// [`UserId::self_group`].
    ///
    /// # Errors
    /// As [`Group::watch_presence`](crate::Group::watch_presence).
    pub async fn watch(&self, friends: &[UserId]) -> Result<()> {
        let own = self.client.group(self.client.user().self_group());
        own.watch_presence(friends.iter().copied()).await
    }

    /// The contacts of this user, which stay up to date. With a local store that
    /// keeps what the user has seen, this also works without a connection.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn contacts(&self) -> Result<Contacts> {
        let client = self.client.clone();
        let mut contacts = Contacts {
            // Subscribe before the first request, so that no change is lost.
            events: client.events(),
            changed: client.shared().contacts.subscribe(),
            known: BTreeMap::new(),
            since: 0,
            list: Vec::new(),
            is_changed: false,
            is_stale: true,
            ask_at: Instant::now(),
            client,
        };
        let kept = match contacts.client.archive() {
            Some(archive) => archive.contacts().await,
            None => proto::Contacts::default(),
        };
        if kept.since == 0 {
            contacts.ask().await?;
        } else {
            contacts.since = kept.since;
            contacts.update(kept.contacts);
        }
        contacts.is_changed = false;
        Ok(contacts)
    }

    /// Sends a change of a contact, and passes the result on to all open [`Contacts`] lists.
    pub(crate) async fn decide(&self, update: UpdateContact) -> Result<Contact> {
        let request = Request::UpdateContact(update);
        let answer: proto::Contacts = self.client.request(request).await?;
        let contact = answer.contacts.first().and_then(Contact::new);
        // An error only means that no `Contacts` list is subscribed.
        let _ = self.client.shared().contacts.send(answer.clone());
        contact.ok_or_else(|| unexpected_answer(&Body::Contacts(answer)))
    }
}

/// The friends, requests and blocked users of this user.
///
/// ```no_run
/// # async fn run(client: folkmoot_client::Client) -> folkmoot_client::Result<()> {
/// use folkmoot_client::Relation;
///
/// let people = client.people();
/// let mut contacts = people.contacts().await?;
/// while contacts.next().await.is_some() {
///     for one in contacts.list() {
///         if one.relation == Relation::Asks {
///             println!("{} says: {}", one.name, one.text);
///             people.answer(one.user, true).await?;
///         }
///     }
/// }
/// # Ok(()) }
/// ```
#[derive(Debug)]
pub struct Contacts {
    client: Client,
    events: Events,
    changed: broadcast::Receiver<proto::Contacts>,
    known: BTreeMap<UserId, proto::Contact>,
    /// The sync cursor: all changes up to this time are known.
    since: u64,
    list: Vec<Contact>,
    /// Whether the list has changed since the last call of `next`.
    is_changed: bool,
    /// Whether changes may have been missed.
    is_stale: bool,
    ask_at: Instant,
}

impl Contacts {
    /// The contacts, in no particular order.
    #[must_use]
    pub fn list(&self) -> &[Contact] {
        &self.list
    }

    /// The contact with a user, if there is one.
    #[must_use]
    pub fn get(&self, user: &UserId) -> Option<&Contact> {
        self.list.iter().find(|contact| contact.user == *user)
    }

    /// Waits until the list changes. `None` if the client was closed. If you
    /// drop the future, no change is lost.
    pub async fn next(&mut self) -> Option<()> {
        while !std::mem::take(&mut self.is_changed) {
            let is_due = self.is_stale && self.client.files().has_edge();
            tokio::select! {
                event = self.events.next() => match event? {
                    Event::Connected { .. } | Event::Missed(_) => self.is_stale = true,
                    Event::HistoryReset { .. } => self.doubt(),
                    _ => {}
                },
                pushed = self.changed.recv() => match pushed {
                    Ok(pushed) if pushed.contacts.is_empty() => self.is_stale = true,
                    Ok(pushed) => {
                        self.update(pushed.contacts);
                        self.keep();
                    }
                    Err(RecvError::Lagged(_)) => self.is_stale = true,
                    Err(RecvError::Closed) => return None,
                },
                () = sleep_until(self.ask_at), if is_due => match self.ask().await {
                    Ok(()) => {}
                    Err(ClientError::Closed) => return None,
                    Err(_) => self.ask_at = Instant::now() + RETRY,
                },
            }
        }
        Some(())
    }

    /// Resets the sync, so that the next response replaces all contacts, even with older versions:
    /// an operator may have restored a backup.
    fn doubt(&mut self) {
        self.since = 0;
        self.is_stale = true;
        for contact in self.known.values_mut() {
            contact.changed = 0;
        }
    }

    /// Asks the edge for what has changed.
    async fn ask(&mut self) -> Result<()> {
        // Start at 1 or higher, because a `since` of 0 means that nothing is known.
        let (mut page, mut latest) = (Bytes::new(), self.since.max(1));
        for _ in 0..limits::PAGE_ROWS {
            let since = self.since;
            let request = Request::GetContacts(GetContacts { since, page });
            let answer: proto::Contacts = self.client.request(request).await?;
            latest = latest.max(answer.since);
            self.update(answer.contacts);
            page = answer.next;
            if page.is_empty() {
                break;
            }
        }
        // Drop the contacts that `doubt` has marked and the answer did not confirm.
        self.known.retain(|_, contact| contact.changed > 0);
        self.update(Vec::new());
        self.since = latest;
        self.is_stale = false;
        self.keep();
        Ok(())
    }

    /// Writes the contacts and the sync cursor to the local store's cache, if there is one.
    fn keep(&self) {
        if let Some(archive) = self.client.archive() {
            archive.keep_contacts(proto::Contacts {
                contacts: self.known.values().cloned().collect(),
                since: self.since,
                ..proto::Contacts::default()
            });
        }
    }

    fn update(&mut self, contacts: Vec<proto::Contact>) {
        for contact in contacts {
            let Ok(user) = UserId::from_slice(&contact.user) else {
                continue;
            };
            let known = self.known.get(&user);
            if known.is_none_or(|known| known.changed < contact.changed) {
                self.known.insert(user, contact);
            }
        }
        let all = self.known.values().filter_map(Contact::new);
        let list: Vec<Contact> = all.filter(Contact::is_listed).collect();
        self.is_changed |= list != self.list;
        self.list = list;
    }
}
