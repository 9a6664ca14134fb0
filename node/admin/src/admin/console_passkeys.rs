//! With the setting `role_passkey`, signing in to the console needs a passkey. That passkey must
//! have been approved through an owner's link or by another approved passkey.

use std::net::IpAddr;

use axum::Json;
use axum::extract::Path;
use axum::http::HeaderMap;
use bytes::Bytes;
use folkmoot_actions::access::{IssuedLink, creator_may, judge_by_role};
use folkmoot_audit::{Entry, Way};
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::roles::{ChangedPasskeyRule, PasskeyLink, PasskeyRule};
use folkmoot_ops::api::session::{AllowedPasskey, FurtherPasskey};
use folkmoot_replication::meta::{console_passkeys, role_record};
use folkmoot_sign_in::Proof;
use folkmoot_wire::proto::{AllowPasskey, Creator, Passkey, meta_command::Op};
use folkmoot_wire::{Code, Fault, UserId};
use prost::Message;
use serde_json::Value;

use super::roles::find_only_person;
use super::state::{AdminState, Answer};
use super::ticket::{Ticket, no_role};
use crate::access::{self, Caller};

/// The purpose for which links are signed, so that no other signed value passes for a link.
const PURPOSE: &str = "console passkey";
/// How long a link is valid, in milliseconds.
const LINK_MS: u64 = 24 * 3_600_000;
/// How long after a sign-in its passkey can approve another passkey, in milliseconds. The time is
/// short so that a thief of the cookie cannot get a lasting key.
const RECENT_MS: u64 = 10 * 60_000;

/// The signed content of a link that approves a passkey. The link is useless without a passkey of
/// the person's account.
#[derive(Clone, PartialEq, Message)]
struct Link {
    #[prost(bytes = "bytes", tag = "1")]
    user: Bytes,
    #[prost(uint64, tag = "2")]
    made_ms: u64,
    /// When the person got their role, in milliseconds since 1970. The link becomes invalid when
    /// that role ends.
    #[prost(uint64, tag = "3")]
    role_ms: u64,
    #[prost(message, optional, tag = "4")]
    by: Option<Creator>,
}

/// Returns the hash that identifies a passkey. It is a hash of the public key, because the client
/// can choose any id for a passkey.
fn hash_of(passkey: &Passkey) -> Bytes {
    Bytes::copy_from_slice(blake3::hash(&passkey.public_key).as_bytes())
}

fn is_allowed(running: &Running, user: UserId, hash: &[u8]) -> bool {
    let placement = running.placement();
    let mut allowed = console_passkeys(placement.state(), user.as_bytes()).iter();
    allowed.any(|held| held == hash)
}

pub(super) fn is_required(running: &Running) -> bool {
    running.placement().state().role_passkey
}

/// Refuses a sign-in if the console requires a passkey and this one is not approved. `passkey` is
/// its hash, or empty for a sign-in without one.
pub(super) fn check(running: &Running, user: UserId, passkey: &[u8]) -> Result<(), Fault> {
    if !is_required(running) || is_allowed(running, user, passkey) {
        return Ok(());
    }
    let detail = "the console needs a passkey that is allowed for it. An owner makes the link for your first one: `folkmoot role passkey-link`";
    Err(Fault::new(Code::TokenExpired, detail))
}

/// Verifies a passkey's response to a challenge, and returns the passkey's owner and the passkey. A
/// refusal is counted, and logged with the client's `address`.
async fn prove(
    running: &Running,
    credential: &Value,
    address: Option<IpAddr>,
) -> Result<(UserId, Passkey), Fault> {
    let (sign_in, origin) = (&running.sign_in, &running.console_origin);
    let proven = sign_in.use_passkey(origin, credential).await;
    Ok(proven.inspect_err(|refusal| sign_in.tally.refused(refusal, address))?)
}

/// Returns the console ticket for a sign-in with a passkey. A link may be given to approve that
/// passkey.
pub(super) async fn ticket(
    running: &Running,
    credential: &Value,
    link: Option<&str>,
    address: Option<IpAddr>,
) -> Result<Ticket, Fault> {
    let (user, passkey) = prove(running, credential, address).await?;
    let hash = hash_of(&passkey);
    if let Some(link) = link {
        let allow = AllowPasskey {
            user: user.to_bytes(),
            passkey: hash.clone(),
            link_ms: open_link(running, user, link).await?,
            ..AllowPasskey::default()
        };
        access::change(running, Op::AllowPasskey(allow)).await?;
        let entry = Entry::by_person(user, "passkey_link.use").target(user.to_string());
        running
            .audit
            .record(Entry {
                way: Way::Console,
                ..entry.from(address)
            })
            .await?;
    }
    check(running, user, &hash)?;
    if !is_allowed(running, user, &hash)
        && running
            .sign_in
            .depends_on_provider(user, &passkey.id)
            .await?
    {
        let detail = "you sign in at a provider, so this passkey needs an owner's link first: `folkmoot role passkey-link`";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    Ok(Ticket {
        passkey: hex::encode(hash),
        ..Ticket::begin(running, user, Proof::Passkey(passkey.id)).await?
    })
}

/// Checks that a sealed link is valid for this person, and returns when it was made. Does not check
/// whether it was already used; the meta shard knows that.
async fn open_link(running: &Running, user: UserId, sealed: &str) -> Result<u64, Fault> {
    let cluster = &running.node.cluster;
    let placement = cluster.view.placement();
    let state = placement.state();
    let record = role_record(state, &user.to_bytes()).ok_or_else(no_role)?;
    let payload = running.sign_in.unseal(PURPOSE, sealed);
    let link = payload.and_then(|payload| Link::decode(&payload[..]).ok());
    let link = link.filter(|link| {
        (&link.user, link.role_ms) == (&record.user, record.since_ms)
            && link.made_ms + LINK_MS > cluster.wall_ms()
            && judge_by_role(state, user, (link.made_ms, None)).is_ok()
    });
    // The creator of this link must meet the same condition as the creator of an owner link: being
    // an owner.
    if let Some(link) = link
        && creator_may(
            &*cluster.cluster_port,
            link.by.as_ref(),
            IssuedLink::OwnerLink,
        )
        .await?
    {
        return Ok(link.made_ms);
    }
    let detail =
        "this link is wrong, has ended, or is for another account: ask an owner for a new one";
    Err(Fault::new(Code::Forbidden, detail))
}

/// Checks that people can have passkeys.
fn check_possible(running: &Running) -> Result<(), Fault> {
    if running.sign_in.passkey_domain().is_none() {
        let detail = "passkeys need a domain in `url`, not an IP address";
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(())
}

pub(super) async fn make_link(
    admin: AdminState,
    caller: Caller,
    Path(name): Path<String>,
) -> Answer<PasskeyLink> {
    let running = &admin.running;
    let user = find_only_person(running, &name).await?;
    check_possible(running)?;
    let placement = running.placement();
    let record = role_record(placement.state(), &user.to_bytes()).ok_or_else(|| {
        Fault::new(
            Code::Invalid,
            "this person has no role: give them one first",
        )
    })?;
    let link = Link {
        user: user.to_bytes(),
        made_ms: running.node.cluster.wall_ms(),
        role_ms: record.since_ms,
        by: caller.as_creator(running),
    };
    let sealed = running.sign_in.seal(PURPOSE, &link.encode_to_vec())?;
    let url = format!("{}/console/#passkey={sealed}", running.console_origin);
    Ok(Json(PasskeyLink {
        id: user.to_string(),
        link: url,
        expires_ms: link.made_ms + LINK_MS,
    }))
}

pub(super) async fn require(
    admin: AdminState,
    caller: Caller,
    Json(PasskeyRule { required }): Json<PasskeyRule>,
) -> Answer<ChangedPasskeyRule> {
    let running = &admin.running;
    let placement = running.placement();
    let state = placement.state();
    let lacks = |user: &UserId| console_passkeys(state, user.as_bytes()).is_empty();
    if required {
        check_possible(running)?;
        if caller.user.as_ref().is_some_and(lacks) {
            let detail =
                "this would lock you out: first make a passkey link for yourself, and use it";
            return Err(Fault::new(Code::Invalid, detail).into());
        }
    }
    access::change(running, Op::RequirePasskey(required)).await?;
    let users = state
        .roles
        .iter()
        .filter_map(|record| UserId::from_slice(&record.user).ok());
    let without: Vec<String> = users.filter(lacks).map(|user| user.to_string()).collect();
    Ok(Json(ChangedPasskeyRule {
        required,
        without_passkey: without,
    }))
}

/// Approves another passkey of the same person for the console, on the strength of the passkey of
/// this sign-in.
pub(super) async fn allow_another(
    admin: AdminState,
    caller: Caller,
    headers: HeaderMap,
    Json(another): Json<FurtherPasskey>,
) -> Answer<AllowedPasskey> {
    let running = &admin.running;
    let is_recent = |ticket: &Ticket| ticket.issued_ms + RECENT_MS > running.node.cluster.wall_ms();
    let ticket = Ticket::of_request(running, &headers).filter(is_recent);
    let by_passkey = ticket
        .map(|ticket| ticket.passkey_hash())
        .unwrap_or_default();
    let vouches =
        |user: &UserId| caller.way == Way::Console && is_allowed(running, *user, &by_passkey);
    let Some(user) = caller.user.filter(vouches) else {
        let detail = "first sign in again, with a passkey that is allowed for the console";
        return Err(Fault::new(Code::Invalid, detail).into());
    };
    // Use `Invalid` for a wrong passkey, because status 401 would tell the client that its sign-in
    // has ended.
    let wrong = |detail: String| Fault::new(Code::Invalid, detail);
    let (holder, passkey) = match prove(running, &another.passkey.into(), caller.address).await {
        Err(fault) if fault.code == Code::TokenSignature => Err(wrong(fault.detail)),
        proven => proven,
    }?;
    if holder != user {
        return Err(wrong("this passkey belongs to another account".to_owned()).into());
    }
    let allow = AllowPasskey {
        user: user.to_bytes(),
        passkey: hash_of(&passkey),
        by_passkey: by_passkey.into(),
        link_ms: 0,
    };
    access::change(running, Op::AllowPasskey(allow)).await?;
    Ok(Json(AllowedPasskey {
        label: passkey.label,
    }))
}
