//! The devices of the [audience](crate::sim::audience). The SDK would drop the signals of a group
//! that is not active, and would not ask for a group again after a refusal.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_transport::sim::{SimNet, SimOptions};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Activate, Resume};
use folkmoot_wire::version;
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::{PATIENCE, Raw};
use crate::sim::draw::Draw;
use crate::sim::invariants::signals::{Ban, Inbox, Role, SignalCheck, Viewer};
use crate::sim::net::{region_of, viewer_ip};
use crate::sim::world::World;

/// Pause between two sessions.
const AGAIN: Duration = Duration::from_millis(200);
/// After this many steps, a device asks again for the groups that it lacks.
const ASKS_EVERY: usize = 4;
/// A device reads nothing while it waits to write, and the checks need the time of each arrival.
const WRITE_WAIT: Duration = Duration::from_millis(100);

/// A device that sends counts and values, and tries to open all groups of the audience.
pub struct ViewerDevice {
    viewer: Viewer,
    token: String,
    net: SimNet,
    edges: Vec<SocketAddr>,
    draw: Draw,
    check: Arc<SignalCheck>,
}

impl ViewerDevice {
    /// A device without a connection.
    #[must_use]
    pub fn new(world: &World, viewer: Viewer, token: String, check: &Arc<SignalCheck>) -> Self {
        Self {
            viewer,
            token,
            net: world.net.clone(),
            edges: Vec::from_iter(world.machines.iter().map(|machine| machine.addr())),
            draw: Draw::of(world.plan.seed, &format!("viewer {}", viewer.number)),
            check: Arc::clone(check),
        }
    }

    /// Has one session after the other, each at any edge. Never returns.
    pub async fn live(mut self) {
        loop {
            self.session().await;
            sleep(AGAIN).await;
        }
    }

    async fn session(&mut self) -> Option<()> {
        let edge = *self.draw.pick(&self.edges)?;
        // In the region of the edge, so that no fault delays a frame.
        let ip = viewer_ip(region_of(edge.ip()), self.viewer.number);
        let host = self.net.host(ip, None, SimOptions::default());
        let connect = Raw::connect(&host, edge, self.token.clone(), &[version::SIGNALS]);
        let mut raw = timeout(PATIENCE, connect).await.ok()??;
        let mut inbox = Inbox::new(self.viewer, edge.ip());
        let steps = match self.viewer.ban {
            // A new session would hide that the old one has outlasted the ban.
            Ban::DuringFaults => usize::MAX,
            _ => 6 + self.draw.below(24),
        };
        // One at a time: the refusal of a second activation would not end the first one.
        let mut activation = None;
        let mut heard = Instant::now();
        for step in 0..steps {
            if activation.is_none()
                && step.is_multiple_of(ASKS_EVERY)
                && let Some(request) = self.activate(&inbox)
            {
                activation = Some(post(&mut raw, request).await?);
            }
            for group in self.check.groups {
                if let Some(signal) = self.check.new_signal(&inbox, group, step % 2 == 1) {
                    post(&mut raw, Request::SendSignal(signal)).await?;
                }
            }
            let next_step = Instant::now() + self.draw.between(300, 1_200);
            while let Ok(frame) = timeout_at(next_step, raw.frame()).await {
                let frame = frame?;
                activation = activation.filter(|id| *id != frame.id);
                heard = Instant::now();
                self.check.receive(&mut inbox, &frame.body?);
            }
            if heard.elapsed() > PATIENCE {
                break;
            }
        }
        Some(())
    }

    /// One request for both groups, whose homes differ: the nearer one waits while signals arrive.
    fn activate(&self, inbox: &Inbox) -> Option<Request> {
        let groups = self.check.groups.into_iter();
        let lacking = groups.filter(|group| !inbox.is_active(*group));
        let groups = Vec::from_iter(lacking.map(|group| Resume {
            group: group.to_bytes(),
            watch: matches!(self.viewer.role, Role::Watcher | Role::Visitor),
            ..Resume::default()
        }));
        match groups.is_empty() {
            true => None,
            false => Some(Request::Activate(Activate { groups })),
        }
    }
}

async fn post(raw: &mut Raw, request: Request) -> Option<u64> {
    timeout(WRITE_WAIT, raw.post(request)).await.ok()?
}
