use folkmoot_storage::value::encode_value;
use folkmoot_wire::proto::{
    AccountSession, BotsValue, IncomingWebhook, InvitesValue, MemberAuthority, MemberValue,
    Passkey, ProviderIdentity, PushDevice, PushValue, SessionsValue, SetPassword,
};
use folkmoot_wire::{RegionId, Slot};

use super::*;

fn group() -> GroupId {
    UserId::new(RegionId(1), Slot(1), [1; 11]).self_group()
}

fn identity(sub: &str) -> ProviderIdentity {
    ProviderIdentity {
        realm: "company".into(),
        sub: sub.into(),
        ..ProviderIdentity::default()
    }
}

/// The keys and values of rows with one credential of each kind, all of which have this name.
fn rows(change: u64, name: &'static str) -> Vec<(Bytes, Bytes)> {
    let account = CredentialsValue {
        change,
        name: "ada".into(),
        password: name.into(),
        passkeys: vec![Passkey {
            id: name.into(),
            ..Passkey::default()
        }],
        identities: vec![identity(name)],
        ..CredentialsValue::default()
    };
    let sessions = SessionsValue {
        change,
        sessions: vec![AccountSession {
            id: name.len() as u64,
            ..AccountSession::default()
        }],
        ..SessionsValue::default()
    };
    let bots = BotsValue {
        change,
        webhooks: vec![IncomingWebhook {
            hash: name.into(),
            ..IncomingWebhook::default()
        }],
        ..BotsValue::default()
    };
    let invites = InvitesValue {
        change,
        invites: vec![Invite {
            secret: name.into(),
            ..Invite::default()
        }],
    };
    let push = PushValue {
        changed: change,
        devices: vec![PushDevice {
            device: name.len() as u64,
            ..PushDevice::default()
        }],
        ..PushValue::default()
    };
    let values = [
        row::Value::Credentials(account),
        row::Value::Sessions(sessions),
        row::Value::Bots(bots),
        row::Value::Invites(invites),
        row::Value::Push(push),
    ];
    let mut all = Vec::new();
    for (key, value) in ROWS.into_iter().zip(values) {
        let row = Row {
            key: key.to_bytes(),
            value: Some(value),
        };
        all.push((keys::rows::key(&group(), &key), encode_value(&row)));
    }
    all
}

fn restored() -> RestoredCredentials {
    let mut restored = RestoredCredentials::default();
    for (key, value) in rows(5, "old").into_iter().chain(rows(4, "stale")) {
        restored.add_restored_row(&key, &value);
    }
    restored
}

fn ended(restored: RestoredCredentials) -> Vec<Credential> {
    let ended = restored.into_ended().into_iter();
    ended.map(|(_, credential)| credential).collect()
}

fn ended_by_state(change: u64, name: &'static str, is_from_older_series: bool) -> Vec<Credential> {
    let mut restored = restored();
    restored.is_from_older_series = is_from_older_series;
    for (key, value) in rows(change, name) {
        restored.add_later_row(&key, &value, 10);
    }
    ended(restored)
}

fn ended_by_changes(changes: Vec<(u64, Change)>) -> Vec<Credential> {
    let mut restored = restored();
    for (ms, change) in changes {
        let op = Op::ChangeSignIn(ChangeSignIn {
            change: Some(change),
        });
        restored.add_command(group(), &op, ms);
    }
    ended(restored)
}

fn set_password(former: &str, password: &str) -> Change {
    Change::SetPassword(SetPassword {
        former: former.into(),
        password: password.into(),
        ..SetPassword::default()
    })
}

#[test]
fn a_later_state_ends_what_it_lacks_and_an_earlier_state_ends_nothing() {
    assert_eq!(ended_by_state(6, "newer", false).len(), 7);
    assert_eq!(ended_by_state(6, "old", false).len(), 0);
    assert_eq!(ended_by_state(4, "older", false).len(), 0);
    assert_eq!(ended_by_state(4, "newer", true).len(), 7);
}

#[test]
fn the_command_that_ends_a_credential_ends_only_that_one_in_the_next_restore() {
    for credential in ended_by_state(6, "newer", false) {
        let mut restored = restored();
        restored.add_command(group(), &credential.revocation(), 10);
        assert_eq!(ended(restored), [credential]);
    }
}

#[test]
fn only_an_admin_ends_the_webhook_or_the_link_of_somebody_else() {
    let user = UserId::new(RegionId(1), Slot(1), [2; 11]);
    let revoke = Op::ChangeBots(ChangeBots {
        user: user.to_bytes(),
        change: Some(change_bots::Change::RevokeWebhook("old".into())),
    });
    let link = Credential::InvitationLink {
        secret: "old".into(),
        by: user.to_bytes(),
    };
    for (status, role, count) in [
        (MemberStatus::None, Role::None, 0),
        (MemberStatus::Member, Role::Member, 0),
        (MemberStatus::Banned, Role::Admin, 0),
        (MemberStatus::Member, Role::Admin, 2),
    ] {
        let member = MemberValue {
            authority: Some(MemberAuthority {
                status: status as i32,
                role: role as i32,
                ..MemberAuthority::default()
            }),
            ..MemberValue::default()
        };
        let key = RowKey::Member(user);
        let row = Row {
            key: key.to_bytes(),
            value: Some(row::Value::Member(member)),
        };
        let mut restored = restored();
        restored.add_restored_row(&keys::rows::key(&group(), &key), &encode_value(&row));
        restored.add_command(group(), &revoke, 10);
        restored.add_command(group(), &link.revocation(), 10);
        assert_eq!(ended(restored).len(), count, "{status:?} {role:?}");
    }
}

#[test]
fn a_replaced_password_ends_and_the_changes_that_led_to_it_do_not_count() {
    let password = vec![Credential::Password("old".into())];
    let link = || Change::MakeLink(PasswordLink::default());
    let (chosen, replaced) = (|| set_password("", "old"), set_password("old", "new"));
    assert_eq!(
        ended_by_changes(vec![(3, replaced), (2, chosen())]),
        password
    );
    assert_eq!(ended_by_changes(vec![(2, chosen()), (3, link())]), password);
    assert!(ended_by_changes(vec![(2, chosen()), (1, link())]).is_empty());
    let refused = set_password("older", "other");
    assert!(ended_by_changes(vec![(2, chosen()), (3, refused)]).is_empty());
}

#[test]
fn a_password_link_ends_when_it_is_used() {
    let account = CredentialsValue {
        name: "ada".into(),
        link: Some(PasswordLink {
            hash: "link".into(),
            ..PasswordLink::default()
        }),
        ..CredentialsValue::default()
    };
    let used = Change::SetPassword(SetPassword {
        password: "new".into(),
        link_hash: "link".into(),
        ..SetPassword::default()
    });
    assert_eq!(
        account_credentials(account)[0].is_ended_by_change(&used),
        Some(true)
    );
}

#[test]
fn an_identity_ends_when_another_replaces_it_unless_it_is_attached_again() {
    let attach = |sub: &str| Change::AttachIdentity(identity(sub));
    assert_eq!(ended_by_changes(vec![(1, attach("new"))]).len(), 1);
    assert!(ended_by_changes(vec![(1, attach("new")), (2, attach("old"))]).is_empty());
}
