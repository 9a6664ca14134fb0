//! Sends red packets (gifts of money that members share), and takes shares out of them.

use bytes::Bytes;
use folkmoot_actions::team;
use folkmoot_wire::entry::{APPEND_PACKET, holds};
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Append, Balance, Content, Packet, PacketRules, Payment, PaymentStep, Refuse, SendPacket, Take,
    TakeShare, command, outcome,
};
use folkmoot_wire::row::PAYMENT_ID_LEN;
use folkmoot_wire::text::check_length;
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, limits};
use prost::Message;

use super::answer::Reply;
use super::arguments::{check_count, group_id, invalid};
use super::send::{check_id, new_append};
use crate::session::send_queue::reply_to;
use crate::session::{Session, refuse_rejected};

/// Sends a red packet: reserves its money in the ledger, and then posts its message.
pub(super) async fn send(session: &Session, request: SendPacket) -> Reply {
    let group = group_id(&request.group)?;
    check_id(&request.client_msg_id)?;
    check(&request)?;
    if let Err(refusal) = admit(session, group).await {
        return refuse_unless_sent(session, group, &request, refusal).await;
    }
    let payment = payment(session, &request);
    let append = append(session, &request, &payment)?;
    let ledger = &session.core.ledger;
    ledger.pay(&payment).await?;
    let outcome = session.post(group, append).await;
    let reply = outcome.and_then(reply_to);
    if reply.as_ref().is_err_and(|fault| frees_money(fault.code)) {
        let release = Payment {
            step: PaymentStep::Release as i32,
            ..payment
        };
        // If the release fails, the reservation expires by itself.
        if let Err(fault) = ledger.pay(&release).await {
            tracing::debug!(%fault, "the money for a refused red packet returns later");
        }
    }
    reply
}

/// Whether this error proves that no attempt of the packet is committed, now or later.
fn frees_money(code: Code) -> bool {
    match code {
        Code::Muted => true,
        // After `expired`, nobody knows whether an earlier attempt was paid.
        Code::Expired => false,
        code => !code.temporary() && (code as u32) < Code::Busy as u32,
    }
}

/// Fails if red packets are turned off, or the user is not a member.
async fn admit(session: &Session, group: GroupId) -> Result<(), Fault> {
    team::require_on(session.port().placement().state(), team::PACKETS)?;
    session.visible_from(group).await.map(drop)
}

/// Answers with `refusal`, unless an earlier attempt of this packet was committed and paid, which
/// only the home knows. The home also refuses an attempt that is still in transit. The home
/// is not asked if `refusal` is temporary, or the session is a visitor's.
async fn refuse_unless_sent(
    session: &Session,
    group: GroupId,
    request: &SendPacket,
    refusal: Fault,
) -> Reply {
    if refusal.code.temporary() || session.recipient.is_visitor {
        return Err(refusal);
    }
    let op = command::Op::Refuse(Refuse {
        sender: session.user.to_bytes(),
        device: session.device.0,
        client_msg_id: request.client_msg_id.clone(),
        ..Refuse::default()
    });
    let outcome = session.port().propose(group, op).await;
    match outcome.and_then(reply_to) {
        // No attempt was committed, there is no such group, or its shard does not know the command.
        Err(fault)
            if matches!(
                fault.code,
                Code::Forbidden | Code::NotFound | Code::UnknownRequest
            ) =>
        {
            // The home does not tell a sender whom it no longer knows that the id has expired.
            let now_ms = session.port().wall_ms();
            let is_expired = ClientMsgId::from_slice(&request.client_msg_id)
                .is_ok_and(|id| id.stamp().millis() + limits::DEDUP_WINDOW_MS < now_ms);
            match is_expired {
                true => Err(Code::Expired.into()),
                false => Err(refusal),
            }
        }
        reply => reply,
    }
}

fn check(request: &SendPacket) -> Result<(), Fault> {
    let (shares, cents) = (u64::from(request.shares), request.cents);
    if shares == 0 || cents < shares {
        return Err(invalid("a share must have at least one cent"));
    }
    check_count(
        "shares",
        request.shares as usize,
        limits::PACKET_SHARES_MAX as usize,
    )?;
    let max = shares * limits::PACKET_SHARE_CENTS_MAX;
    if cents > max {
        let detail = format!("cents: {cents}, at most {max} for {shares} shares");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    check_length("greeting", &request.greeting, limits::PACKET_GREETING_MAX)?;
    let max = limits::PACKET_LIFE.as_secs();
    if u64::from(request.seconds) > max {
        return Err(invalid(format!("seconds: at most {max}")));
    }
    Ok(())
}

/// Builds the payment that reserves the money for a packet. A repeated request gets the same id, so
/// that the user pays once.
fn payment(session: &Session, request: &SendPacket) -> Payment {
    let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 red packet");
    hasher.update(session.user.as_bytes());
    hasher.update(&session.device.0.to_be_bytes());
    hasher.update(&request.encode_to_vec());
    let id = Bytes::copy_from_slice(&hasher.finalize().as_bytes()[..PAYMENT_ID_LEN]);
    Payment {
        step: PaymentStep::Hold as i32,
        packet: id.clone(),
        id,
        cents: request.cents,
        user: session.user.to_bytes(),
        issuer: session.realm.clone(),
        subject: session.subject.clone(),
    }
}

/// Builds the message that carries the packet.
fn append(session: &Session, request: &SendPacket, payment: &Payment) -> Result<Append, Fault> {
    let life_ms = match request.seconds {
        0 => limits::PACKET_LIFE.as_millis() as u64,
        seconds => u64::from(seconds) * 1_000,
    };
    let content = Content {
        text: format!("🧧 {}", request.greeting).trim().to_owned(),
        fallback: true,
        packet: Some(Packet {
            greeting: request.greeting.clone(),
            cents: request.cents,
            shares: request.shares,
            equal: request.equal,
        }),
        ..Content::default()
    };
    Ok(Append {
        client_msg_id: request.client_msg_id.clone(),
        kind: APPEND_PACKET,
        body: content.encode_to_vec().into(),
        holds: holds::PACKET,
        packet: Some(PacketRules {
            id: payment.id.clone(),
            cents: request.cents,
            shares: request.shares,
            equal: request.equal,
            ends_at_ms: session.port().wall_ms() + life_ms,
        }),
        payment: Some(payment.clone()),
        ..new_append(session)?
    })
}

pub(super) async fn take(session: &Session, request: &TakeShare) -> Reply {
    let group = group_id(&request.group)?;
    let op = command::Op::Take(Take {
        user: session.user.to_bytes(),
        seq: request.seq,
        random: session.core.random(),
        issuer: session.realm.clone(),
        subject: session.subject.clone(),
    });
    let outcome = session.port().propose(group, op).await?;
    match refuse_rejected(outcome)?.result {
        Some(outcome::Result::Taken(taken)) => Ok(Body::Taken(taken)),
        _ => Err(Code::Internal.into()),
    }
}

pub(super) async fn balance(session: &Session) -> Reply {
    let cents = session.core.ledger.balance(session.user).await?;
    Ok(Body::Balance(Balance { cents }))
}
