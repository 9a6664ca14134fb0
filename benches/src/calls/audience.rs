//! The people of a measured call: real WebRTC connections, without codecs.

use std::time::Duration;

use anyhow::anyhow;
use folkmoot_calls::simple_client::{Client as Peer, Setup, Track};
use folkmoot_client::{Client, Code, Group, GroupId, NewGroup};
use folkmoot_wire::proto::to_forwarder::What;
use folkmoot_wire::proto::{CallSeat, WantedPicture, WantedPictures};
use tokio::time::{Instant, sleep};

use crate::peer::{self, Node};

/// The most cameras of a call.
pub(super) const CAMERAS: usize = 8;
/// The largest layer of a camera has 25 pictures a second, each in six packets.
pub(super) const PICTURE_PACKETS: f64 = 150.0;
pub(super) const PICTURE_BITS: usize = 1_300_000;
/// A new cluster takes calls within this time.
const READY: Duration = Duration::from_secs(60);

/// The users: first those with a camera, then the viewers.
pub(super) struct Members(Vec<Client>);

impl Members {
    pub(super) async fn connect(node: &Node, viewers: usize) -> anyhow::Result<Self> {
        let mut clients = Vec::new();
        for number in 0..CAMERAS + viewers {
            clients.push(peer::publisher(&[node], number).await?);
        }
        Ok(Self(clients))
    }

    pub(super) async fn new_group(&self) -> anyhow::Result<Group> {
        let group = NewGroup {
            name: "calls".to_owned(),
            nick: "owner".to_owned(),
            open: true,
            ..NewGroup::default()
        };
        Ok(self.0[0].create_group(group).await?)
    }
}

/// What has reached the viewers.
pub(super) struct Received {
    pub(super) packets: u64,
    /// Those of the largest layer.
    pub(super) large_packets: u64,
    /// At idle viewers.
    pub(super) discarded_bytes: u64,
}

struct Joined {
    peer: Peer,
    seat: u64,
    /// When it asked for the seat.
    asked: Instant,
}

/// Real clients have processors of their own. So the thread of this one gets the lowest priority,
/// which it inherits from the thread that starts it.
fn connect_in_background(peer: &mut Peer, seat: &CallSeat) -> anyhow::Result<()> {
    let connect = || {
        #[cfg(target_os = "linux")]
        rustix::process::nice(19)?;
        Ok(peer.connect(seat)?)
    };
    std::thread::scope(|scope| scope.spawn(connect).join())
        .map_err(|_| anyhow!("a client panicked"))?
}

/// One call, in a group of its own.
pub(super) struct Audience<'a> {
    members: &'a Members,
    group: GroupId,
    seq: u64,
    /// With their seats.
    cameras: Vec<(Peer, u64)>,
    viewers: Vec<Peer>,
}

impl<'a> Audience<'a> {
    pub(super) async fn start(
        members: &'a Members,
        cameras: usize,
        has_voice: bool,
    ) -> anyhow::Result<Self> {
        let (group, give_up) = (members.new_group().await?, Instant::now() + READY);
        let seq = loop {
            match group.start_call(true, &[]).await {
                Err(error)
                    if error.code() == Some(Code::UnknownRequest) && Instant::now() < give_up =>
                {
                    sleep(Duration::from_millis(200)).await;
                }
                started => break started?,
            }
        };
        let mut audience = Self {
            members,
            group: group.id(),
            seq,
            cameras: Vec::new(),
            viewers: Vec::new(),
        };
        let setup = Setup {
            microphone: has_voice,
            camera_layers: 3,
            picture_bytes: PICTURE_BITS / 8 / PICTURE_PACKETS as usize,
            picture_packets: [1, 2, 6],
            pictures: 0,
            ..Setup::voice(0)
        };
        for number in 0..cameras {
            let camera = audience.join(number, setup, Peer::offer).await?;
            audience.cameras.push((camera.peer, camera.seat));
        }
        Ok(audience)
    }

    async fn join(
        &self,
        member: usize,
        setup: Setup,
        offer_of: fn(&Peer) -> String,
    ) -> anyhow::Result<Joined> {
        let group = self.members.0[member].group(self.group);
        group.join(format!("member {member}")).await?;
        let (mut peer, asked) = (Peer::new(setup)?, Instant::now());
        let seat = group.join_call(self.seq, &offer_of(&peer), None).await?;
        connect_in_background(&mut peer, &seat)?;
        Ok(Joined {
            peer,
            seat: seat.seat,
            asked,
        })
    }

    /// With as many places as the app has at a desk.
    async fn join_viewer(&self, offer_of: fn(&Peer) -> String) -> anyhow::Result<Joined> {
        let setup = Setup {
            microphone: false,
            pictures: 16,
            ..Setup::voice(1)
        };
        self.join(CAMERAS + self.viewers.len(), setup, offer_of)
            .await
    }

    /// It reports about its line, as a browser does. Returns how long it waited for a picture.
    pub(super) async fn add_viewer(&mut self) -> anyhow::Result<Duration> {
        let Joined {
            peer: viewer,
            asked,
            ..
        } = self.join_viewer(Peer::offer).await?;
        let seen = viewer
            .wait_for(|seen| seen.count(0, Track::Camera) > 0)
            .await;
        seen.map_err(|seen| anyhow!("a viewer got no picture: {seen:?}"))?;
        self.viewers.push(viewer);
        Ok(asked.elapsed())
    }

    /// It reads no packet and reports nothing, so that the machine's cores stay with the node.
    pub(super) async fn add_idle_viewer(&mut self) -> anyhow::Result<()> {
        self.switch_cameras(false);
        let viewer = self.join_viewer(Peer::offer_without_reports).await?.peer;
        viewer.discard_media();
        let pictures = self.cameras.iter().map(|(_, seat)| WantedPicture {
            seat: *seat,
            height: 720,
            ..WantedPicture::default()
        });
        viewer.say(What::Pictures(WantedPictures {
            pictures: pictures.collect(),
        }));
        self.viewers.push(viewer);
        Ok(())
    }

    pub(super) fn switch_cameras(&self, on: bool) {
        for (camera, _) in &self.cameras {
            camera.limit_layers(if on { 3 } else { 0 });
        }
    }

    pub(super) fn received(&self) -> Received {
        let seen = Vec::from_iter(self.viewers.iter().map(Peer::seen));
        let large = seen
            .iter()
            .filter_map(|seen| seen.packets.get(&(0, Track::Camera, 2)));
        Received {
            packets: seen.iter().flat_map(|seen| seen.packets.values()).sum(),
            large_packets: large.sum(),
            discarded_bytes: seen.iter().map(|seen| seen.discarded_bytes).sum(),
        }
    }
}
