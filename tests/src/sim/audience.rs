//! Members, watchers and outsiders who send signals during the faults, while an owner bans some of
//! them. Their groups are their own, because open sessions would keep the copies of others fresh.
//! [`signals`](super::invariants::signals) has what must hold.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_edge::{Grant, SigningKey, issue_with_creator};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ChangeSettings, CreateGroup, JoinBody, Kind, SettingsChange};
use folkmoot_wire::{Fault, GroupId, UserId};
use futures_util::future::try_join_all;
use prost::Message;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::clock::EPOCH_MS;
use super::draw::Draw;
use super::invariants::signals::{Ban, Role, SignalCheck, Viewer, WITHIN};
use super::machine::{AUDIENCE, ISSUER, KEY_ID, SECRET};
use super::moderated::wait_for_newest_rules;
use super::net::{FIRST_VIEWER, REGIONS};
use super::oracle::Oracle;
use super::person::token_of;
use super::raw::{Phone, ViewerDevice};
use super::world::World;

/// The users, with the owner first. A visitor comes after them.
const USERS: [(Role, Ban); 8] = [
    (Role::Member, Ban::Never),
    (Role::Member, Ban::Never),
    (Role::Member, Ban::DuringFaults),
    (Role::Member, Ban::DuringFaults),
    (Role::Watcher, Ban::Never),
    (Role::Watcher, Ban::DuringFaults),
    (Role::Watcher, Ban::Before),
    (Role::Outsider, Ban::Never),
];

/// The people and their groups, before the faults.
pub(super) struct Audience {
    owner: Phone,
    devices: Vec<ViewerDevice>,
    /// Each with its time after the start, in order.
    bans: Vec<(Duration, GroupId, UserId)>,
    check: Arc<SignalCheck>,
}

/// The tasks of an [`Audience`] whose people have begun to act.
pub(super) struct LiveAudience {
    owner: JoinHandle<()>,
    devices: Vec<JoinHandle<()>>,
    check: Arc<SignalCheck>,
}

impl Audience {
    /// Creates the users and the groups, unless the history has an archive.
    pub(super) async fn gather(world: &World, oracle: &Oracle) -> anyhow::Result<Option<Self>> {
        if world.plan.has_archive() {
            return Ok(None);
        }
        wait_for_newest_rules(world).await?;
        let mut draw = Draw::of(world.plan.seed, "audience");
        let people = FIRST_VIEWER..FIRST_VIEWER + USERS.len();
        let sign_in = |person| Phone::new(world, oracle, (person, person), person % REGIONS.len());
        let mut phones = try_join_all(people.map(sign_in)).await?;
        let users = Vec::from_iter(phones.iter().map(|phone| phone.user).zip(USERS));
        let mut owner = phones.swap_remove(0);

        let home = draw.below(REGIONS.len());
        let open = create(&mut owner, oracle, home, true).await?;
        let closed = create(&mut owner, oracle, (home + 1) % REGIONS.len(), false).await?;
        let (mut viewers, mut bans) = (Vec::new(), Vec::new());
        for (number, (user, (role, ban))) in users.into_iter().enumerate() {
            let groups = match role {
                Role::Member => vec![open, closed],
                _ => vec![open],
            };
            for group in groups {
                if role == Role::Member && user != owner.user {
                    let nick = format!("viewer{number}");
                    let body = JoinBody { nick, role: 0 };
                    let add = about(&mut owner, (group, user), Kind::Join, &body);
                    owner.insist(add).await?;
                }
                match ban {
                    Ban::Never => {}
                    Ban::Before => {
                        let request = about(&mut owner, (group, user), Kind::Ban, &());
                        owner.insist(request).await?;
                    }
                    Ban::DuringFaults => bans.push((draw.between(2_000, 25_000), group, user)),
                }
            }
            viewers.push(Viewer {
                number,
                user: Some(user),
                role,
                ban,
            });
        }
        bans.sort_unstable();
        make_watchable(&mut owner, open).await?;
        viewers.push(Viewer {
            number: USERS.len(),
            user: None,
            role: Role::Visitor,
            ban: Ban::Never,
        });

        let check = Arc::new(SignalCheck::new(oracle, [open, closed], viewers));
        let mut devices = Vec::new();
        for viewer in &check.viewers {
            let token = match viewer.role {
                Role::Visitor => visitor_token(check.groups)?,
                _ => token_of(FIRST_VIEWER + viewer.number)?,
            };
            devices.push(ViewerDevice::new(world, *viewer, token, &check));
        }
        Ok(Some(Self {
            owner,
            devices,
            bans,
            check,
        }))
    }

    /// Starts the devices, and the time of the bans.
    pub(super) fn start(self) -> LiveAudience {
        let devices = self.devices.into_iter();
        LiveAudience {
            owner: tokio::spawn(ban_all(self.owner, self.bans)),
            devices: devices.map(|device| tokio::spawn(device.live())).collect(),
            check: self.check,
        }
    }
}

impl LiveAudience {
    /// Waits until the bans hold at all edges, and stops the devices. Call this after the faults.
    pub(super) async fn finish(self) {
        match timeout(WITHIN, self.owner).await {
            Ok(_) => self.check.reach_the_right_viewers().await,
            Err(_) => {
                let finding = format!("{WITHIN:?} after the faults, a ban has no answer");
                self.check.findings.add(finding);
            }
        }
        for device in self.devices {
            device.abort();
        }
    }
}

async fn create(
    owner: &mut Phone,
    oracle: &Oracle,
    home: usize,
    open: bool,
) -> anyhow::Result<GroupId> {
    let request = Request::CreateGroup(CreateGroup {
        client_msg_id: owner.new_id(),
        name: "stage".into(),
        region: REGIONS[home].into(),
        open,
        nick: "owner".into(),
        ..CreateGroup::default()
    });
    let group = owner.create(request).await?;
    oracle.leases.stays(group, home);
    Ok(group)
}

async fn make_watchable(owner: &mut Phone, group: GroupId) -> anyhow::Result<()> {
    let request = Request::ChangeSettings(ChangeSettings {
        group: group.to_bytes(),
        client_msg_id: owner.new_id(),
        change: Some(SettingsChange {
            watchable: Some(true),
            ..SettingsChange::default()
        }),
    });
    owner.insist(request).await.map(drop)
}

/// A command of the owner about another user.
fn about(
    owner: &mut Phone,
    (group, user): (GroupId, UserId),
    kind: Kind,
    body: &impl Message,
) -> Request {
    let mut entry = owner.entry(group, kind, body);
    entry.subject = user.to_bytes();
    Request::Send(entry)
}

/// Repeats each ban until it is acknowledged.
async fn ban_all(mut owner: Phone, bans: Vec<(Duration, GroupId, UserId)>) {
    let start = Instant::now();
    for (after, group, user) in bans {
        sleep_until(start + after).await;
        loop {
            let request = about(&mut owner, (group, user), Kind::Ban, &());
            if owner.ask(request).await.is_ok() {
                break;
            }
            sleep(Duration::from_secs(1)).await;
        }
    }
}

fn visitor_token(groups: [GroupId; 2]) -> Result<String, Fault> {
    let grant = Grant {
        subject: "",
        issuer: ISSUER,
        audience: AUDIENCE,
        expires_ms: EPOCH_MS + 24 * 3_600_000,
        issued_ms: None,
        not_before_ms: None,
        nick: None,
    };
    let (key, groups) = (SECRET.to_vec(), groups.map(|group| group.to_string()));
    issue_with_creator(&SigningKey::Hs256(key), KEY_ID, &grant, Some(&groups), None)
}
