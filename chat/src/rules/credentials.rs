//! The accounts of people who sign in at Folkmoot itself. Edges verify passwords and passkeys,
//! which takes time. These rules check that the verified credential is still the account's current
//! one.
//!
//! A self group is the private group that stores one user's own data.

use bytes::Bytes;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{
    AccountSession, BeginSession, ChangeSignIn, CredentialsValue, Passkey, PasswordLink,
    PersonValue, ProviderIdentity, SetPassword, UsePasskey,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, limits, version};
use prost::Message;

use super::{grants, identities, sessions};
use crate::answer::{Answer, Checked, TOO_NEW, done, refuse};
use crate::state::group::Group;

/// Changes the account of the person of this self group.
pub(crate) fn change(group: &mut Group, mut command: ChangeSignIn) -> Answer {
    // Before version 16, accounts have no identities at providers. From then on, they can have
    // them.
    if !group.supports(version::APPLY_16) {
        without_providers(&mut command)?;
    }
    let most = limits::SIGN_IN_CHANGE_MAX + token_length(&command).min(limits::REFRESH_TOKEN_MAX);
    if command.encoded_len() > most {
        let detail = format!("a change of an account can have at most {most} bytes");
        return refuse(Code::TooLarge, detail);
    }
    group.require_self_group()?;
    let Some(change) = command.change else {
        return refuse(Code::Invalid, "the change is missing");
    };
    let held: Option<CredentialsValue> = group.row(RowKey::Credentials)?;
    match (change, held) {
        (Change::Create(new), held) => create(group, new, held.as_ref()),
        (_, None) => refuse(Code::Invalid, "this user has no account"),
        (Change::SetPassword(set), Some(held)) => set_password(group, held, set),
        (Change::MakeLink(link), Some(held)) => make_link(group, held, link),
        (Change::AddPasskey(passkey), Some(held)) => add_passkey(group, held, passkey),
        (Change::RemovePasskey(id), Some(held)) => remove_passkey(group, held, &id),
        (Change::UsePasskey(used), Some(held)) => use_passkey(group, held, &used),
        (Change::BeginSession(begin), Some(held)) => begin_session(group, &held, begin),
        (Change::UseSession(id), Some(_)) => {
            sessions::prolong(group, id)?;
            done()
        }
        (Change::EndSessions(end), Some(_)) => {
            sessions::end(group, |id| end.ids.contains(&id))?;
            done()
        }
        (Change::AttachIdentity(new), Some(mut held)) => {
            identities::attach(group, &mut held, new)?;
            put(group, held)
        }
        (Change::DescribeIdentity(new), Some(mut held)) => {
            identities::describe(&mut held, new)?;
            put(group, held)
        }
        (Change::DetachIdentity(detach), Some(mut held)) => {
            identities::detach(group, &mut held, &detach)?;
            put(group, held)
        }
        (Change::ClaimGrant(claim), Some(_)) => grants::claim(group, &claim),
        (Change::ReturnGrant(back), Some(_)) => grants::give_back(group, back),
        (Change::SetEmail(email), Some(held)) => put(group, CredentialsValue { email, ..held }),
        (Change::SetUnsentKey(key), Some(held)) => set_unsent_key(group, held, key),
    }
}

/// Reduces a command to what voters before apply version 16 know: clears its fields about identity
/// providers, and refuses the kinds of change that came with that version.
fn without_providers(command: &mut ChangeSignIn) -> Checked<()> {
    match &mut command.change {
        Some(Change::Create(new)) => new.identities.clear(),
        Some(Change::BeginSession(begin)) => {
            begin.grant = None;
            if let Some(session) = &mut begin.session {
                session.grant = None;
            }
        }
        Some(
            Change::AttachIdentity(_)
            | Change::DescribeIdentity(_)
            | Change::DetachIdentity(_)
            | Change::ClaimGrant(_)
            | Change::ReturnGrant(_)
            | Change::SetEmail(_),
        ) => return refuse(Code::UnknownRequest, TOO_NEW),
        _ => {}
    }
    Ok(())
}

/// The length of the refresh token in a command, in bytes.
fn token_length(command: &ChangeSignIn) -> usize {
    match &command.change {
        Some(Change::BeginSession(begin)) => {
            (begin.grant.as_ref()).map_or(0, |grant| grant.refresh_token.len())
        }
        Some(Change::ReturnGrant(back)) => back.refresh_token.len(),
        _ => 0,
    }
}

fn put(group: &mut Group, mut credentials: CredentialsValue) -> Answer {
    credentials.change += 1;
    group.put(RowKey::Credentials, credentials)?;
    done()
}

/// Creates the account. If one exists (`held`), succeeds only for a retry of its creation.
fn create(group: &mut Group, new: CredentialsValue, held: Option<&CredentialsValue>) -> Answer {
    // An imported person sets the first password with a link.
    let is_imported = !new.imported_as.is_empty() && group.supports(version::APPLY_15);
    let has_password = !new.name.is_empty() && (!new.password.is_empty() || is_imported);
    let has_provider = !new.issuer.is_empty() && !new.sub.is_empty();
    if has_password == has_provider {
        let detail = "an account needs either a name and a password, or a provider";
        return refuse(Code::Invalid, detail);
    }
    if let Some(held) = held {
        // The hash has a random salt, so only a repeated command has the same one.
        let is_same = held.password == new.password && held.sub == new.sub;
        let is_same = is_same && held.imported_as == new.imported_as;
        return match is_same {
            true => done(),
            false => refuse(Code::AlreadyExists, "this name is taken"),
        };
    }
    let credentials = CredentialsValue {
        name: new.name,
        password: new.password,
        issuer: new.issuer,
        sub: new.sub,
        email: new.email,
        imported_as: new.imported_as,
        created_ms: group.now()?.millis(),
        ..CredentialsValue::default()
    };
    put(group, credentials)
}

fn set_password(group: &mut Group, mut held: CredentialsValue, set: SetPassword) -> Answer {
    if set.password.is_empty() {
        return refuse(Code::Invalid, "the password is missing");
    }
    if held.password == set.password {
        return done();
    }
    let now = group.now()?.millis();
    let fits = |link: &PasswordLink| link.hash == set.link_hash && link.until_ms > now;
    let knows_former = !set.former.is_empty() && set.former == held.password;
    if !knows_former && !held.link.as_ref().is_some_and(fits) {
        return refuse(Code::TokenSignature, "the password or its link has changed");
    }
    sessions::end_by_password(group, Some(set.kept_session))?;
    (held.password, held.link) = (set.password, None);
    held.password_changed_ms = now;
    put(group, held)
}

/// Stores a link for setting a new password, and disables every other way to sign in. Somebody who
/// stole the password may have added a passkey or a provider.
fn make_link(group: &mut Group, mut held: CredentialsValue, mut link: PasswordLink) -> Answer {
    // Before version 16, a link does not record its creator. From then on, it does.
    link.by.take_if(|_| !group.supports(version::APPLY_16));
    if held.name.is_empty() {
        let detail = "this person signs in at a provider, and has no password here";
        return refuse(Code::Invalid, detail);
    }
    if link.hash.is_empty() {
        return refuse(Code::Invalid, "the link has no secret");
    }
    if held.link.as_ref() == Some(&link) {
        return done();
    }
    sessions::end_by_password(group, None)?;
    for identity in &mut held.identities {
        identity.paused = true;
    }
    let credentials = CredentialsValue {
        password: String::new(),
        passkeys: Vec::new(),
        link: Some(link),
        link_made_ms: group.now()?.millis(),
        ..held
    };
    put(group, credentials)
}

/// Stores the key with which browsers encrypt the unsent content that they keep after a password
/// change. An existing key stays, because a browser may already have encrypted with it.
fn set_unsent_key(group: &mut Group, mut held: CredentialsValue, key: Bytes) -> Answer {
    if !group.supports(version::APPLY_18) {
        return refuse(Code::UnknownRequest, TOO_NEW);
    }
    if !held.unsent_key.is_empty() {
        return done();
    }
    held.unsent_key = key;
    put(group, held)
}

/// Revokes the person's link for setting a password, if there is one.
pub(super) fn end_link(group: &mut Group) -> Checked<()> {
    let held: Option<CredentialsValue> = group.row(RowKey::Credentials)?;
    if let Some(held) = held.filter(|held| held.link.is_some()) {
        put(group, CredentialsValue { link: None, ..held })?;
    }
    Ok(())
}

fn add_passkey(group: &mut Group, mut held: CredentialsValue, passkey: Passkey) -> Answer {
    if passkey.id.is_empty() || passkey.public_key.is_empty() {
        return refuse(Code::Invalid, "the passkey has no id or no key");
    }
    // A password is required, or a slow request could add a passkey after a password link has
    // removed them all.
    let is_of_provider = held.name.is_empty() && group.supports(version::APPLY_16);
    if held.password.is_empty() && !is_of_provider {
        return refuse(
            Code::Forbidden,
            "only an account with a password takes passkeys",
        );
    }
    if held.passkeys.iter().any(|known| known.id == passkey.id) {
        return done();
    }
    if held.passkeys.len() >= limits::PASSKEYS {
        let most = limits::PASSKEYS;
        let detail = format!("an account can have {most} passkeys: remove one first");
        return refuse(Code::TooLarge, detail);
    }
    held.passkeys.push(passkey);
    put(group, held)
}

fn remove_passkey(group: &mut Group, mut held: CredentialsValue, id: &[u8]) -> Answer {
    let Some(position) = held.passkeys.iter().position(|known| known.id == id) else {
        return done();
    };
    held.passkeys.remove(position);
    put(group, held)
}

fn use_passkey(group: &mut Group, mut held: CredentialsValue, used: &UsePasskey) -> Answer {
    let passkey = held.passkeys.iter_mut().find(|known| known.id == used.id);
    let Some(passkey) = passkey.filter(|known| known.used_ms < used.challenge_ms) else {
        let detail = "the passkey was removed, or has answered this challenge already";
        return refuse(Code::TokenSignature, detail);
    };
    passkey.used_ms = used.challenge_ms;
    put(group, held)
}

fn begin_session(group: &mut Group, held: &CredentialsValue, begin: BeginSession) -> Answer {
    let is_complete = |session: &AccountSession| session.id != 0 && !session.hash.is_empty();
    let Some(session) = begin.session.filter(is_complete) else {
        return refuse(Code::Invalid, "the session has no id or no secret");
    };
    let person: PersonValue = group.row_or_default(RowKey::Person)?;
    if person.disabled {
        return Err(Code::UserDisabled.into());
    }
    let by_password = !begin.password.is_empty() && begin.password == held.password;
    // A provider's user cannot sign in with a passkey alone, which would outlast their account at
    // the provider.
    let by_passkey = held.passkeys.iter().any(|known| known.id == begin.passkey);
    let by_passkey = by_passkey && !held.name.is_empty();
    let is_attached =
        |known: &ProviderIdentity| known.provider == session.provider && !known.paused;
    let has_provider = match held.identities.is_empty() {
        true => !held.issuer.is_empty(),
        false => held.identities.iter().any(is_attached),
    };
    let by_provider = !session.provider.is_empty() && has_provider;
    // Before version 16, the parent session is ignored. From then on, a session with a parent needs
    // that parent as proof.
    let is_proven = match begin.parent != 0 && group.supports(version::APPLY_16) {
        true => sessions::exists(group, begin.parent)?,
        false => by_password || by_passkey || by_provider,
    };
    if !is_proven {
        return refuse(
            Code::TokenSignature,
            "the password or the passkey has changed",
        );
    }
    // Drop any refresh token in the new session: a token that two sessions shared would be used
    // twice.
    let (id, grant) = (session.id, None);
    let session = AccountSession { grant, ..session };
    sessions::begin(group, session)?;
    match begin.grant {
        Some(grant) => grants::add(group, id, grant),
        None => done(),
    }
}

#[cfg(test)]
mod tests;
