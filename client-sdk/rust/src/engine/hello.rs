//! Starts a session.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_transport::ClusterId;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{GetContacts, GetOwn, Hello, Welcome};
use folkmoot_wire::{GroupId, NodeId, UserId, limits, version};
use std::time::Duration;

use super::{AwayReport, Engine};
use crate::error::ClientError;
use crate::event::Event;
use crate::keys::KeyNews;
use crate::store::{Identity, Record};

/// What the edge said about itself and the user in its `Welcome`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Greeting {
    pub(crate) region: String,
    pub(crate) node: NodeId,
    pub(crate) user: UserId,
    /// The address of the connected edge, from the list of recommended edges in its `Welcome`.
    /// `None` if that list does not include this edge.
    pub(crate) address: Option<String>,
    /// Whether the edge has agreed to the feature "signals".
    pub(crate) has_signals: bool,
    pub(crate) is_visitor: bool,
}

impl Engine {
    pub(super) fn hello(&mut self, token: String) -> Hello {
        let asks = self.options.asks_for_edges;
        let features = version::FEATURES.iter();
        let features = features.filter(|feature| asks || **feature != version::EDGES);
        let has_keys = self.shared.keys.is_some();
        let features = features.filter(|feature| has_keys || **feature != version::ENCRYPTED);
        let wants_faces = self.options.wants_faces;
        let features = features.filter(|feature| wants_faces || **feature != version::FACES);
        let wants_signals = self.shared.rooms.wants_signals;
        let features = features.filter(|feature| wants_signals || **feature != version::SIGNALS);
        self.away = AwayReport::sent(self.is_away());
        let has_contacts = self.shared.contacts.receiver_count() > 0;
        let contacts = self.prepared.contacts.ask().filter(|_| has_contacts);
        Hello {
            version_min: version::CLIENT.min,
            version_max: version::CLIENT.max,
            features: features.map(|feature| (*feature).to_owned()).collect(),
            token,
            device: self.device.0,
            client: self.options.client.clone(),
            changed_since: self.changed_since.clone(),
            active: self
                .follows
                .resume(limits::ACTIVE_GROUPS_MAX, &self.shared.open_groups)
                .into_iter()
                .map(|resume| self.shared.rooms.with_watch(resume))
                .collect(),
            away: self.is_away(),
            visit: self.options.is_visit,
            own: self.prepared.own.ask().map(|since| GetOwn {
                since,
                ..GetOwn::default()
            }),
            contacts: contacts.map(|since| GetContacts {
                since,
                ..GetContacts::default()
            }),
            me: false,
            keys: has_keys,
        }
    }

    pub(super) fn welcome(&mut self, welcome: Welcome, now: Duration) -> Result<(), ClientError> {
        if self.greeting.is_some() {
            return Err(ClientError::protocol("the edge sent a second Welcome"));
        }
        let bad = |what: String| ClientError::protocol(format!("Welcome: {what}"));
        let user = UserId::from_slice(&welcome.user).map_err(|e| bad(e.to_string()))?;
        let cluster: ClusterId = welcome
            .cluster
            .parse()
            .map_err(|_| bad(format!("{:?} is not a cluster id", welcome.cluster)))?;
        let identity = Identity {
            cluster: cluster.0,
            user,
        };
        match self.identity {
            // A visitor gets a new user id in each session, and has no local store to check it
            // against.
            Some(ours)
                if welcome.visitor
                    && self.shared.rooms.is_visitor()
                    && ours.cluster == cluster.0 => {}
            None if welcome.visitor => {
                self.identity = Some(identity);
                self.shared.rooms.set_visitor();
                self.shared.own.stay_empty();
            }
            Some(ours) if ours != identity => {
                return Err(ClientError::WrongStore {
                    expected: ours.user,
                    got: Some(user),
                });
            }
            Some(_) => {}
            None => {
                self.identity = Some(identity);
                self.output.records.push(Record::Identity(identity));
            }
        }
        // Replace the stamp instead of keeping the highest: after one edge with a wrong clock,
        // every other edge would refuse the client's messages.
        self.stamp = Hlc::from_u64(welcome.stamp);
        self.shared.expiry.set_time(self.stamp.millis());
        self.notify_keys(KeyNews::Connected(user, welcome.encryption()));
        if let Some(session) = &mut self.session {
            session.welcomed(welcome.heartbeat_ms);
            session.align_heartbeat(self.options.keep_alive);
        }
        if welcome.max_frame > 0 {
            self.max_frame = (welcome.max_frame as usize).min(limits::CLIENT_FRAME_MAX);
        }
        let recommended = welcome.edges.iter().flat_map(|edges| &edges.edges);
        let own = recommended.into_iter().find(|e| e.node == welcome.node);
        self.greeting = Some(Greeting {
            region: welcome.region,
            node: NodeId(welcome.node),
            user,
            address: own.map(|own| own.address.clone()),
            has_signals: welcome.features.iter().any(|it| it == version::SIGNALS),
            is_visitor: welcome.visitor,
        });
        self.output.edges = welcome.edges;
        self.prepared.own.answer = welcome.own.map(|own| Body::Own(*own));
        self.prepared.contacts.answer = welcome.contacts.map(|list| Body::Contacts(*list));
        self.prepared.keys = welcome.keys.map(|keys| Body::OwnKeys(*keys));
        if let Some(changed) = welcome.changed {
            self.changed_since = changed.changed_since;
            if changed.whole {
                self.emit(Event::GroupsListed(changed.groups));
            } else if !changed.groups.is_empty() {
                self.emit(Event::GroupsChanged(changed.groups));
            }
        }
        for activated in &welcome.active {
            let Ok(group) = GroupId::from_slice(&activated.group) else {
                return Err(bad("an active group has no valid id".into()));
            };
            self.activated_by_hello(group, activated, now);
        }
        self.deactivate_unwanted(&welcome.active, now);
        self.follows.greeted();
        Ok(())
    }

    /// Records a timestamp from the edge. Within a session, the stamp never goes back.
    pub(super) fn note_stamp(&mut self, stamp: u64) {
        self.stamp = self.stamp.max(Hlc::from_u64(stamp));
        self.shared.expiry.set_time(self.stamp.millis());
    }
}
