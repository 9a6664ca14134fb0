//! Raises a suspicion again if it has stayed undecided for too long.
//!
//! foca forgets its timers when this node takes another identity, so a member that was a suspect at
//! that moment would stay one. Answers to probes do not clear a suspect. Only a message of the
//! suspect itself does, and the suspect may never have learned of the suspicion. So the suspicion
//! is raised again and sent to the suspect.

use std::collections::BTreeMap;
use std::time::Duration;

use foca::{Incarnation, Member, State};
use folkmoot_wire::NodeId;

use crate::identity::Identity;

/// For each suspect: its identity, its incarnation, and since when it has been a suspect.
#[derive(Debug, Default)]
pub(super) struct SuspectTimeout(BTreeMap<NodeId, (Identity, Incarnation, Duration)>);

impl SuspectTimeout {
    /// Checks all members, and returns the suspicions that are older than `limit` and must be
    /// raised again. Each has a higher incarnation than the known one.
    pub(super) fn take_overdue<'a>(
        &mut self,
        members: impl Iterator<Item = &'a Member<Identity>>,
        limit: Duration,
        now: Duration,
    ) -> Vec<Member<Identity>> {
        let before = std::mem::take(&mut self.0);
        let mut overdue = Vec::new();
        for suspect in members.filter(|member| member.state() == State::Suspect) {
            let (id, incarnation) = (suspect.id(), suspect.incarnation());
            let since = match before.get(&id.node()) {
                Some((same, at, since)) if same == id && *at == incarnation => *since,
                _ => now,
            };
            if now.saturating_sub(since) > limit {
                let anew = incarnation.saturating_add(1);
                overdue.push(Member::new(id.clone(), anew, State::Suspect));
            } else {
                self.0.insert(id.node(), (id.clone(), incarnation, since));
            }
        }
        overdue
    }
}
