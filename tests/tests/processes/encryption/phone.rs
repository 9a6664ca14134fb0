//! The devices of these tests.

use std::assert_matches;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_client::proto::client_frame::Request;
use folkmoot_client::proto::server_frame::Body;
use folkmoot_client::proto::{EncryptedBody, GetKeyCopies, Hello, Kind, SealedEntry, Welcome};
use folkmoot_client::{
    Carrier, Client, Code, Encryption, Group, GroupId, KeyStore, LocalStore, MemoryStore, Message,
    NewGroup, Range, Record, Saved, StoreError, UserId, View,
};
use folkmoot_keys::{Device, Error, Header, Key, Sealed};
use folkmoot_wire::version;
use prost::Message as _;
use tokio::sync::Notify;
use tokio::time::timeout;

use crate::node::Node;
use crate::people::{builder, until};
use crate::raw::Raw;
use crate::tentative::PATIENCE;

/// What a device has stored. Clones share it.
#[derive(Clone, Default)]
pub struct Storage {
    memory: MemoryStore,
    /// The device stops at this moment: 0 is before its first write of keys, 1 after it, and so on.
    stops_at: Option<usize>,
    moments: Arc<AtomicUsize>,
    pub stopped: Arc<Notify>,
}

impl Storage {
    pub fn stopping_at(&self, moment: usize) -> Self {
        Self {
            memory: self.memory.clone(),
            stops_at: Some(moment),
            ..Self::default()
        }
    }

    async fn moment(&self) {
        if self.stops_at == Some(self.moments.fetch_add(1, Ordering::Relaxed)) {
            self.stopped.notify_one();
            std::future::pending::<()>().await;
        }
    }

    fn key_store(&self) -> Arc<dyn KeyStore> {
        self.memory.keys().expect("it keeps keys")
    }

    pub async fn copy(&self) -> Self {
        let mut copy = Self::default();
        copy.append(self.memory.saved().records())
            .await
            .expect("written");
        let values = self.key_store().load().await.expect("read").into_iter();
        let values = values.map(|(name, value)| (name, Some(value))).collect();
        copy.write(values).await.expect("written");
        copy
    }

    /// Whether any stored key decrypts a plain text message, as the node has it.
    pub async fn opens(&self, group: &Group, seq: u64) -> bool {
        let entry = entry(group, seq).await;
        let told = entry.decode_header().expect("a header");
        let body = EncryptedBody::decode(entry.body).expect("a body");
        let header = Header {
            group: *group.id().as_bytes(),
            sender: told.sender[..].try_into().expect("an id"),
            device: told.device,
            client_msg_id: told.client_msg_id[..].try_into().expect("an id"),
            kind: told.kind.cast_unsigned(),
            ..Header::default()
        };
        let sealed = Sealed {
            number: told.key,
            check: 0,
            salt: body.salt.to_vec(),
            sealed: body.r#box.to_vec(),
        };
        let values = self.key_store().load().await.expect("read");
        let device = Device::load(&values["device"], [1; 32]).expect("a device");
        let mut keys = values
            .values()
            .filter_map(|value| Key::try_from(&value[..]).ok());
        keys.any(|key| !matches!(device.open(&key, &header, &sealed), Err(Error::WrongKey)))
    }
}

#[async_trait]
impl LocalStore for Storage {
    async fn load(&mut self) -> Result<Saved, StoreError> {
        Ok(self.memory.saved())
    }

    async fn append(&mut self, records: Vec<Record>) -> Result<(), StoreError> {
        self.memory.append(records).await
    }

    fn keys(&self) -> Option<Arc<dyn KeyStore>> {
        Some(Arc::new(self.clone()))
    }
}

#[async_trait]
impl KeyStore for Storage {
    async fn load(&self) -> Result<BTreeMap<String, Bytes>, StoreError> {
        self.key_store().load().await
    }

    async fn write(&self, changes: Vec<(String, Option<Bytes>)>) -> Result<(), StoreError> {
        self.moment().await;
        self.key_store().write(changes).await?;
        self.moment().await;
        Ok(())
    }
}

/// A device that is on. It prints its key events if a test fails.
pub struct Phone {
    pub subject: &'static str,
    pub client: Client,
    pub keys: Encryption,
    pub storage: Storage,
}

impl Phone {
    pub async fn new(node: &Node, subject: &'static str) -> Self {
        Self::on(node, subject, &Storage::default()).await
    }

    pub async fn on(node: &Node, subject: &'static str, storage: &Storage) -> Self {
        let client = builder(node, subject, Carrier::WebSocket).store(storage.clone());
        let client = client
            .encryption("A phone")
            .connect()
            .await
            .expect("a session");
        Self {
            subject,
            keys: client.encryption().expect("turned on"),
            client,
            storage: storage.clone(),
        }
    }

    /// The first device of a user, and the recovery key.
    pub async fn with_keys(node: &Node, subject: &'static str) -> (Self, String) {
        let phone = Self::new(node, subject).await;
        // A new cluster enables the latest commands some seconds after its start.
        let key = until("keys", || async { phone.keys.set_up().await.ok() }).await;
        (phone, key)
    }

    pub async fn several<const N: usize>(node: &Node, subjects: [&'static str; N]) -> [Self; N] {
        let mut phones = Vec::new();
        for subject in subjects {
            phones.push(Self::with_keys(node, subject).await.0);
        }
        std::array::from_fn(|_| phones.remove(0))
    }

    /// Restarts this device: closes its client, and connects a new one with the same storage.
    pub async fn again(&self, node: &Node) -> Self {
        self.client.close().await;
        Self::on(node, self.subject, &self.storage).await
    }

    pub fn user(&self) -> UserId {
        self.client.user()
    }

    pub fn group(&self, group: GroupId) -> Group {
        self.client.group(group)
    }

    pub async fn group_with(&self, members: &[&Self]) -> Group {
        let new = NewGroup {
            name: "ward".into(),
            open: true,
            ..NewGroup::default()
        };
        let group = until("a group", || async {
            self.keys.create_group(new.clone()).await.ok()
        })
        .await;
        for member in members {
            group
                .add(member.user(), member.subject)
                .await
                .expect("added");
        }
        group
    }

    /// A session of this device without the SDK.
    pub async fn raw(&self, node: &Node) -> (Raw, Welcome) {
        let mut raw = Raw::connect(node, Carrier::WebSocket).await;
        let hello = Hello {
            version_min: 1,
            version_max: 1,
            token: node.at.token(self.subject),
            device: self.client.device().0,
            features: vec![version::ENCRYPTED.to_owned()],
            ..Hello::default()
        };
        match answer(&mut raw, Request::Hello(hello)).await {
            Body::Welcome(welcome) => (raw, welcome),
            other => panic!("no welcome: {other:?}"),
        }
    }

    /// Whether a history key in this device's storage opens its user's copy of the key of a message.
    pub async fn opens_copy(&self, node: &Node, group: &Group, seq: u64) -> bool {
        let number = entry(group, seq)
            .await
            .decode_header()
            .expect("a header")
            .key;
        let wanted = Request::GetKeyCopies(GetKeyCopies {
            group: group.id().to_bytes(),
            from: number,
            to: number,
        });
        let Body::KeyCopies(found) = answer(&mut self.raw(node).await.0, wanted).await else {
            panic!("no copies")
        };
        let values = self.storage.key_store().load().await.expect("read");
        let device = Device::load(&values["device"], [1; 32]).expect("a device");
        let key = device.open_copy(*group.id().as_bytes(), number, &found.copies[0].copy);
        assert_matches!(key, Ok(_) | Err(Error::WrongKey), "it has keys");
        key.is_ok()
    }

    pub async fn says(&self, group: GroupId, text: &str) -> u64 {
        let sent = timeout(PATIENCE, self.group(group).send(text)).await;
        sent.expect(text).expect(text).seq
    }

    /// Waits until the whole conversation has these lines.
    pub async fn sees(&self, group: GroupId, expected: &[&str]) {
        let mut view = self.group(group).view().await.expect("a view");
        while view.load_older(100).await.expect("a page") {}
        shows(&mut view, expected).await;
    }
}

impl Drop for Phone {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!(
                "--- {} {}\n{}",
                self.subject,
                self.client.device(),
                self.keys.key_events().join("\n")
            );
        }
    }
}

pub async fn answer(raw: &mut Raw, request: Request) -> Body {
    raw.ask(request).await.expect("written");
    loop {
        match raw.frame().await.expect("an answer") {
            body @ (Body::Welcome(_) | Body::GroupKeys(_) | Body::KeyCopies(_) | Body::Sent(_)) => {
                return body;
            }
            Body::Error(error) => panic!("{error:?}"),
            _ => {}
        }
    }
}

/// An entry as the node has it.
async fn entry(group: &Group, seq: u64) -> SealedEntry {
    let range = Range {
        after: seq - 1,
        limit: 1,
        ..Range::default()
    };
    group
        .history(range)
        .await
        .expect("the log")
        .entries
        .remove(0)
}

/// The text, or why there is none.
pub fn line(message: &Message) -> String {
    match message.unreadable {
        Some(reason) => format!("{reason:?}"),
        None => message.text.clone().unwrap_or_default(),
    }
}

pub fn lines(view: &View) -> Vec<String> {
    view.messages()
        .filter(|message| message.entry.kind() == Kind::Message)
        .map(line)
        .collect()
}

pub async fn shows(view: &mut View, expected: &[&str]) {
    reaches(
        view,
        lines,
        Vec::from_iter(expected.iter().map(ToString::to_string)),
    )
    .await;
}

pub async fn reaches<T: PartialEq + Debug>(
    view: &mut View,
    look: impl Fn(&View) -> T,
    expected: T,
) {
    let waiting = async { while look(view) != expected && view.next().await.is_some() {} };
    let _ = timeout(PATIENCE, waiting).await;
    assert_eq!(look(view), expected);
}

#[track_caller]
pub fn is_refused<T: Debug>(result: folkmoot_client::Result<T>, code: Code, words: &str) {
    let error = result.expect_err(words);
    assert!(
        error.code() == Some(code) && error.to_string().contains(words),
        "{error:?}"
    );
}
