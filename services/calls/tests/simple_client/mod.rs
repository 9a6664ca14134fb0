//! A WebRTC client without codecs, for tests and benchmarks. It sends packets that look like Opus
//! and VP8, and counts those that arrive.

mod session;
pub(crate) mod wire;

use std::collections::BTreeMap;
use std::io;
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use folkmoot_wire::proto::{CallPlaces, CallSeat, CallView, SeatEnd, to_forwarder};
use parking_lot::Mutex;

use crate::media::LAYERS;
pub use crate::media::Track;
use session::Session;
use wire::Wire;

/// What a client offers.
#[derive(Debug, Clone, Copy)]
pub struct Setup {
    /// Its packets bear this, so that receivers know whose they are.
    pub mark: u32,
    /// It sends a voice.
    pub microphone: bool,
    /// 0 without a camera, 1 for a single stream, or up to 3 of 180, 360 and 720 pixels.
    pub camera_layers: usize,
    /// It shares a screen, with its sound if it has a microphone. Needs a camera.
    pub screen: bool,
    /// Its places for voices.
    pub voices: usize,
    /// Its places for pictures.
    pub pictures: usize,
    /// It has the data channel.
    pub channel: bool,
    /// The payload of a picture's packet, up to 1,100. Each layer sends 25 pictures a second.
    pub picture_bytes: usize,
    /// The packets of one picture in each layer. [`Seen::breaks`] ignores pictures of more than one.
    pub picture_packets: [usize; LAYERS],
}

impl Setup {
    /// A client of a voice call.
    pub fn voice(mark: u32) -> Self {
        Self {
            mark,
            microphone: true,
            camera_layers: 0,
            screen: false,
            voices: 4,
            pictures: 0,
            channel: true,
            picture_bytes: 200,
            picture_packets: [1; LAYERS],
        }
    }

    /// A client of a video call, with three layers and 8 places for pictures.
    pub fn video(mark: u32) -> Self {
        Self {
            camera_layers: 3,
            pictures: 8,
            ..Self::voice(mark)
        }
    }
}

/// What has reached a client.
#[derive(Debug, Clone, Default)]
pub struct Seen {
    /// The handshake is done.
    pub is_connected: bool,
    /// The forwarder has closed the connection, or it has failed.
    pub is_closed: bool,
    /// Packets by their sender's mark, track and layer.
    pub packets: BTreeMap<(u32, Track, usize), u64>,
    /// Packets at which a decoder would have stumbled: seq, time and the picture's number did not
    /// move together, or another source began without a key frame. A lost packet is none.
    pub breaks: u64,
    /// What it has dropped after [`Client::discard_media`].
    pub discarded_bytes: u64,
    /// The last one.
    pub view: Option<CallView>,
    /// The last one.
    pub places: Option<CallPlaces>,
    /// Why the seat ended.
    pub end: Option<SeatEnd>,
}

impl Seen {
    /// The packets of that sender's track, in all layers.
    pub fn count(&self, mark: u32, track: Track) -> u64 {
        self.packets
            .range((mark, track, 0)..=(mark, track, usize::MAX))
            .map(|(_, count)| count)
            .sum()
    }
}

/// One connection to a call, with a thread of its own. Dropping it closes the connection, without
/// leaving the call.
#[derive(Debug)]
pub struct Client {
    offer: String,
    session: Arc<Mutex<Session>>,
    thread: Option<JoinHandle<()>>,
}

impl Client {
    /// Makes the offer.
    ///
    /// # Errors
    ///
    /// The setup has neither a track nor a data channel.
    pub fn new(setup: Setup) -> io::Result<Self> {
        let (session, offer) = Session::new(setup)?;
        Ok(Self {
            offer,
            session: Arc::new(Mutex::new(session)),
            thread: None,
        })
    }

    /// The SDP for `JoinCall`.
    pub fn offer(&self) -> String {
        self.offer.clone()
    }

    /// The SDP for `JoinCall`, without congestion feedback (`transport-cc`). On a busy machine,
    /// that feedback would describe a weak connection, and the client's video would stop.
    pub fn offer_without_reports(&self) -> String {
        let lines = self.offer.split_inclusive('\n');
        String::from_iter(lines.filter(|line| !line.contains(" transport-cc")))
    }

    /// Connects over UDP to the answer's first candidate, and begins to send.
    ///
    /// # Errors
    ///
    /// The answer does not fit the offer, or the client has connected before.
    pub fn connect(&mut self, seat: &CallSeat) -> io::Result<()> {
        self.start(seat, Wire::udp(forwarder_address(seat)?)?)
    }

    /// Connects to the forwarder through TURN, on a stream without TLS. Blocks until the relay has
    /// answered.
    ///
    /// # Errors
    ///
    /// The relay refuses, the answer does not fit the offer, or the client has connected before.
    pub fn connect_through(&mut self, seat: &CallSeat, relay: TcpStream) -> io::Result<()> {
        self.start(seat, Wire::relay(relay, seat, forwarder_address(seat)?)?)
    }

    fn start(&mut self, seat: &CallSeat, mut wire: Wire) -> io::Result<()> {
        self.session.lock().accept(&seat.answer, wire.local)?;
        let session = self.session.clone();
        self.thread = Some(
            std::thread::Builder::new()
                .name("call-client".into())
                .spawn(move || {
                    let mut packet = None;
                    loop {
                        let next = session.lock().run(packet.as_deref(), &mut wire);
                        match next.and_then(|until| wire.receive(until)) {
                            Ok(next) => packet = next,
                            Err(_) => break,
                        }
                    }
                    session.lock().seen.is_closed = true;
                })?,
        );
        Ok(())
    }

    /// Sends a message as soon as the data channel is open.
    pub fn say(&self, what: to_forwarder::What) {
        self.session.lock().unsent.push_back(what);
    }

    /// Sets the level of its voice, from -127 (silence) to 0 dB. It begins at -30.
    pub fn set_level(&self, level: i8) {
        self.session.lock().level = level;
    }

    /// Sends only so many layers of the camera, as a browser does on a weak line.
    pub fn limit_layers(&self, layers: usize) {
        self.session.lock().layers = layers;
    }

    /// From now on, drops sound and pictures unread, which spares the processor of a benchmark.
    pub fn discard_media(&self) {
        self.session.lock().discards_media = true;
    }

    /// What has arrived so far.
    pub fn seen(&self) -> Seen {
        self.session.lock().seen.clone()
    }

    /// Waits until what has arrived meets a condition.
    ///
    /// # Errors
    ///
    /// After 30 seconds, with what has arrived.
    pub async fn wait_for(&self, condition: impl Fn(&Seen) -> bool) -> Result<Seen, Box<Seen>> {
        let until = Instant::now() + Duration::from_secs(30);
        loop {
            match self.seen() {
                seen if condition(&seen) => return Ok(seen),
                seen if Instant::now() > until => return Err(Box::new(seen)),
                _ => tokio::time::sleep(Duration::from_millis(10)).await,
            }
        }
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        self.session.lock().is_closing = true;
        // The thread has printed its panic, if it had one.
        _ = self.thread.take().map(JoinHandle::join);
    }
}

fn forwarder_address(seat: &CallSeat) -> io::Result<SocketAddr> {
    let address = seat.answer.lines().find_map(|line| {
        let mut words = line.strip_prefix("a=candidate:")?.split(' ').skip(4);
        Some(SocketAddr::new(
            words.next()?.parse().ok()?,
            words.next()?.parse().ok()?,
        ))
    });
    address.ok_or_else(|| io::Error::other("the answer has no candidate"))
}
