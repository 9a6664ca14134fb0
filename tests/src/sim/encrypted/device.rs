//! A device that runs the real SDK with encryption.

use std::collections::BTreeMap;
use std::fmt::{Debug, Display};
use std::sync::Arc;

use folkmoot_client::{Client, ClientError, Encryption, Group, NewGroup, SendOptions, Sent, View};
use folkmoot_transport::sim::SimOptions;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{JoinBody, Kind};
use parking_lot::Mutex;
use prost::Message;
use tokio::time::sleep;
use tokio_util::task::AbortOnDropHandle;

use super::stage::{AGAIN, Said, Stage, Stolen, message_in, text_of};
use super::store::{Store, StoredKeys};
use crate::sim::book::PersonId;
use crate::sim::draw::{self, Draw};
use crate::sim::invariants::secrets::{GROUP_NAME, MARK};
use crate::sim::net::{REGIONS, client_ip, edges_from, node_ip};
use crate::sim::person::token_of;

/// What a view shows, by seq: the number of a message, or what it has in place of the text.
pub type Shown = BTreeMap<u64, Result<usize, String>>;

/// A conversation that stays open.
pub struct Screen {
    pub shown: Arc<Mutex<Shown>>,
    _task: AbortOnDropHandle<()>,
}

/// What a device keeps while it is off.
#[derive(Clone)]
pub struct Hardware {
    /// "p2.1" is the second device that person 2 ever had.
    pub name: String,
    pub person: PersonId,
    pub region: usize,
    pub store: Store,
    /// An earlier state of its keys.
    pub backup: Option<StoredKeys>,
}

pub struct Device {
    stage: Arc<Stage>,
    pub hardware: Hardware,
    pub client: Client,
    pub keys: Encryption,
    pub screens: BTreeMap<GroupId, Screen>,
}

impl Device {
    /// Starts the client, and repeats that until it has a session.
    pub async fn start(
        stage: &Arc<Stage>,
        hardware: Hardware,
        draw: &mut Draw,
    ) -> anyhow::Result<Self> {
        let (name, ip) = (&hardware.name, client_ip(hardware.region, hardware.person));
        let client = loop {
            let builder = Client::builder()
                .edges(edges_from(hardware.region, stage.shape.nodes))
                .token(token_of(hardware.person)?)
                .dialer(Arc::new(stage.net.host(ip, None, SimOptions::default())))
                .rng(Box::new(draw::rng(draw.number(), "client")))
                .store(hardware.store.clone())
                .pipeline(if draw.one_in(2) { 1 } else { 4 })
                .encryption(format!("{MARK} {name}"))
                .predictable_keys();
            match Box::pin(builder.connect()).await {
                Ok(client) => break client,
                Err(error) => stage.note(format!("{name} cannot connect: {error}")),
            }
            sleep(AGAIN).await;
        };
        let (user, id) = (client.user(), client.device().0);
        stage.note(format!("{name} runs at {ip}: device {id} of {user}"));
        stage.notes.lock().devices.insert(id, name.clone());
        Ok(Self {
            stage: Arc::clone(stage),
            keys: client.encryption()?,
            client,
            hardware,
            screens: BTreeMap::new(),
        })
    }

    /// Cuts the power. The old client reaches neither the network nor the returned store.
    pub fn crash(self, draw: &mut Draw) -> Hardware {
        let Hardware {
            region,
            person,
            store,
            ..
        } = &self.hardware;
        self.stage.net.kill(client_ip(*region, *person));
        let client = self.client.clone();
        tokio::spawn(async move { client.close().await });
        Hardware {
            store: store.crash(draw.below(store.local.loose() + 1)),
            ..self.hardware.clone()
        }
    }

    /// What a thief would get now.
    pub fn copy(&self) -> Stolen {
        Stolen {
            name: self.hardware.name.clone(),
            user: self.client.user(),
            keys: self.hardware.store.copy_of_keys(),
            ended_before: None,
        }
    }

    /// During `work`, all that nodes send to this device is held back.
    pub async fn deaf<T>(&self, work: impl Future<Output = T>) -> T {
        let ip = client_ip(self.hardware.region, self.hardware.person);
        let regions = self.stage.shape.nodes.into_iter().enumerate();
        let nodes = regions.flat_map(|(region, count)| (0..count).map(move |n| node_ip(region, n)));
        for node in nodes.clone() {
            self.stage.net.partition_one_way(node, ip);
        }
        let result = Box::pin(work).await;
        for node in nodes {
            self.stage.net.heal_one_way(node, ip);
        }
        result
    }

    /// As [`Stage::call`].
    pub fn call<T: Debug>(
        &self,
        what: impl Display,
        call: impl Future<Output = Result<T, ClientError>>,
    ) -> impl Future<Output = anyhow::Result<T>> {
        // The futures of the SDK are large, and callers hold many.
        self.stage
            .call(format!("{} {what}", self.hardware.name), Box::pin(call))
    }

    /// Creates a group with its home in this region, and adds these people.
    pub async fn create(&self, home: usize, members: &[PersonId]) -> anyhow::Result<GroupId> {
        let group = NewGroup {
            name: GROUP_NAME.into(),
            region: REGIONS[home % REGIONS.len()].into(),
            nick: format!("nick{}", self.hardware.person),
            ..NewGroup::default()
        };
        let create = async { Ok(self.keys.create_group(group).await?.id()) };
        let group = self.call("creates a group", create).await?;
        for &member in members {
            self.add(group, member).await?;
        }
        Ok(group)
    }

    pub async fn add(&self, group: GroupId, person: PersonId) -> anyhow::Result<u64> {
        let handle = self.client.group(group);
        let add = handle.add(self.stage.user(person), format!("nick{person}"));
        self.append(format!("adds p{person} to {group}"), add).await
    }

    /// Makes a member who waits for keys, as a link or an application does.
    pub async fn add_waiting(&self, group: GroupId, person: PersonId) -> anyhow::Result<u64> {
        let body = JoinBody {
            nick: format!("nick{person}"),
            role: 0,
        };
        let join = SendOptions {
            subject: Some(self.stage.user(person)),
            ..SendOptions::of(Kind::Join, body.encode_to_vec())
        };
        let handle = self.client.group(group);
        self.append(
            format!("lets p{person} wait in {group}"),
            handle.send_with(join),
        )
        .await
    }

    /// Lets in all who wait.
    pub async fn let_in(&self, group: GroupId) -> anyhow::Result<()> {
        let let_in = async {
            let waiting = self.keys.status(group).await?.waiting;
            self.keys.let_in(group, &waiting).await?;
            Ok(waiting)
        };
        self.call(format!("lets people into {group}"), let_in)
            .await
            .map(drop)
    }

    pub async fn leave(&self, group: GroupId) -> anyhow::Result<u64> {
        let handle = self.client.group(group);
        self.append(format!("leaves {group}"), handle.leave()).await
    }

    pub async fn restart_tree(&self, group: GroupId) -> anyhow::Result<()> {
        self.call(format!("restarts {group}"), self.keys.restart(group))
            .await
    }

    /// As [`Device::call`], for a call that makes an entry. Returns its seq.
    pub fn append(
        &self,
        what: String,
        call: impl Future<Output = Result<Sent, ClientError>>,
    ) -> impl Future<Output = anyhow::Result<u64>> {
        self.call(what, async { Ok(call.await?.seq) })
    }

    /// Sends a message, and waits for its seq.
    pub async fn say(&self, group: GroupId) -> anyhow::Result<u64> {
        let outcome = self.submit(group).await?;
        self.append(format!("writes in {group}"), outcome).await
    }

    /// Queues a message. The returned future records its outcome.
    pub async fn submit(
        &self,
        group: GroupId,
    ) -> anyhow::Result<impl Future<Output = Result<Sent, ClientError>> + Send + use<>> {
        let (stage, name) = (Arc::clone(&self.stage), &self.hardware.name);
        let message = stage.notes.lock().said.len();
        stage.notes.lock().said.push(Said {
            group,
            person: self.hardware.person,
            device: name.clone(),
            outcome: None,
        });
        stage.note(format!("{name} queues message {message} for {group}"));
        let options = SendOptions {
            // The signature covers them, so nodes must keep them, also if they are no members.
            mentions: (0..message % 3).map(|person| stage.user(person)).collect(),
            ..SendOptions::text(text_of(message))
        };
        let receipt = Box::pin(self.client.group(group).submit(options)).await?;
        Ok(async move {
            let result = receipt.await;
            let seq = result.as_ref().map(|sent| sent.seq);
            stage.note(format!("message {message}: {seq:?}"));
            stage.notes.lock().said[message].outcome = match &result {
                Ok(sent) => Some(Ok(*sent)),
                Err(ClientError::Fault(fault)) => Some(Err(fault.code)),
                Err(_) => None,
            };
            result
        })
    }

    /// Keeps a conversation open, whenever the user is in it.
    pub fn watch(&mut self, group: GroupId) {
        self.screens.entry(group).or_insert_with(|| {
            self.stage
                .note(format!("{} opens {group}", self.hardware.name));
            let shown = Arc::default();
            let task = tokio::spawn(show(self.client.group(group), Arc::clone(&shown)));
            Screen {
                shown,
                _task: AbortOnDropHandle::new(task),
            }
        });
    }
}

impl Drop for Device {
    fn drop(&mut self) {
        let (name, events) = (&self.hardware.name, self.keys.key_events().join("\n\t"));
        self.stage
            .note(format!("{name} stops, after these key events:\n\t{events}"));
    }
}

async fn show(group: Group, shown: Arc<Mutex<Shown>>) {
    loop {
        if let Ok(mut view) = group.view().await {
            *shown.lock() = shown_in(&view);
            while view.next().await.is_some() {
                *shown.lock() = shown_in(&view);
            }
        }
        sleep(2 * AGAIN).await;
    }
}

pub fn shown_in(view: &View) -> Shown {
    let messages = view.messages();
    let messages = messages.filter(|message| message.entry.kind() == Kind::Message);
    messages
        .map(|message| {
            let number = message.text.as_deref().and_then(message_in);
            let instead = || format!("{:?}, edit {:?}", message.unreadable, message.edited);
            (message.seq(), number.ok_or_else(instead))
        })
        .collect()
}
