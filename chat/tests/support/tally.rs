//! Checks that the reactions to each message, the votes in each poll and the shares of each red
//! packet are counted correctly.

use std::collections::BTreeMap;

use folkmoot_wire::proto::{PacketState, PacketValue, PollValue, Row, row};
use folkmoot_wire::row::{RowError, RowKey};

type Counts = BTreeMap<(u64, String), u64>;

/// The reactions among the rows of one group.
#[derive(Debug, Default)]
pub struct Tally {
    /// As the rows of the messages say.
    told: Counts,
    /// As the rows of the members give them.
    counted: Counts,
    /// Recalled messages, which may keep rows of the members.
    closed: Vec<u64>,
    polls: BTreeMap<u64, PollValue>,
    /// The choices of the members who voted, by message.
    votes: BTreeMap<u64, Vec<Vec<u32>>>,
    packets: BTreeMap<u64, PacketValue>,
    /// The shares of the members, by message.
    shares: BTreeMap<u64, Vec<u64>>,
}

impl Tally {
    /// Adds a row of any kind.
    ///
    /// # Errors
    /// When the key of the row is invalid.
    pub fn add(&mut self, row: &Row) -> Result<(), RowError> {
        match (RowKey::from_slice(&row.key)?, &row.value) {
            (RowKey::Reactions(seq), Some(row::Value::Reactions(all))) => {
                for count in &all.counts {
                    self.told.insert((seq, count.emoji.clone()), count.count);
                }
                if all.closed {
                    self.closed.push(seq);
                }
                if let Some(poll) = &all.poll {
                    self.polls.insert(seq, poll.clone());
                }
                if let Some(packet) = &all.packet {
                    self.packets.insert(seq, packet.clone());
                }
            }
            (RowKey::Reaction(seq, _), Some(row::Value::Reaction(own))) => {
                for reaction in own.reactions.iter().filter(|reaction| !reaction.removed) {
                    let key = (seq, reaction.emoji.clone());
                    *self.counted.entry(key).or_default() += 1;
                }
                if !own.choices.is_empty() {
                    let votes = self.votes.entry(seq).or_default();
                    votes.push(own.choices.clone());
                }
                if own.share_cents > 0 {
                    let shares = self.shares.entry(seq).or_default();
                    shares.push(own.share_cents);
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Describes a reaction, a poll or a red packet with a wrong count.
    #[must_use]
    pub fn wrong(mut self) -> Option<String> {
        if let Some(wrong) = self.wrong_poll().or_else(|| self.wrong_packet()) {
            return Some(wrong);
        }
        self.counted
            .retain(|(seq, _), _| !self.closed.contains(seq));
        let mut both = self.told.keys().chain(self.counted.keys());
        let wrong = both.find(|key| self.told.get(key) != self.counted.get(key))?;
        let (told, counted) = (self.told.get(wrong), self.counted.get(wrong));
        let (seq, emoji) = wrong;
        Some(format!(
            "message {seq} has {told:?} reactions {emoji}, but {counted:?} members reacted"
        ))
    }

    /// The money of a packet is what the members took, what the sender got back, and what is left.
    fn wrong_packet(&self) -> Option<String> {
        self.packets.iter().find_map(|(seq, packet)| {
            let none = Vec::new();
            let shares = self.shares.get(seq).unwrap_or(&none);
            let rules = packet.rules.clone().unwrap_or_default();
            let (count, cents) = (shares.len() as u64, shares.iter().sum::<u64>());
            let is_told = (u64::from(packet.taken), packet.taken_cents) == (count, cents);
            let shares_left = u64::from(rules.shares).checked_sub(count);
            let left = rules.cents.checked_sub(cents + packet.returned_cents);
            let fits = match (shares_left, left) {
                (Some(0), left) => left == Some(0),
                (Some(_), Some(0)) => packet.state() == PacketState::Ended,
                (Some(shares), Some(left)) => {
                    packet.state() != PacketState::Ended && left >= shares
                }
                _ => false,
            };
            (!is_told || !fits)
                .then(|| format!("red packet {seq} is {packet:?}, but its shares are {shares:?}"))
        })
    }

    /// Each member counts at most once for an option, and in most polls for one option only.
    fn wrong_poll(&self) -> Option<String> {
        self.polls.iter().find_map(|(seq, poll)| {
            let none = Vec::new();
            let all = self.votes.get(seq).unwrap_or(&none);
            let rules = poll.rules.unwrap_or_default();
            let mut counted = vec![0; rules.options as usize];
            for choices in all {
                let mut valid = choices.clone();
                valid.dedup();
                valid.retain(|choice| *choice < rules.options);
                if valid.len() != choices.len() || (choices.len() > 1 && !rules.several) {
                    return Some(format!("poll {seq} has the vote {choices:?} of one member"));
                }
                for choice in choices {
                    counted[*choice as usize] += 1;
                }
            }
            let (told, voters) = (&poll.votes, all.len() as u64);
            let is_wrong = *told != counted || poll.voters != voters;
            let voted = format!("{voters} members voted {counted:?}");
            let counts = format!("{told:?} of {} voters", poll.voters);
            is_wrong.then(|| format!("poll {seq} has the votes {counts}, but {voted}"))
        })
    }
}
