//! Decides whether a call rings for a user, in a session or by push. Nodes make this decision,
//! because the clock of a device can be wrong, and a laptop that wakes must not ring for an old
//! call.

use bytes::Bytes;
use folkmoot_chat::may_talk;
use folkmoot_ports::ClusterPort;
use folkmoot_wire::limits::calls::RING_MS;
use folkmoot_wire::proto::{
    GetMessages, GroupValue, MemberValue, NotifyAbout, RingAnswer, RunningCall, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, UserId};

use crate::consent::{Consent, consent_of};
use crate::{kinds, team};

/// A call that rings.
#[derive(Debug, Default)]
pub struct Ring {
    /// The seq of the message that causes the ringing: the call's own message, or a later one.
    pub seq: u64,
    /// How much longer the call rings, in milliseconds.
    pub left_ms: u32,
    /// The user id of the caller.
    pub caller: Bytes,
    pub caller_name: String,
}

/// Decides whether a running call rings for a member. `None`: the member's devices stay silent.
///
/// # Errors
/// When the rows of the group or of the user cannot be read.
pub async fn ring_of(
    cluster_port: &dyn ClusterPort,
    (id, group): (GroupId, &GroupValue),
    (user, member): (UserId, &MemberValue),
    call: RunningCall,
) -> Result<Option<Ring>, Fault> {
    let now_ms = cluster_port.wall_ms();
    let left_ms = |seq: u64| {
        let since_ms = match seq == call.seq {
            true => call.started_ms,
            false => call.rang_ms,
        };
        (since_ms + RING_MS).saturating_sub(now_ms).min(RING_MS)
    };
    let mut seqs = vec![call.seq, call.rang_seq];
    seqs.retain(|seq| *seq != 0 && left_ms(*seq) > 0);
    let authority = member.authority.unwrap_or_default();
    let is_muted = (member.self_.as_ref())
        .is_some_and(|own| own.muted || own.notify() == NotifyAbout::Nothing);
    if seqs.is_empty() || is_muted || may_talk(group, &authority, now_ms).is_err() {
        return Ok(None);
    }
    let wanted = GetMessages {
        group: id.to_bytes(),
        seqs,
        ..GetMessages::default()
    };
    let (found, answer, own) = tokio::join!(
        biased;
        cluster_port.messages(id, wanted, authority.visible_from),
        cluster_port.row(id, RowKey::Reaction(call.seq, user)),
        cluster_port.row(user.self_group(), RowKey::Own(id)),
    );
    let message = (found?.entries.into_iter())
        .filter(|entry| !entry.is_erased())
        .filter_map(|entry| entry.decode_header().ok())
        .filter(|message| message.mentions.contains(&user.to_bytes()))
        .max_by_key(|message| message.seq);
    let Some(message) = message else {
        return Ok(None);
    };
    let is_silenced = [answer?, own?]
        .into_iter()
        .flatten()
        .any(|row| match row.value {
            Some(row::Value::Reaction(own)) => own.ring_answer() != RingAnswer::None,
            Some(row::Value::Own(own)) => own.muted_until_ms > now_ms,
            _ => false,
        });
    let Some(caller) = UserId::from_slice(&message.sender)
        .ok()
        .filter(|_| !is_silenced)
    else {
        return Ok(None);
    };
    let is_welcome = match consent_of(cluster_port, user, caller).await? {
        Consent::Refused => false,
        Consent::Friend => true,
        // Otherwise anybody could make a stranger's phone ring by opening a conversation.
        Consent::Stranger => !authority.only_added || is_colleague(cluster_port, caller).await?,
    };
    Ok(is_welcome.then_some(Ring {
        seq: message.seq,
        left_ms: left_ms(message.seq) as u32,
        caller: message.sender,
        caller_name: message.nick,
    }))
}

async fn is_colleague(cluster_port: &dyn ClusterPort, user: UserId) -> Result<bool, Fault> {
    let person = kinds::person(cluster_port, user).await?;
    Ok(team::is_colleague(
        cluster_port.placement().state(),
        &person,
    ))
}
