//! Decides who sends, and what each seat gets. A *seat* is one device in the call, and a *picture*
//! is a video stream.

use std::time::{Duration, Instant};

use folkmoot_wire::limits::calls::{SENDERS, VOICES_TO_NODES};
use folkmoot_wire::proto::WantedPicture;

use super::Call;
use crate::budget::{self, Growth, VideoDemand};
use crate::layers::LayerOffer;
use crate::load::Load;
use crate::media::{LAYERS, Source, Track};
use crate::places;
use crate::seat::SeatConnection;
use crate::speakers;

/// After one of the pictures that a seat receives has dropped to a smaller layer, none of them
/// grows for this long.
const RECOVERY: Duration = Duration::from_secs(3);
/// Minimum bandwidth reserved for each voice, in bits a second, including all headers.
const VOICE_BITS: u64 = 56_000;
/// Maximum bits a second sent to one seat. It is also the assumed bandwidth of a seat that reports
/// nothing about its connection.
const MOST_BITS: u64 = 8_000_000;
/// The bits a second that a shared screen needs for each new slide, however little it sends in
/// between.
const SCREEN_BITS: u64 = 1_500_000;

impl Call {
    /// Chooses the seats that may send, and the voices and video layers that each seat here gets.
    pub(super) fn plan(&mut self, load: Load, now: Instant) {
        self.choose_senders(now);
        let senders = || self.seats.iter().filter(|seat| seat.is_sender);
        let delivers = |source: Source| {
            senders().any(|seat| seat.number == source.seat && seat.delivers(source.track, now))
        };
        let voices = self.speakers.rank(delivers, now);

        let mut pictures: Vec<(Source, LayerOffer)> = Vec::new();
        for seat in senders() {
            for track in [Track::Screen, Track::Camera] {
                let source = Source {
                    seat: seat.number,
                    track,
                };
                pictures.extend(seat.offer(track, now).map(|choice| (source, choice)));
            }
        }
        let is_here =
            |voice: &&Source| senders().any(|seat| seat.number == voice.seat && seat.is_here());
        let loudest = voices.iter().filter(is_here).take(VOICES_TO_NODES);
        self.voices_to_nodes = loudest.copied().collect();
        pictures.sort_by_cached_key(|(source, _)| {
            let rank = voices.iter().position(|voice| voice.seat == source.seat);
            (source.track != Track::Screen, rank.unwrap_or(usize::MAX))
        });

        let mut waiting = Vec::new();
        for seat in &mut self.seats {
            let Some(connection) = &mut seat.connection else {
                continue;
            };
            // A disconnected seat is sent nothing, so that no packets pile up for it.
            let is_up = connection.is_up(now);
            let is_for_it = |source: &Source| is_up && source.seat != seat.number;
            let heard: Vec<_> = voices
                .iter()
                .copied()
                .filter(is_for_it)
                .take(connection.voices.len())
                .map(|voice| (voice, 0))
                .collect();
            places::fill(&mut connection.voices, &heard, &connection.pictures);
            let offered = pictures.iter().filter(|(source, _)| is_for_it(source));
            let wanted =
                wanted_pictures(offered, seat.wanted.as_deref(), connection.pictures.len());
            let measured = connection.transport.egress.voice_rate(now);
            let voice_bits = measured.max(heard.len() as u64 * VOICE_BITS);
            assign_pictures(connection, &wanted, voice_bits, load, now);
            let unfed = connection
                .pictures
                .iter()
                .filter(|place| place.stream.layer() != Some(place.layer));
            waiting.extend(unfed.filter_map(|place| Some((place.source?, place.layer))));
        }
        for (source, layer) in waiting {
            self.need_key_frame(source, layer);
        }
        self.ask_for_key_frames(now);
        self.list_receivers();
    }

    fn choose_senders(&mut self, now: Instant) {
        let (mut here, mut turns) = (Vec::new(), SENDERS);
        for seat in &mut self.seats {
            if seat.is_here() {
                here.push((seat.wants_to_send(now), &mut seat.is_sender));
            } else {
                seat.is_sender &= seat.is_up(now);
                turns = turns.saturating_sub(usize::from(seat.is_sender));
            }
        }
        speakers::give_turns(&mut here, turns);
    }

    pub(super) fn senders(&self) -> usize {
        self.seats.iter().filter(|seat| seat.is_sender).count()
    }

    fn ask_for_key_frames(&mut self, now: Instant) {
        for seat in self.seats.iter_mut().filter(|seat| seat.is_sender) {
            for track in [Track::Camera, Track::Screen] {
                for layer in 0..LAYERS {
                    let layers = seat.received().map(|all| &mut all.tracks[track as usize]);
                    if !layers.is_some_and(|layers| layers.take_request(layer, now)) {
                        continue;
                    }
                    if let Some(connection) = &mut seat.connection {
                        connection
                            .transport
                            .change()
                            .ask_for_key_frame(track, layer);
                    } else if let Some(link) =
                        seat.node().and_then(|node| self.links.get_mut(&node))
                    {
                        let seat = seat.number;
                        link.ask_for_key_frame(Source { seat, track }, layer);
                    }
                }
            }
        }
    }
}

/// Returns at most `places` pictures (video streams) to send to a seat, each with its wanted height
/// in pixels, the most important first. If the seat has not said what it wants (`wanted` is
/// `None`), it gets the first of the `offered` ones.
fn wanted_pictures<'a>(
    offered: impl Iterator<Item = &'a (Source, LayerOffer)> + Clone,
    wanted: Option<&[WantedPicture]>,
    places: usize,
) -> Vec<(Source, LayerOffer, u32)> {
    let Some(wanted) = wanted else {
        let small = if offered.clone().count() <= 4 {
            360
        } else {
            180
        };
        let heights = std::iter::once(720).chain(std::iter::repeat(small));
        return offered
            .zip(heights)
            .map(|(&(source, choice), height)| (source, choice, height))
            .take(places)
            .collect();
    };
    let mut found: Vec<(Source, LayerOffer, u32)> = Vec::new();
    for picture in wanted {
        let source = Source {
            seat: picture.seat,
            track: if picture.screen {
                Track::Screen
            } else {
                Track::Camera
            },
        };
        if found.len() < places && found.iter().all(|(earlier, ..)| *earlier != source) {
            found.extend(
                offered
                    .clone()
                    .find(|(other, _)| *other == source)
                    .map(|(_, choice)| (source, *choice, picture.height)),
            );
        }
    }
    found
}

/// Assigns pictures to the places (outgoing streams) of `connection`, within the bandwidth that the
/// voices leave.
fn assign_pictures(
    connection: &mut SeatConnection,
    wanted: &[(Source, LayerOffer, u32)],
    voice_bits: u64,
    load: Load,
    now: Instant,
) {
    let wish = |(source, choice, height): &(Source, LayerOffer, u32)| VideoDemand {
        bits: choice.bits,
        top: choice.layer_for(*height),
        present: connection
            .pictures
            .iter()
            .find(|place| place.source == Some(*source))
            .map(|place| place.layer),
    };
    let wishes: Vec<VideoDemand> = wanted.iter().map(wish).collect();
    let is_recovering = connection
        .last_downgrade
        .is_some_and(|downgraded| now - downgraded < RECOVERY);
    let growth = match load {
        Load::Light if !is_recovering => Growth::Everything,
        Load::High if !is_recovering => Growth::SmallPictures,
        _ => Growth::Nothing,
    };
    let mut bits = connection
        .transport
        .egress
        .estimate()
        .unwrap_or(MOST_BITS)
        .min(MOST_BITS)
        .saturating_sub(voice_bits);
    if load == Load::Full && !is_recovering {
        let present: u64 = wishes
            .iter()
            .filter_map(|wish| wish.bits[wish.present?])
            .sum();
        bits = bits.min(present / 4 * 3);
    }
    let shares = budget::divide(bits, &wishes, growth);

    // A layer that stopped, or is no longer wanted, is no sign of too little bandwidth.
    let has_shrunk = |(wish, layer): (&VideoDemand, &Option<usize>)| {
        wish.present
            .map(|present| present.min(wish.top))
            .is_some_and(|due| wish.bits[due].is_some() && *layer < Some(due))
    };
    if wishes.iter().zip(&shares.layers).any(has_shrunk) {
        connection.last_downgrade = Some(now);
    }
    connection.lacks_bandwidth = shares.layers.contains(&None);
    let shown: Vec<_> = wanted
        .iter()
        .zip(&shares.layers)
        .filter_map(|((source, ..), layer)| Some((*source, (*layer)?)))
        .collect();
    let were_filled = Vec::from_iter(
        (0..connection.pictures.len()).filter(|n| connection.pictures[*n].source.is_some()),
    );
    places::fill(&mut connection.pictures, &shown, &connection.voices);
    for place in were_filled {
        if connection.pictures[place].source.is_none() {
            connection.transport.egress.discard_pictures(place);
        }
    }

    // Probes cost bandwidth, so they aim only at the rate that the node's load allows.
    let has_screen = wanted
        .iter()
        .any(|(source, ..)| source.track == Track::Screen);
    let smallest = |wish: &VideoDemand| wish.bits.into_iter().flatten().next();
    let pictures = match load {
        Load::Light if has_screen => shares.desired.max(SCREEN_BITS),
        Load::Light => shares.desired,
        Load::High => wishes.iter().filter_map(smallest).sum(),
        Load::VoicesOnly | Load::Full => 0,
    };
    let desired = match pictures {
        0 => 0,
        bits => (bits + bits / 4 + voice_bits).min(MOST_BITS),
    };
    connection.transport.egress.aim_at(desired, now);
}
