//! Divides the bandwidth of a seat among the pictures that it wants.

use crate::media::LAYERS;

/// A picture that a seat wants.
#[derive(Debug, Clone, Copy)]
pub struct Wish {
    /// Bits a second of the layers that arrive.
    pub bits: [Option<u64>; LAYERS],
    /// The largest layer that is of use.
    pub top: usize,
    /// The layer that it has now.
    pub present: Option<usize>,
}

impl Wish {
    /// The next arriving layer above `layer`, with its cost.
    fn above(&self, layer: Option<usize>) -> Option<(usize, u64)> {
        (layer.map_or(0, |layer| layer + 1)..=self.top)
            .find_map(|next| Some((next, self.cost(next)?)))
    }

    /// A step upwards needs a reserve, or the picture would change with each wobble of the rates.
    fn cost(&self, layer: usize) -> Option<u64> {
        let bits = self.bits[layer]?;
        Some(if Some(layer) > self.present {
            bits + bits / 8
        } else {
            bits
        })
    }
}

/// The pictures that may get more bandwidth than they have.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Growth {
    Nothing,
    /// New pictures, in their smallest layer.
    SmallPictures,
    Everything,
}

/// The result of a division.
#[derive(Debug, PartialEq, Eq)]
pub struct Shares {
    /// For each wish. `None`: the picture stops.
    pub layers: Vec<Option<usize>>,
    /// Bits a second that all wishes would take.
    pub desired: u64,
}

/// Gives each wish its smallest layer, then the first one all that it can get, and then the others
/// one step after the other. `wishes` has the most important first.
pub fn divide(bits: u64, wishes: &[Wish], growth: Growth) -> Shares {
    let mut given: Vec<Option<(usize, u64)>> = vec![None; wishes.len()];
    let step = |wish: &Wish, has: Option<(usize, u64)>| {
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
