//! `folkmoot login`: a laptop generates a secret, and a person confirms its code in the console.
//! The secret then becomes an API key with that person's role. No node ever sends the secret.

use axum::extract::Path;
use axum::{Extension, Json};
use folkmoot_audit::{Notes, Way};
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::keys::RevokedKey;
use folkmoot_ops::api::session::{LaptopKey, LoginCode, LoginRequest, NewLogin};
use folkmoot_sign_in::pending_logins::{Laptop, code_of, normalised, replaced_keys, shown};
use folkmoot_wire::proto::{ApiKey, RevokeApiKey, meta_command::Op};
use folkmoot_wire::{Code, Fault, UserId};

use super::callers::Address;
use super::console_host::ConsoleHost;
use super::providers;
use super::state::{Admin, AdminState, Answer};
use crate::access::{self, Caller};

pub(super) async fn ask(
    admin: AdminState,
    Extension(Address(address)): Extension<Address>,
    Json(asking): Json<NewLogin>,
) -> Answer<LoginCode> {
    if admin.console == ConsoleHost::Off {
        let detail = "the console is off, so nobody can confirm a code: use a key of `folkmoot key create --role`";
        return Err(Fault::new(Code::Invalid, detail).into());
    }
    let console = Some(&admin.running.console_origin).filter(|origin| !origin.is_empty());
    let mut hash = [0; 32];
    hex::decode_to_slice(&asking.hash, &mut hash)
        .map_err(|_| Fault::new(Code::Invalid, "hash: must be 32 bytes in hex"))?;
    let cluster = &admin.running.node.cluster;
    let placement = cluster.view.placement();
    let mut keys = placement.state().api_keys.iter();
    let is_confirmed = keys.any(|key| key.hash[..] == hash[..]);
    if !is_confirmed {
        let laptop = Laptop::new(hash, &asking.device, address, cluster.wall_ms());
        admin.laptops.add(laptop)?;
    }
    let code = shown(&code_of(&hash));
    Ok(Json(LoginCode {
        code,
        confirmed: is_confirmed,
        console: console.cloned(),
    }))
}

/// Finds the waiting laptop with the code `typed`, and returns it with the API key that it would
/// get.
async fn find(admin: &Admin, caller: &Caller, typed: &str) -> Result<(Laptop, ApiKey), Fault> {
    // Only a console sign-in may confirm: an API key must not create another key that outlasts it.
    let (Way::Console, Some(user)) = (caller.way, caller.user) else {
        let detail = "only a person who has signed in to the console can confirm a code";
        return Err(Fault::new(Code::Forbidden, detail));
    };
    let (cluster, code) = (&admin.running.node.cluster, normalised(typed));
    let Some(laptop) = admin.laptops.find(cluster, &code).await else {
        let detail = "no laptop waits with this code: check it, or run `folkmoot login` again";
        return Err(Fault::new(Code::NotFound, detail));
    };
    let role_ends_ms =
        providers::is_source_of_role(&admin.running, user).then_some(caller.expires_ms);
    let key = laptop.api_key(user, cluster.wall_ms(), role_ends_ms);
    Ok((laptop, key))
}

pub(super) async fn show(
    admin: AdminState,
    caller: Caller,
    Path(code): Path<String>,
) -> Answer<LoginRequest> {
    let (laptop, key) = find(&admin, &caller, &code).await?;
    let address = laptop.address.map(|address| address.to_string());
    Ok(Json(LoginRequest {
        code: shown(&code_of(&laptop.hash)),
        device: laptop.device,
        address: address.unwrap_or_else(|| "127.0.0.1".to_owned()),
        asked_ms: laptop.asked_ms,
        role: caller.role,
        expires_ms: key.expires_ms,
    }))
}

pub(super) async fn confirm(
    admin: AdminState,
    caller: Caller,
    Extension(notes): Extension<Notes>,
    Path(code): Path<String>,
) -> Answer<LaptopKey> {
    let running = &admin.running;
    let (laptop, mut key) = find(&admin, &caller, &code).await?;
    notes.target(key.name.clone());
    let placement = running.placement();
    let keys = &placement.state().api_keys;
    for old in replaced_keys(keys, &key)? {
        revoke(running, &old.name).await?;
    }
    let is_new = keys.iter().all(|old| old.hash != key.hash);
    if let Some(parent) = caller.user.zip(caller.session)
        && is_new
    {
        let device = format!("folkmoot login: {}", laptop.device);
        let session = running
            .sign_in
            .begin_for_laptop(parent, device, key.expires_ms);
        let claim = session.await?;
        (key.session, key.session_seen) = (claim.id, claim.seen);
    }
    let answer = LaptopKey {
        name: key.name.clone(),
        role: caller.role,
        expires_ms: key.expires_ms,
    };
    access::change(running, Op::AddLimitedKey(key)).await?;
    Ok(Json(answer))
}

pub(super) async fn log_out(admin: AdminState, caller: Caller) -> Answer<RevokedKey> {
    let (Way::Laptop, Some(name)) = (caller.way, caller.key) else {
        let detail = "this request does not have the key of a laptop";
        return Err(Fault::new(Code::Invalid, detail).into());
    };
    revoke(&admin.running, &name).await?;
    Ok(Json(RevokedKey {
        name,
        revoked: true,
        paused: None,
    }))
}

/// Revokes an API key. For a laptop's key, also ends its session, which removes the laptop from the
/// person's devices.
pub(super) async fn revoke(running: &Running, name: &str) -> Result<(), Fault> {
    let placement = running.placement();
    let key = placement
        .state()
        .api_keys
        .iter()
        .find(|key| key.name == name);
    let name = name.to_owned();
    access::change(running, Op::RevokeApiKey(RevokeApiKey { name })).await?;
    if let Some(key) = key.filter(|key| key.session != 0)
        && let Ok(user) = UserId::from_slice(&key.user)
        && !access::is_cut_off(running, user)
    {
        // A failure is harmless: without its key, the session grants no access.
        let _ = running.sign_in.end_sessions(user, vec![key.session]).await;
    }
    Ok(())
}
