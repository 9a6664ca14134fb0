//! A large group, and the devices of its members.

use std::time::Duration;

use anyhow::{Context, bail};
use bytes::Bytes;
use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::push_target::Service;
use folkmoot_wire::proto::{
    Append, ChangePush, Content, CreateBody, GroupKind, JoinBody, Kind, Outcome, PushTarget,
    WebPush, command, outcome,
};
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, MessageId, RegionId, Slot, UserId, limits};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use prost::Message;
use ring::agreement::{ECDH_P256, EphemeralPrivateKey};
use ring::rand::SystemRandom;
use tokio::time::sleep;

/// Members that are added at the same time.
const AT_ONCE: usize = 512;
/// The pause before a refused command is repeated: a new cluster supports everything after some
/// seconds, and users are complete a moment after their creation.
const AGAIN: Duration = Duration::from_millis(200);

pub(super) struct Room {
    group: GroupId,
    owner: UserId,
    /// A member with a device.
    friend: UserId,
    /// Number of devices that get notifications.
    pub(super) devices: usize,
}

impl Room {
    /// Creates the group, its members and their devices.
    pub(super) async fn fill(
        cluster_port: &dyn ClusterPort,
        members: u32,
        percent: u32,
        service: &str,
    ) -> anyhow::Result<Self> {
        let owner = user(cluster_port, 0).await?;
        let group = GroupId::new(RegionId(1), Slot(7), [7; 11]);
        let create = CreateBody {
            kind: GroupKind::Group as i32,
            name: "bench".into(),
            member_cap: limits::MEMBER_CAP_MAX,
            open: true,
            nick: "owner".into(),
            ..CreateBody::default()
        };
        append(
            cluster_port,
            group,
            owner,
            Kind::Create,
            create.encode_to_vec(),
            |_| {},
        )
        .await?;
        let browser = browser(service)?;
        let users: Vec<UserId> = stream::iter(1..members)
            .map(async |number| {
                let user = user(cluster_port, number).await?;
                let join = JoinBody {
                    nick: format!("user{number}"),
                    role: 0,
                };
                append(
                    cluster_port,
                    group,
                    user,
                    Kind::Join,
                    join.encode_to_vec(),
                    |_| {},
                )
                .await?;
                if number % 100 < percent {
                    register(cluster_port, user, &browser).await?;
                }
                anyhow::Ok(user)
            })
            .buffered(AT_ONCE)
            .try_collect()
            .await?;
        let devices = (1..members).filter(|number| number % 100 < percent).count();
        Ok(Self {
            group,
            owner,
            friend: users[0],
            devices,
        })
    }

    /// Sends a message that mentions one member with a device, or all.
    pub(super) async fn send(
        &self,
        cluster_port: &dyn ClusterPort,
        to_all: bool,
    ) -> anyhow::Result<()> {
        let content = Content {
            text: "Is anybody there?".into(),
            ..Content::default()
        };
        let body = content.encode_to_vec();
        append(
            cluster_port,
            self.group,
            self.owner,
            Kind::Message,
            body,
            |append| {
                append.mentions_all = to_all;
                if !to_all {
                    append.mentions.push(self.friend.to_bytes());
                }
            },
        )
        .await
    }
}

async fn user(cluster_port: &dyn ClusterPort, number: u32) -> anyhow::Result<UserId> {
    let subject = format!("user {number}");
    loop {
        match cluster_port.resolve_user("bench", &subject).await {
            Ok(user) => return Ok(user),
            Err(fault) if fault.code.temporary() => sleep(AGAIN).await,
            Err(fault) => bail!("{subject}: {fault}"),
        }
    }
}

/// A subscription of a browser that throws its notifications away.
fn browser(service: &str) -> anyhow::Result<WebPush> {
    let random = SystemRandom::new();
    let key = EphemeralPrivateKey::generate(&ECDH_P256, &random);
    let key = key.and_then(|key| key.compute_public_key());
    let key = key.ok().context("cannot create a key")?;
    Ok(WebPush {
        endpoint: service.to_owned(),
        key: Bytes::copy_from_slice(key.as_ref()),
        secret: Bytes::from_static(&[7; 16]),
    })
}

async fn register(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    browser: &WebPush,
) -> anyhow::Result<()> {
    let web = WebPush {
        endpoint: format!("{}/{user}", browser.endpoint),
        ..browser.clone()
    };
    let target = PushTarget {
        service: Some(Service::Web(web)),
        ..PushTarget::default()
    };
    let change = ChangePush {
        device: 1,
        target: Some(target),
        ended: false,
        claimed: true,
        ..ChangePush::default()
    };
    repeat(
        cluster_port,
        user.self_group(),
        command::Op::ChangePush(change),
    )
    .await
}

async fn append(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    sender: UserId,
    kind: Kind,
    body: Vec<u8>,
    change: impl FnOnce(&mut Append),
) -> anyhow::Result<()> {
    let stamp = cluster_port
        .stamp()
        .map_err(|fault| anyhow::anyhow!("{fault}"))?;
    let id = MessageId {
        hlc: stamp,
        node: cluster_port.node(),
    };
    let mut append = Append {
        id: id.to_bytes(),
        sender: sender.to_bytes(),
        device: 1,
        client_msg_id: ClientMsgId::new(stamp, stamp.as_u64()).to_bytes(),
        kind: kind as i32,
        salt: Bytes::from_static(&[7; 16]),
        body: body.into(),
        ..Append::default()
    };
    change(&mut append);
    repeat(cluster_port, group, command::Op::Append(append)).await
}

/// Proposes a command until it is accepted.
async fn repeat(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    op: command::Op,
) -> anyhow::Result<()> {
    loop {
        let outcome = cluster_port.propose(group, op.clone()).await;
        let Err(fault) = outcome.and_then(refusal) else {
            return Ok(());
        };
        let may_help = matches!(fault.code, Code::NotFound | Code::UnknownRequest);
        if !may_help && !fault.code.temporary() {
            bail!("{fault}");
        }
        sleep(AGAIN).await;
    }
}

fn refusal(outcome: Outcome) -> Result<(), Fault> {
    match outcome.result {
        Some(outcome::Result::Rejected(rejected)) => {
            let code = Code::from_u32(rejected.code).unwrap_or(Code::Internal);
            Err(Fault::new(code, rejected.detail))
        }
        _ => Ok(()),
    }
}
