//! Divides the bandwidth of a seat among the video streams ("pictures") that it wants to receive.

use crate::media::LAYERS;

/// A video stream that a seat wants to receive.
#[derive(Debug, Clone, Copy)]
pub struct VideoDemand {
    /// The bit rate of each simulcast layer, in bits a second. `None` for a layer that does not
    /// arrive from the sender.
    pub bits: [Option<u64>; LAYERS],
    /// The largest layer that is useful to the seat.
    pub top: usize,
    /// The layer that the seat currently receives.
    pub present: Option<usize>,
}

impl VideoDemand {
    /// Returns the next layer above `layer` that arrives and is at most `top`, with its cost. If
    /// `layer` is `None`, the search begins at the smallest layer.
    fn above(&self, layer: Option<usize>) -> Option<(usize, u64)> {
        (layer.map_or(0, |layer| layer + 1)..=self.top)
            .find_map(|next| Some((next, self.cost(next)?)))
    }

    /// Returns the bandwidth to set aside for `layer`. A layer above the present one costs an extra
    /// reserve, or the layer would change with each small fluctuation of the rates.
    fn cost(&self, layer: usize) -> Option<u64> {
        let bits = self.bits[layer]?;
        Some(if Some(layer) > self.present {
            bits + bits / 8
        } else {
            bits
        })
    }
}

/// Which video streams may get more bandwidth than they have.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Growth {
    Nothing,
    /// Only new pictures, in their smallest layer.
    SmallPictures,
    Everything,
}

/// The result of [`divide`].
#[derive(Debug, PartialEq, Eq)]
pub struct Shares {
    /// The chosen layer for each wish. `None` means that the picture is not sent.
    pub layers: Vec<Option<usize>>,
    /// Bits a second that would satisfy all wishes in full.
    pub desired: u64,
}

/// Divides `bits` among `wishes`, which has the most important first. Each wish first gets its
/// smallest layer. Then the first wish gets the largest layer that fits, and then the others go up
/// in turn, one layer at a time.
pub fn divide(bits: u64, wishes: &[VideoDemand], growth: Growth) -> Shares {
    let mut given: Vec<Option<(usize, u64)>> = vec![None; wishes.len()];
    let step = |wish: &VideoDemand, has: Option<(usize, u64)>| {
        let (layer, cost) = wish.above(has.map(|(layer, _)| layer))?;
        Some((layer, cost, has.map_or(0, |(_, paid)| paid)))
    };
    let mut used = 0;
    let all = 0..wishes.len();
    let first = all.clone().take(1).cycle().take(LAYERS - 1);
    let others = all.clone().skip(1);
    for index in all.chain(first).chain(others.clone()).chain(others) {
        let wish = &wishes[index];
        let Some((layer, cost, paid)) = step(wish, given[index]) else {
            continue;
        };
        let needs = match (given[index], wish.present) {
            (None, None) => Growth::SmallPictures,
            (Some(_), present) if Some(layer) > present => Growth::Everything,
            _ => Growth::Nothing,
        };
        if growth >= needs && used - paid + cost <= bits {
            used = used - paid + cost;
            given[index] = Some((layer, cost));
        }
    }
    Shares {
        layers: given
            .iter()
            .map(|has| has.map(|(layer, _)| layer))
            .collect(),
        desired: wishes.iter().filter_map(|wish| wish.cost(wish.top)).sum(),
    }
}

#[cfg(test)]
mod tests;
