//! Assigns sources to the receiving tracks of a seat. A *seat* is one device in a call, and a
//! *source* is one track that a seat sends.

use crate::media::Source;
use crate::stream::Stream;

/// A track on which the client receives. It carries one source at a time.
#[derive(Debug)]
pub struct Place {
    pub mid: String,
    pub source: Option<Source>,
    /// The layer that this place should show. `stream` has the layer that it actually shows.
    pub layer: usize,
    pub stream: Stream,
}

impl Place {
    pub fn new(mid: String) -> Self {
        Self {
            mid,
            source: None,
            layer: 0,
            stream: Stream::default(),
        }
    }
}

/// Puts the `wanted` sources with their layers into `places`. A source that has a place keeps it,
/// since a move would cost a key frame.
///
/// `partners` are the seat's places of the other kind (audio or video). A browser keeps the nth
/// voice in sync with the nth picture, so a new source gets the same index as its sender's matching
/// track, if possible.
pub fn fill(places: &mut [Place], wanted: &[(Source, usize)], partners: &[Place]) {
    for place in places.iter_mut() {
        match wanted
            .iter()
            .find(|(source, _)| place.source == Some(*source))
        {
            Some((_, layer)) => place.layer = *layer,
            None => {
                place.source = None;
                place.stream.interrupt();
            }
        }
    }
    let partner = |index: usize| partners.get(index).and_then(|place| place.source);
    for only_beside in [true, false] {
        for &(source, layer) in wanted {
            if places.iter().any(|place| place.source == Some(source)) {
                continue;
            }
            let is_half = |other: Source| {
                other.seat == source.seat
                    && other.track.is_of_screen() == source.track.is_of_screen()
            };
            let free = (places.iter_mut().enumerate())
                .filter(|(index, place)| {
                    place.source.is_none() && (!only_beside || partner(*index).is_some_and(is_half))
                })
                .min_by_key(|(index, _)| partner(*index).is_some());
            if let Some((_, place)) = free {
                (place.source, place.layer) = (Some(source), layer);
            }
        }
    }
}

#[cfg(test)]
mod tests;
