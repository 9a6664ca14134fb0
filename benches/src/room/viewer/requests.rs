//! Builds the requests of a viewer when they are due.

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    Activate, ClientFrame, GetContacts, GetCursors, GetDetails, GetGroup, GetInbox, GetMembers,
    GetOpening, GetOwn, GetOwnKeys, GetResponses, GetScheduled, GetSettings, Hello, History,
    ListGroups, MarkRead, MemberOrder, Ping, Resume, Role, WatchPresence,
};
use folkmoot_wire::{UserId, limits, version};
use prost::Message;
use tokio::time::Instant;

use super::Viewer;
use crate::room::mix::Ask;
use crate::room::timeline::FIRST_PAGE;
use crate::room::writers::{WATCHED, WATCHED_FRIENDS};

/// Entries in a page after the first one.
const PAGE: u32 = 200;

impl Viewer {
    /// The frames to send now.
    pub(in crate::room) fn requests(&mut self, now: Instant) -> Vec<Bytes> {
        let mut frames = Vec::new();
        while let Some(ask) = self.session.agenda.take_due(now) {
            let Some(request) = self.request(ask) else {
                continue;
            };
            let frame = ClientFrame {
                id: self.session.agenda.begin(ask),
                request: Some(request),
            };
            let frame = Bytes::from(frame.encode_to_vec());
            self.tally.bytes_up += frame.len();
            frames.push(frame);
            let counted_as = match ask {
                Ask::Ping => continue,
                Ask::WatchFriends => Ask::WatchPresence,
                other => other,
            };
            *self.tally.requests.entry(counted_as).or_default() += 1;
        }
        frames
    }

    /// `None`: the request is no longer needed.
    fn request(&mut self, ask: Ask) -> Option<Request> {
        let group = self.group.clone();
        let (last, newest) = (self.timeline.last, self.timeline.newest);
        Some(match ask {
            Ask::Hello => Request::Hello(self.hello()),
            Ask::Ping => Request::Ping(Ping {}),
            Ask::Activate => Request::Activate(Activate {
                groups: vec![self.resume()],
            }),
            Ask::History if newest <= last => return None,
            Ask::History => Request::History(History {
                group,
                after: last,
                before: if last == 0 { newest + 1 } else { 0 },
                limit: if last == 0 { FIRST_PAGE } else { PAGE },
                backward: last == 0,
            }),
            Ask::MarkRead if last <= self.read => return None,
            Ask::MarkRead => {
                self.session.marking = last;
                Request::MarkRead(MarkRead {
                    group,
                    seq: last,
                    mentions_to: None,
                })
            }
            Ask::ListGroups => Request::ListGroups(ListGroups {
                groups: Vec::from_iter(self.session.has_list.then_some(group)),
                last_messages: true,
                threads: true,
                ..ListGroups::default()
            }),
            Ask::GetOwn => Request::GetOwn(GetOwn::default()),
            Ask::GetOwnKeys => Request::GetOwnKeys(GetOwnKeys::default()),
            Ask::GetContacts => Request::GetContacts(GetContacts::default()),
            Ask::GetDetails => {
                let nameless = &self.writers.nameless;
                let users = match nameless.is_empty() {
                    true => vec![self.user?.to_bytes()],
                    false => nameless.iter().map(UserId::to_bytes).collect(),
                };
                Request::GetDetails(GetDetails { users })
            }
            Ask::GetGroup => Request::GetGroup(GetGroup { group }),
            Ask::GetSettings => Request::GetSettings(GetSettings { group }),
            Ask::GetMembers => Request::GetMembers(self.members()),
            Ask::GetCursors => Request::GetCursors(GetCursors {
                group,
                users: Vec::new(),
            }),
            Ask::GetResponses => Request::GetResponses(GetResponses {
                group,
                from: newest.saturating_sub(FIRST_PAGE.into()) + 1,
                to: newest,
            }),
            Ask::GetInbox => Request::GetInbox(GetInbox {
                groups: vec![group],
            }),
            Ask::GetScheduled => Request::GetScheduled(GetScheduled { group }),
            Ask::WatchPresence => Request::WatchPresence(WatchPresence {
                group,
                users: self.writers.watched(WATCHED),
            }),
            Ask::WatchFriends => Request::WatchPresence(WatchPresence {
                group: self.user?.self_group().to_bytes(),
                users: self.writers.watched(WATCHED_FRIENDS),
            }),
            Ask::Send | Ask::ReactTo | Ask::VoteIn | Ask::TakeShare => {
                self.actions.front()?.1.clone()
            }
        })
    }

    fn hello(&self) -> Hello {
        let scripted = self.script.requests(self.has_arrived);
        let names_group = !scripted.contains(&Ask::Activate);
        Hello {
            version_min: 1,
            version_max: 1,
            features: (version::FEATURES.iter())
                .filter(|feature| **feature != version::STREAMS)
                .map(ToString::to_string)
                .collect(),
            token: self.token.clone(),
            device: 1,
            client: "folkmoot-bench".into(),
            changed_since: self.changed_since.clone(),
            active: Vec::from_iter(names_group.then(|| self.resume())),
            own: self.is_in_hello(Ask::GetOwn).then(GetOwn::default),
            contacts: self
                .is_in_hello(Ask::GetContacts)
                .then(GetContacts::default),
            me: true,
            keys: self.is_in_hello(Ask::GetOwnKeys),
            ..Hello::default()
        }
    }

    fn resume(&self) -> Resume {
        // As in the TypeScript SDK: for the timeline, and for the entries that it may have missed.
        let responses = match self.timeline.last {
            0 => 2 * FIRST_PAGE,
            _ => FIRST_PAGE + self.timeline.numbers.len() as u32 + PAGE,
        };
        let opening = GetOpening {
            profile_version: self.profile_version.clone(),
            responses: responses.min(limits::RESPONSES as u32),
            inbox: true,
        };
        Resume {
            group: self.group.clone(),
            seq: self.timeline.last,
            chain: self.timeline.chain.clone(),
            opening: Some(opening),
            watch: false,
        }
    }

    fn members(&self) -> GetMembers {
        let all = GetMembers {
            group: self.group.clone(),
            limit: limits::PAGE_ROWS,
            ..GetMembers::default()
        };
        match self.script.is_small {
            false => GetMembers {
                limit: limits::room::OPENING_ADMINS,
                order: MemberOrder::Role as i32,
                role: Role::Admin as i32,
                ..all
            },
            true => all,
        }
    }
}
