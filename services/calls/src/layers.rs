//! Tracks which simulcast layers of a track arrive, their bit rates, and when their sender is asked
//! for a key frame.

use std::time::{Duration, Instant};

use folkmoot_wire::proto::OfferedLayer;

use crate::media::{HEADER_BYTES, LAYERS, Track};

/// A layer without a packet for this long has stopped: browsers drop layers without notice.
const STOPPED: Duration = Duration::from_secs(1);
/// Replaces [`STOPPED`] for a shared screen, which seldom sends while nothing moves on it.
const SCREEN_STOPPED: Duration = Duration::from_secs(10);
/// Minimum interval between two requests for a key frame of a layer, however many seats watch it.
const KEY_FRAMES_EVERY: Duration = Duration::from_millis(500);
const MEASURED_OVER: Duration = Duration::from_secs(1);
/// The bit rate that is assumed for each layer until it has been measured.
const USUAL_BITS: [u64; LAYERS] = [150_000, 500_000, 1_500_000];
const USUAL_HEIGHTS: [u32; LAYERS] = [180, 360, 720];

#[derive(Debug, Default)]
struct Layer {
    last_packet: Option<Instant>,
    counted_since: Option<Instant>,
    bytes: u64,
    bits: Option<u64>,
    height: Option<u32>,
    needs_key_frame: bool,
    asked: Option<Instant>,
}

/// The state of the simulcast layers that arrive for one track.
#[derive(Debug)]
pub struct Layers {
    stopped_after: Duration,
    /// Set while the sender says that it still shares the track. A pause then does not count as a
    /// stop.
    pub is_held: bool,
    layers: [Layer; LAYERS],
}

/// A snapshot of the layers of a track, from which one is chosen for each receiver.
#[derive(Debug, Clone, Copy)]
pub struct LayerOffer {
    /// The bit rate of each layer, in bits a second. `None` for a layer that does not arrive.
    pub bits: [Option<u64>; LAYERS],
    heights: [u32; LAYERS],
}

impl LayerOffer {
    /// Reads the layers of a track as another node reports them.
    pub fn from_wire(layers: &[OfferedLayer]) -> Self {
        Self {
            bits: std::array::from_fn(|n| layers.get(n)?.bits),
            heights: std::array::from_fn(|n| layers.get(n).map_or(0, |layer| layer.height)),
        }
    }

    pub fn to_wire(self) -> Vec<OfferedLayer> {
        let layers = self.bits.into_iter().zip(self.heights);
        layers
            .map(|(bits, height)| OfferedLayer { bits, height })
            .collect()
    }

    /// The smallest arriving layer that looks sharp at `height`, or else the largest.
    pub fn layer_for(&self, height: u32) -> usize {
        let arriving = || (0..LAYERS).filter(|layer| self.bits[*layer].is_some());
        let sharp = arriving().find(|layer| self.heights[*layer] >= height - height / 4);
        sharp.or(arriving().next_back()).unwrap_or(0)
    }
}

impl Layers {
    pub fn new(track: Track) -> Self {
        let stopped_after = if track == Track::Screen {
            SCREEN_STOPPED
        } else {
            STOPPED
        };
        Self {
            stopped_after,
            is_held: false,
            layers: Default::default(),
        }
    }

    /// Records a packet. `height` is set if it begins a key frame. Returns true if the layer is new
    /// or had stopped.
    pub fn count(&mut self, layer: usize, bytes: usize, height: Option<u32>, now: Instant) -> bool {
        let is_new = !self.has(layer, now);
        let known_bits = self.bits(layer, now);
        let layer = &mut self.layers[layer];
        let since = layer.counted_since.filter(|_| !is_new);
        match since.map(|since| now - since) {
            Some(time) if time < MEASURED_OVER => {}
            time => {
                if let Some(time) = time {
                    let bits = layer.bytes * 8_000 / time.as_millis() as u64;
                    // Smooth the rate, so that a single key frame does not look like a lasting
                    // rise.
                    layer.bits = Some(known_bits.map_or(bits, |before| (2 * before + bits) / 3));
                }
                (layer.counted_since, layer.bytes) = (Some(now), 0);
            }
        }
        layer.bytes += (bytes + HEADER_BYTES) as u64;
        layer.last_packet = Some(now);
        if height.is_some() {
            (layer.height, layer.needs_key_frame) = (height, false);
        }
        is_new
    }

    /// Whether the layer has had a packet and has not stopped since.
    fn has(&self, layer: usize, now: Instant) -> bool {
        self.layers[layer]
            .last_packet
            .is_some_and(|last| self.is_held || now - last < self.stopped_after)
    }

    /// Returns the layer's bit rate. A held layer that has long sent nothing gets a low default, so
    /// that it does not keep the bandwidth of its last movement.
    fn bits(&self, layer: usize, now: Instant) -> Option<u64> {
        let layer = &self.layers[layer];
        let is_still = self.is_held && now - layer.last_packet? >= self.stopped_after;
        if is_still {
            Some(USUAL_BITS[0])
        } else {
            layer.bits
        }
    }

    /// Returns a snapshot of the layers that arrive now.
    pub fn choice(&self, now: Instant) -> LayerOffer {
        LayerOffer {
            bits: std::array::from_fn(|n| {
                self.has(n, now)
                    .then(|| self.bits(n, now).unwrap_or(USUAL_BITS[n]))
            }),
            heights: std::array::from_fn(|n| self.layers[n].height.unwrap_or(USUAL_HEIGHTS[n])),
        }
    }

    pub fn need_key_frame(&mut self, layer: usize) {
        self.layers[layer].needs_key_frame = true;
    }

    /// Whether to ask the sender for a key frame now. A request that comes too soon after the last
    /// one is postponed.
    pub fn take_request(&mut self, layer: usize, now: Instant) -> bool {
        let layer = &mut self.layers[layer];
        let is_due = layer.needs_key_frame
            && layer
                .asked
                .is_none_or(|asked| now - asked >= KEY_FRAMES_EVERY);
        if is_due {
            (layer.needs_key_frame, layer.asked) = (false, Some(now));
        }
        is_due
    }
}

#[cfg(test)]
mod tests;
