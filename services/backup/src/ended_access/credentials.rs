//! Finds the credentials in the rows of a restored store that a later row or command has ended.
//!
//! A credential is only ever ended, and never replaced by its successor: the operator may restore
//! because an intruder has chosen that successor.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_storage::keys;
use folkmoot_storage::value::decode_value;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    ChangeBots, ChangePush, ChangeSignIn, CredentialsValue, DetachIdentity, EndSessions, Invite,
    MemberStatus, PasswordLink, Role, Row, SetInvite, change_bots, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, UserId, providers};

/// The rows that contain credentials.
const ROWS: [RowKey; 5] = [
    RowKey::Credentials,
    RowKey::Sessions,
    RowKey::Bots,
    RowKey::Invites,
    RowKey::Push,
];
/// The hash in the password link with which a restore ends a password. No secret has this hash.
const NO_SECRET: &[u8] = b"restore";

/// A credential that a group stores.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Credential {
    /// The hash of an account's password, or of the link that sets one. Empty: it has neither.
    Password(Bytes),
    Passkey(Bytes),
    Identity {
        realm: String,
        sub: String,
    },
    Session(u64),
    /// A device that gets push notifications.
    PushDevice(u64),
    Webhook(Bytes),
    InvitationLink {
        secret: Bytes,
        by: Bytes,
    },
}

impl Credential {
    /// Returns `Some(true)` if the command ends this credential, `Some(false)` if the credential is
    /// valid after it, and `None` if the command does not concern it.
    ///
    /// The log also has the commands that the shard refused, and anybody who knows a webhook or a
    /// link can ask to revoke it. So this checks the sender's right, as the shard does.
    fn is_ended_by(&self, op: &Op, is_admin: impl Fn(&[u8]) -> bool) -> Option<bool> {
        match (self, op) {
            (_, Op::ChangeSignIn(command)) => self.is_ended_by_change(command.change.as_ref()?),
            (
                Self::PushDevice(device),
                Op::ChangePush(push) | Op::ChangePushWithKey(push) | Op::ChangePushWithCall(push),
            ) => (push.device == *device && !push.ended).then_some(push.target.is_none()),
            (Self::Webhook(hash), Op::ChangeBots(command)) => {
                let revocation = change_bots::Change::RevokeWebhook(hash.clone());
                let is_allowed = command.user.is_empty() || is_admin(&command.user[..]);
                (is_allowed && command.change == Some(revocation)).then_some(true)
            }
            (
                Self::InvitationLink { secret, by },
                Op::SetInvite(set) | Op::SetAccountInvite(set) | Op::SetGuestInvite(set),
            ) => {
                let is_withdrawal = set.withdrawn && set.invite.as_ref()?.secret == *secret;
                (is_withdrawal && (set.user == *by || is_admin(&set.user[..]))).then_some(true)
            }
            _ => None,
        }
    }

    fn is_ended_by_change(&self, change: &Change) -> Option<bool> {
        match (self, change) {
            (Self::Password(hash), Change::SetPassword(set)) if *hash == set.password => {
                Some(false)
            }
            (Self::Password(hash), Change::SetPassword(set)) => {
                (*hash == set.former || *hash == set.link_hash).then_some(true)
            }
            (Self::Password(hash), Change::MakeLink(link)) => Some(*hash != link.hash),
            (Self::Passkey(id), Change::RemovePasskey(removed)) => (id == removed).then_some(true),
            (Self::Identity { realm, sub }, Change::AttachIdentity(new)) => {
                (*realm == new.realm).then_some(*sub != new.sub)
            }
            (Self::Identity { realm, .. }, Change::DetachIdentity(detach)) => {
                detach.realms.contains(realm).then_some(true)
            }
            (Self::Session(id), Change::EndSessions(end)) => end.ids.contains(id).then_some(true),
            _ => None,
        }
    }

    /// The command that ends this credential. Repeating it changes nothing.
    pub(super) fn revocation(&self) -> Op {
        let change = match self.clone() {
            // Like every password link, this expired one also ends the sessions and the passkeys,
            // and pauses the providers: whoever had the old password may have added them.
            Self::Password(_) => Change::MakeLink(PasswordLink {
                hash: Bytes::from_static(NO_SECRET),
                ..PasswordLink::default()
            }),
            Self::Passkey(id) => Change::RemovePasskey(id),
            Self::Identity { realm, .. } => Change::DetachIdentity(DetachIdentity {
                realms: vec![realm],
                ..DetachIdentity::default()
            }),
            Self::Session(id) => Change::EndSessions(EndSessions { ids: vec![id] }),
            Self::PushDevice(device) => {
                return Op::ChangePush(ChangePush {
                    device,
                    ..ChangePush::default()
                });
            }
            Self::Webhook(hash) => {
                return Op::ChangeBots(ChangeBots {
                    user: Bytes::new(),
                    change: Some(change_bots::Change::RevokeWebhook(hash)),
                });
            }
            // The creator of a link is always a member, and may withdraw it.
            Self::InvitationLink { secret, by } => {
                return Op::SetInvite(SetInvite {
                    user: by,
                    invite: Some(Invite {
                        secret,
                        ..Invite::default()
                    }),
                    withdrawn: true,
                });
            }
        };
        Op::ChangeSignIn(ChangeSignIn {
            change: Some(change),
        })
    }

    /// Tells the operator that this credential of a person or a group has ended. `None` for a
    /// session or a device, because there are too many of them.
    pub(super) fn describe_end(&self, holder: &str) -> Option<String> {
        Some(match self {
            Self::Password(_) => {
                format!(
                    "{holder} needs a password link: neither the old nor the new password works"
                )
            }
            Self::Passkey(_) => format!("a passkey of {holder} stays removed"),
            Self::Identity { .. } => format!("a provider stays detached from {holder}"),
            Self::Session(_) | Self::PushDevice(_) => return None,
            Self::Webhook(_) => format!("an incoming webhook of {holder} stays revoked"),
            Self::InvitationLink { .. } => {
                format!("an invitation link of {holder} stays withdrawn")
            }
        })
    }
}

fn account_credentials(account: CredentialsValue) -> Vec<Credential> {
    let mut all = Vec::new();
    if !account.name.is_empty() {
        all.push(Credential::Password(match &account.link {
            Some(link) => link.hash.clone(),
            None => Bytes::from(account.password.clone()),
        }));
    }
    for identity in providers::identities(&account) {
        let (realm, sub) = (identity.realm, identity.sub);
        all.push(Credential::Identity { realm, sub });
    }
    let passkeys = account.passkeys.into_iter();
    all.extend(passkeys.map(|passkey| Credential::Passkey(passkey.id)));
    all
}

/// The group and the key of a row.
type Place = (GroupId, RowKey);

/// Reads one of [`ROWS`]: its place, the number of its change, and its credentials.
fn parse(key: &[u8], value: &Bytes) -> Option<(Place, u64, Vec<Credential>)> {
    let place = keys::rows::parse(key).ok();
    let place = place.filter(|(_, key)| ROWS.contains(key))?;
    let row: Row = decode_value(value.clone()).ok()?;
    let (change, all) = match row.value? {
        row::Value::Credentials(account) => (account.change, account_credentials(account)),
        row::Value::Sessions(value) => {
            let ids = value.sessions.iter().map(|session| session.id);
            (value.change, ids.map(Credential::Session).collect())
        }
        row::Value::Bots(value) => {
            let hashes = value.webhooks.iter().map(|webhook| webhook.hash.clone());
            (value.change, hashes.map(Credential::Webhook).collect())
        }
        row::Value::Invites(value) => {
            let links = value.invites.iter().filter(|one| !one.secret.is_empty());
            let links = links.map(|link| Credential::InvitationLink {
                secret: link.secret.clone(),
                by: link.by.clone(),
            });
            (value.change, links.collect())
        }
        row::Value::Push(value) => {
            let devices = value.devices.iter().map(|held| held.device);
            (value.changed, devices.map(Credential::PushDevice).collect())
        }
        _ => return None,
    };
    Some((place, change, all))
}

/// The group and the user of a member's row, if that member is an admin or the owner.
fn parse_admin(key: &[u8], value: &Bytes) -> Option<(GroupId, UserId)> {
    let Ok((group, RowKey::Member(user))) = keys::rows::parse(key) else {
        return None;
    };
    let row: Row = decode_value(value.clone()).ok()?;
    let Some(row::Value::Member(member)) = row.value else {
        return None;
    };
    let authority = member.authority?;
    let is_member = authority.status() == MemberStatus::Member;
    (is_member && authority.role >= Role::Admin as i32).then_some((group, user))
}

/// The time of the latest row or command about a credential, and whether it was ended by that.
type Verdict = (u64, bool);

#[derive(Default)]
struct RestoredRow {
    change: u64,
    credentials: Vec<(Credential, Verdict)>,
}

/// The credentials of a restored store. Add all restored rows first, and then the later rows and
/// commands in any order.
#[derive(Default)]
pub(super) struct RestoredCredentials {
    rows: BTreeMap<Place, RestoredRow>,
    /// The admins of the groups at the restored time.
    admins: BTreeSet<(GroupId, UserId)>,
    /// Whether the later rows are from another series of the backup. An earlier restore may then
    /// have set the numbers of their changes back.
    pub(super) is_from_older_series: bool,
}

impl RestoredCredentials {
    pub(super) fn add_restored_row(&mut self, key: &[u8], value: &Bytes) {
        self.admins.extend(parse_admin(key, value));
        let Some((place, change, all)) = parse(key, value) else {
            return;
        };
        let row = self.rows.entry(place).or_default();
        // The former home of a group may still have an older copy.
        if change >= row.change {
            row.change = change;
            row.credentials = all.into_iter().map(|one| (one, (0, false))).collect();
        }
    }

    /// Marks a restored credential as ended if this row no longer has it. The row is from a state
    /// that was saved at `ms`.
    pub(super) fn add_later_row(&mut self, key: &[u8], value: &Bytes, ms: u64) {
        if let Some((place, change, remaining)) = parse(key, value)
            && let Some(row) = self.rows.get_mut(&place)
            && (change > row.change || self.is_from_older_series)
        {
            for (credential, verdict) in &mut row.credentials {
                if !remaining.contains(credential) {
                    *verdict = (ms, true).max(*verdict);
                }
            }
        }
    }

    /// Records the effect on the restored credentials of a command that was proposed at `ms`. The
    /// restored store may already include that command.
    pub(super) fn add_command(&mut self, group: GroupId, op: &Op, ms: u64) {
        let admins = &self.admins;
        let is_admin = |user: &[u8]| {
            UserId::from_slice(user).is_ok_and(|user| admins.contains(&(group, user)))
        };
        for key in ROWS {
            let row = self.rows.get_mut(&(group, key));
            for (credential, verdict) in row.into_iter().flat_map(|row| &mut row.credentials) {
                if let Some(has_ended) = credential.is_ended_by(op, is_admin) {
                    *verdict = (ms, has_ended).max(*verdict);
                }
            }
        }
    }

    /// The credentials that have ended, each with its group.
    pub(super) fn into_ended(self) -> Vec<(GroupId, Credential)> {
        let mut ended = Vec::new();
        for ((group, _), row) in self.rows {
            for (credential, (_, has_ended)) in row.credentials {
                if has_ended {
                    ended.push((group, credential));
                }
            }
        }
        ended
    }
}

#[cfg(test)]
mod tests;
