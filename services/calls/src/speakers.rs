//! Decides which seats have a turn to send, and ranks the voices by the audio levels that their
//! senders report. A *seat* is one device in the call. Only a limited number of seats, those with a
//! *turn*, send.

use std::cmp::Reverse;
use std::time::{Duration, Instant};

use crate::media::Source;

/// The audio level, in dB, from which a packet counts as speech.
const SPEECH: i8 = -50;
/// A voice still counts as speaking during a pause of up to this length.
const PAUSE: Duration = Duration::from_millis(800);
/// A voice must be this many dB louder to overtake another in the ranking, so that two do not swap
/// all the time.
const LEAD: f32 = 4.0;

/// Distributes the `turns` to send. Each element of `seats` says whether the seat wants a turn, and
/// whether it has one. A seat keeps its turn while it wants it, and a free turn goes to the first
/// seat that waits.
pub fn give_turns(seats: &mut [(bool, &mut bool)], turns: usize) {
    let mut free = turns;
    for (wants, has) in seats.iter_mut() {
        **has &= *wants;
        free = free.saturating_sub(usize::from(**has));
    }
    for (_, has) in seats
        .iter_mut()
        .filter(|(wants, has)| *wants && !**has)
        .take(free)
    {
        **has = true;
    }
}

#[derive(Debug)]
struct Voice {
    source: Source,
    /// The average level of this voice while it speaks, in dB.
    level: f32,
    spoke: Option<Instant>,
}

impl Voice {
    fn speaks(&self, now: Instant) -> bool {
        self.spoke.is_some_and(|spoke| now - spoke < PAUSE)
    }
}

/// The ranked voices of a call: first those that are speaking, the loudest first, and then the
/// others, the most recent speaker first.
#[derive(Debug, Default)]
pub struct Speakers {
    voices: Vec<Voice>,
}

impl Speakers {
    /// Notes the level of a packet. True if the voice is new or begins to speak.
    pub fn hear(&mut self, source: Source, level: Option<i8>, now: Instant) -> bool {
        // A sender that reports no levels must have a chance to be heard.
        let level = level.unwrap_or(SPEECH);
        let is_speech = level >= SPEECH;
        let Some(voice) = self.voices.iter_mut().find(|voice| voice.source == source) else {
            self.voices.push(Voice {
                source,
                level: f32::from(level),
                spoke: is_speech.then_some(now),
            });
            return true;
        };
        if !is_speech {
            return false;
        }
        let begins = !voice.speaks(now);
        voice.level += (f32::from(level) - voice.level) * if begins { 1.0 } else { 0.1 };
        voice.spoke = Some(now);
        begins
    }

    /// Removes the voices for which `passes` is false, and returns the others in their new order.
    pub fn rank(&mut self, passes: impl Fn(Source) -> bool, now: Instant) -> Vec<Source> {
        self.voices.retain(|voice| passes(voice.source));
        self.voices
            .sort_by_key(|voice| (!voice.speaks(now)).then_some(Reverse(voice.spoke)));
        for next in 1..self.speaking(now).count() {
            let mut at = next;
            while at > 0 && self.voices[at].level > self.voices[at - 1].level + LEAD {
                self.voices.swap(at, at - 1);
                at -= 1;
            }
        }
        self.voices.iter().map(|voice| voice.source).collect()
    }

    /// The voices that are speaking now, in the order of the last ranking.
    pub fn speaking(&self, now: Instant) -> impl Iterator<Item = Source> {
        self.voices
            .iter()
            .filter(move |voice| voice.speaks(now))
            .map(|voice| voice.source)
    }
}

#[cfg(test)]
mod tests;
