//! Whether a call rings for a user, in a session or by push. Nodes decide it, because the clock of a
//! device can be wrong, and a laptop that wakes must not ring for an old call.

use bytes::Bytes;
use folkmoot_chat::may_talk;
use folkmoot_wire::limits::calls::RING_MS;
use folkmoot_wire::proto::{
    GetMessages, GroupValue, MemberValue, NotifyAbout, RingAnswer, RunningCall, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, UserId};

use crate::consent::{Consent, consent_of};
use crate::{ClusterPort, kinds, team};

/// A call that rings.
#[derive(Debug, Default)]
pub struct Ring {
    pub left_ms: u32,
    pub caller: Bytes,
    pub caller_name: String,
}

/// `None`: the devices of this member stay silent.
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
    let left_ms = (call.started_ms + RING_MS)
        .saturating_sub(now_ms)
        .min(RING_MS);
    let authority = member.authority.unwrap_or_default();
    let is_muted = (member.self_.as_ref())
        .is_some_and(|own| own.muted || own.notify() == NotifyAbout::Nothing);
    if left_ms == 0 || is_muted || may_talk(group, &authority, now_ms).is_err() {
        return Ok(None);
    }
    let wanted = GetMessages {
        group: id.to_bytes(),
        seqs: vec![call.seq],
        ..GetMessages::default()
    };
    let (found, answer, own) = tokio::join!(
        biased;
        cluster_port.messages(id, wanted, authority.visible_from),
        cluster_port.row(id, RowKey::Reaction(call.seq, user)),
        cluster_port.row(user.self_group(), RowKey::Own(id)),
    );
    let message = found?.entries.pop().filter(|entry| !entry.is_erased());
    let message = message.and_then(|entry| entry.decode_header().ok());
    let Some(message) = message.filter(|message| message.mentions.contains(&user.to_bytes()))
    else {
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
        left_ms: left_ms as u32,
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
