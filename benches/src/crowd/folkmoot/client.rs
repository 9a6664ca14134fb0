//! A minimal client: without a store, a timeline or a clock.

use std::cell::RefCell;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_client::{GroupId, UserId};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_transport::{Connection, Dial, FrameRecv, FrameSend, FramedStream};
use folkmoot_wire::ClientMsgId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Activate, Activated, ClientFrame, Content, CreateGroup, Hello, JoinBody, Kind, Ping, Resume,
    SealedEntry, Send, ServerFrame,
};
use futures_util::future::try_join_all;
use prost::Message;
use tokio::sync::{Semaphore, oneshot};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, sleep_until};

use super::known::Known;
use crate::crowd::{Listener, Speaker};
use crate::load::payload::{Payloads, tag_of};
use crate::peer::Tag;

/// Maximum number of open requests. An edge refuses more.
pub(super) const OPEN: usize = 400;
/// Repetitions of a request after temporary errors, and the pause before each.
const RETRIES: usize = 10;
const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// The key of the text in a `Content`, and its length: 256.
const TEXT: &[u8] = &[0x0a, 0x80, 0x02];

/// Numbers requests and messages.
pub(super) struct Numbers {
    /// The latest stamp of the edge, for message ids.
    stamp: u64,
    next: u64,
}

impl Numbers {
    fn frame(&mut self, request: Request) -> Bytes {
        self.numbered(request).1
    }

    /// Numbers a request.
    pub(super) fn numbered(&mut self, request: Request) -> (u64, Bytes) {
        let id = self.next;
        self.next += 1;
        let frame = ClientFrame {
            id,
            request: Some(request),
        };
        (id, frame.encode_to_vec().into())
    }

    fn send(&mut self, group: GroupId, kind: Kind, body: Vec<u8>) -> Bytes {
        let send = self.entry(group, kind, body);
        self.frame(Request::Send(send))
    }

    fn message_id(&self) -> Bytes {
        ClientMsgId::new(Hlc::from_u64(self.stamp), self.next).to_bytes()
    }

    /// Creates an entry. All entries come from one device and use the numbers of their
    /// requests.
    pub(super) fn entry(&self, group: GroupId, kind: Kind, body: Vec<u8>) -> Send {
        Send {
            group: group.to_bytes(),
            client_msg_id: self.message_id(),
            kind: kind as i32,
            body: body.into(),
            ..Send::default()
        }
    }
}

/// A session.
pub(crate) struct Session {
    /// The user of this session.
    pub(crate) user: UserId,
    /// Keeps the connection open.
    pub(super) connection: Arc<dyn Connection>,
    pub(super) tx: Box<dyn FrameSend>,
    pub(crate) rx: Box<dyn FrameRecv>,
    pub(super) numbers: Numbers,
}

impl Session {
    pub(crate) async fn hello(
        dial: &dyn Dial,
        addr: SocketAddr,
        token: String,
        device: u64,
    ) -> anyhow::Result<Self> {
        let connection = dial.dial_client(addr, "127.0.0.1").await?;
        let FramedStream { mut tx, mut rx } = connection.open().await?;
        let mut numbers = Numbers { stamp: 0, next: 1 };
        let hello = Hello {
            version_min: 1,
            version_max: 1,
            token,
            device,
            client: "folkmoot-bench".into(),
            ..Hello::default()
        };
        tx.send(numbers.frame(Request::Hello(hello))).await?;
        let frame = rx
            .recv()
            .await?
            .context("the edge has closed the connection")?;
        let welcome = match ServerFrame::decode(frame)?.body {
            Some(Body::Welcome(welcome)) => welcome,
            Some(Body::Error(error)) => bail!("refused: {} ({})", error.name, error.message),
            other => bail!("unexpected answer to a Hello: {other:?}"),
        };
        numbers.stamp = welcome.stamp;
        Ok(Self {
            user: UserId::from_slice(&welcome.user)?,
            connection,
            tx,
            rx,
            numbers,
        })
    }

    /// Sends a request; returns its number.
    pub(crate) async fn begin(&mut self, request: Request) -> anyhow::Result<u64> {
        let frame = self.numbers.frame(request);
        self.tx.send(frame).await?;
        Ok(self.numbers.next - 1)
    }

    /// The next frame.
    pub(super) async fn frame(&mut self) -> anyhow::Result<Bytes> {
        self.rx
            .recv()
            .await?
            .context("the edge has closed the connection")
    }

    /// Sends a request and waits for the answer, which may be an error.
    async fn answer(&mut self, frame: Bytes) -> anyhow::Result<Body> {
        let id = self.numbers.next - 1;
        self.tx.send(frame).await?;
        loop {
            let frame = ServerFrame::decode(self.frame().await?)?;
            if frame.id == id {
                return frame.body.context("an answer is empty");
            }
        }
    }

    /// Sends a request and waits for the answer. Fails if the answer is an error.
    async fn ask(&mut self, frame: Bytes) -> anyhow::Result<Body> {
        match self.answer(frame).await? {
            Body::Error(error) => bail!("refused: {} ({})", error.name, error.message),
            body => Ok(body),
        }
    }

    /// Sends the request that `make` builds from a new message id, and repeats it after temporary
    /// errors. Returns the seq of its entry.
    pub(crate) async fn write(
        &mut self,
        make: impl FnOnce(Bytes) -> Request,
    ) -> anyhow::Result<u64> {
        let request = make(self.numbers.message_id());
        let mut retries = 0;
        loop {
            let frame = self.numbers.frame(request.clone());
            match self.answer(frame).await? {
                Body::Sent(sent) => return Ok(sent.seq),
                Body::Error(error) if error.temporary && retries < RETRIES => retries += 1,
                other => bail!("unexpected answer to a new entry: {other:?}"),
            }
            sleep(RETRY_PAUSE).await;
        }
    }

    /// Creates an open group.
    pub(super) async fn create(&mut self) -> anyhow::Result<GroupId> {
        let create = self.numbers.frame(Request::CreateGroup(CreateGroup {
            client_msg_id: self.numbers.message_id(),
            name: "bench".to_owned(),
            nick: "owner".to_owned(),
            open: true,
            ..CreateGroup::default()
        }));
        match self.ask(create).await? {
            Body::GroupCreated(created) => Ok(GroupId::from_slice(&created.group)?),
            other => bail!("unexpected answer to a new group: {other:?}"),
        }
    }

    /// Returns the seq of the entry; 0: the join wrote no entry.
    pub(crate) async fn join(&mut self, group: GroupId, nick: &str) -> anyhow::Result<u64> {
        let body = JoinBody {
            nick: nick.to_owned(),
            role: 0,
        };
        let join = self.numbers.send(group, Kind::Join, body.encode_to_vec());
        match self.ask(join).await? {
            Body::Sent(sent) => Ok(sent.seq),
            other => bail!("unexpected answer to a join: {other:?}"),
        }
    }

    pub(crate) async fn leave(&mut self, group: GroupId) -> anyhow::Result<()> {
        let leave = self.numbers.send(group, Kind::Leave, Vec::new());
        match self.ask(leave).await? {
            Body::Sent(_) => Ok(()),
            other => bail!("unexpected answer to a leave: {other:?}"),
        }
    }

    /// Returns the edge's answer about the group.
    pub(crate) async fn activate(&mut self, group: GroupId) -> anyhow::Result<Activated> {
        let resume = Resume {
            group: group.to_bytes(),
            ..Resume::default()
        };
        let groups = vec![resume];
        let activate = self.numbers.frame(Request::Activate(Activate { groups }));
        match self.ask(activate).await? {
            Body::Activated(told) if told.error.is_none() => Ok(told),
            other => bail!("unexpected answer to an activation: {other:?}"),
        }
    }
}

/// A listener.
pub(super) struct Ear {
    pub(super) session: Session,
    heartbeat: Instant,
}

impl Ear {
    pub(super) fn of(session: Session) -> Self {
        Self {
            session,
            heartbeat: Instant::now() + folkmoot_wire::limits::HEARTBEAT,
        }
    }

    pub(super) fn boxed(self) -> Box<dyn Listener> {
        Box::new(self)
    }

    /// Keeps the session alive while others connect, which can take minutes.
    pub(super) fn park(mut self) -> Parked {
        let (stop, stopped) = oneshot::channel();
        let task = tokio::spawn(async move {
            let mut heard = Vec::new();
            tokio::select! {
                biased;
                early = self.hear(&mut heard) => {
                    early?;
                    bail!("received a message before the first was sent")
                }
                _ = stopped => Ok(self),
            }
        });
        Parked { stop, task }
    }

    async fn beat(&mut self) -> anyhow::Result<()> {
        self.heartbeat = Instant::now() + folkmoot_wire::limits::HEARTBEAT;
        self.session.begin(Request::Ping(Ping {})).await?;
        Ok(())
    }
}

/// A listener that waits for the measurement.
pub(super) struct Parked {
    /// Dropping it ends the task.
    stop: oneshot::Sender<()>,
    task: JoinHandle<anyhow::Result<Ear>>,
}

impl Parked {
    pub(super) fn resume(self) -> impl Future<Output = anyhow::Result<Ear>> {
        drop(self.stop);
        async move { self.task.await? }
    }

    pub(super) async fn resume_all(all: Vec<Self>) -> anyhow::Result<Vec<Ear>> {
        try_join_all(all.into_iter().map(Self::resume)).await
    }
}

#[async_trait]
impl Listener for Ear {
    async fn hear(&mut self, heard: &mut Vec<Tag>) -> anyhow::Result<()> {
        while heard.is_empty() {
            let frame = tokio::select! {
                biased;
                frame = self.session.rx.recv() => frame?,
                () = sleep_until(self.heartbeat) => {
                    self.beat().await?;
                    continue;
                }
            };
            let frame = frame.context("the edge has closed the connection")?;
            let tags = DELIVERED.with_borrow_mut(|known| known.read(frame, read))?;
            heard.extend_from_slice(&tags);
        }
        Ok(())
    }
}

thread_local! {
    static DELIVERED: RefCell<Known<Arc<[Tag]>>> = const { RefCell::new(Known::new()) };
}

fn read(frame: Bytes) -> anyhow::Result<Arc<[Tag]>> {
    let mut tags = Vec::new();
    match ServerFrame::decode(frame)?.body {
        Some(Body::Deliver(deliver)) => {
            for entry in &deliver.entries {
                tags.extend(tag(entry)?);
            }
        }
        Some(Body::Gap(_)) => bail!("a listener was too slow, and has a gap"),
        Some(Body::Closing(closing)) => bail!("closed: {}", closing.reason),
        _ => {}
    }
    Ok(tags.into())
}

/// The number of the message in an entry; `None`: the entry is a join.
pub(super) fn tag(entry: &SealedEntry) -> anyhow::Result<Option<Tag>> {
    if let Some(payload) = entry.body.strip_prefix(TEXT) {
        return Ok(tag_of(payload));
    }
    let header = entry.decode_header().context("a header")?;
    match header.kind() {
        Kind::Message => bail!("received a message that was never sent"),
        _ => Ok(None),
    }
}

/// The speaker.
pub(super) struct Mouth {
    _connection: Arc<dyn Connection>,
    tx: Box<dyn FrameSend>,
    numbers: Numbers,
    /// The group of the next message.
    pub(super) group: GroupId,
    payloads: Payloads,
    /// Free places for open requests.
    room: Arc<Semaphore>,
    /// The reason why the speaker had to stop.
    refused: oneshot::Receiver<anyhow::Error>,
}

impl Mouth {
    pub(super) fn of(session: Session, group: GroupId) -> Self {
        let (refuse, refused) = oneshot::channel();
        let rx = session.rx;
        let room = Arc::new(Semaphore::new(OPEN));
        let answered = Arc::clone(&room);
        tokio::spawn(async move {
            let why = answers(rx, &answered).await;
            answered.close();
            // The speaker is gone.
            let _ = refuse.send(why);
        });
        Self {
            _connection: session.connection,
            tx: session.tx,
            numbers: session.numbers,
            group,
            payloads: Payloads::new(),
            room,
            refused,
        }
    }
}

impl Mouth {
    /// Waits until the edge has answered all requests.
    pub(super) async fn answered(&mut self) -> anyhow::Result<()> {
        match self.room.acquire_many(OPEN as u32).await {
            Ok(_) => Ok(()),
            Err(_) => Err((&mut self.refused).await?),
        }
    }
}

/// Reads answers until one is an error.
async fn answers(mut rx: Box<dyn FrameRecv>, room: &Semaphore) -> anyhow::Error {
    loop {
        let frame = match rx.recv().await {
            Ok(Some(frame)) => frame,
            Ok(None) => return anyhow::anyhow!("the edge has closed the connection"),
            Err(error) => return error.into(),
        };
        match ServerFrame::decode(frame).map(|frame| frame.body) {
            Ok(Some(Body::Error(error))) => {
                return anyhow::anyhow!("refused: {} ({})", error.name, error.message);
            }
            Ok(Some(Body::Sent(_))) => room.add_permits(1),
            Ok(_) => {}
            Err(error) => return error.into(),
        }
    }
}

#[async_trait]
impl Speaker for Mouth {
    async fn say(&mut self, tag: Tag) -> anyhow::Result<()> {
        match self.room.acquire().await {
            Ok(permit) => permit.forget(),
            Err(_) => return Err((&mut self.refused).await?),
        }
        let content = Content {
            text: self.payloads.of(tag).to_owned(),
            ..Content::default()
        };
        let body = content.encode_to_vec();
        let frame = self.numbers.send(self.group, Kind::Message, body);
        Ok(self.tx.send(frame).await?)
    }
}
