//! Accounts and their sessions.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::push_target::Service;
use folkmoot_wire::proto::{
    ChangePush, ClaimGrant, CreateSelf, DetachIdentity, EndSessions, Invite, OutboxDelivery,
    ProviderGrant, PushTarget, ReturnGrant, SetAccess, SetInvite, command, row,
};
use folkmoot_wire::version;

use super::*;
use crate::testing::{Got, Home, START_MS, got, group, user};

const CHANGED: Got = Got::No(Code::TokenSignature);

fn run(home: &mut Home, op: command::Op) -> Got {
    got(&home.quiet(Some(user(1).self_group()), op))
}

fn apply(home: &mut Home, change: Change) -> Got {
    let change = Some(change);
    run(home, command::Op::ChangeSignIn(ChangeSignIn { change }))
}

fn account(password: &str) -> Change {
    Change::Create(CredentialsValue {
        name: "ann".into(),
        password: password.into(),
        ..CredentialsValue::default()
    })
}

/// A home with the account of user 1, whose password has the hash "first".
fn home() -> Home {
    let mut home = Home::at(version::APPLY_12);
    let create = OutboxDelivery {
        source_shard: 9,
        number: 1,
        effect: Some(Effect::CreateSelf(CreateSelf {
            user: user(1).to_bytes(),
        })),
    };
    run(&mut home, command::Op::Delivery(create));
    home.raise(version::APPLY_15 - 1);
    let too_early = apply(&mut home, account("first"));
    assert_eq!(too_early, Got::No(Code::UnknownRequest));
    home.raise(version::APPLY_15);
    assert_eq!(apply(&mut home, account("first")), Got::Done);
    home
}

fn sign_in(home: &mut Home, id: u64, password: &str) -> Got {
    let begin = BeginSession {
        session: Some(AccountSession {
            id,
            hash: Bytes::from_static(b"hash"),
            ..AccountSession::default()
        }),
        password: password.into(),
        ..BeginSession::default()
    };
    apply(home, Change::BeginSession(begin))
}

fn session_ids(home: &Home) -> Vec<u64> {
    match home.row(user(1).self_group(), RowKey::Sessions) {
        Some(row::Value::Sessions(all)) => all.sessions.iter().map(|held| held.id).collect(),
        _ => Vec::new(),
    }
}

fn by_link(password: &str, hash: &'static [u8]) -> Change {
    Change::SetPassword(SetPassword {
        password: password.into(),
        link_hash: Bytes::from_static(hash),
        ..SetPassword::default()
    })
}

fn link(until_ms: u64) -> Change {
    let hash = Bytes::from_static(b"link");
    Change::MakeLink(PasswordLink {
        hash,
        until_ms,
        by: None,
    })
}

#[test]
fn the_first_account_keeps_its_name() {
    let mut home = home();
    assert_eq!(apply(&mut home, account("first")), Got::Done);
    let second = apply(&mut home, account("second"));
    assert_eq!(second, Got::No(Code::AlreadyExists));
    assert_eq!(sign_in(&mut home, 1, "second"), CHANGED);
    assert_eq!(sign_in(&mut home, 1, ""), CHANGED);
}

#[test]
fn a_new_password_ends_the_other_sessions_and_slow_sign_ins() {
    let mut home = home();
    for id in [1, 2, 2] {
        assert_eq!(sign_in(&mut home, id, "first"), Got::Done);
    }
    assert_eq!(session_ids(&home), [1, 2]);
    let set = |former: &str| {
        Change::SetPassword(SetPassword {
            password: "second".into(),
            former: former.into(),
            kept_session: 2,
            ..SetPassword::default()
        })
    };
    assert_eq!(apply(&mut home, set("")), CHANGED);
    assert_eq!(apply(&mut home, set("first")), Got::Done);
    assert_eq!(sign_in(&mut home, 3, "first"), CHANGED);
    assert_eq!(session_ids(&home), [2]);
}

#[test]
fn the_sessions_that_a_password_has_ended_are_noted_until_a_disabling() {
    let noted = |home: &Home| match home.row(user(1).self_group(), RowKey::Sessions) {
        Some(row::Value::Sessions(all)) => all.ended_by_password.len(),
        _ => 0,
    };
    let recovery = version::APPLY_17;
    for (apply_version, expected) in [(recovery - 1, 0), (recovery, 2)] {
        let mut home = home();
        home.raise(apply_version);
        for id in [1, 2, 3] {
            assert_eq!(sign_in(&mut home, id, "first"), Got::Done);
        }
        let end = Change::EndSessions(EndSessions { ids: vec![1] });
        for change in [end, link(u64::MAX), by_link("second", b"link")] {
            assert_eq!(apply(&mut home, change), Got::Done);
        }
        assert_eq!(noted(&home), expected);
        let disable = command::Op::SetAccess(SetAccess {
            disabled: Some(true),
            ..SetAccess::default()
        });
        assert_eq!(run(&mut home, disable), Got::Done);
        assert_eq!(noted(&home), 0);
    }
}

#[test]
fn a_password_link_replaces_everything_and_works_once() {
    let mut home = home();
    let id = Bytes::from_static(b"passkey");
    let passkey = Passkey {
        id: id.clone(),
        public_key: id.clone(),
        ..Passkey::default()
    };
    let used = |challenge_ms| {
        let id = id.clone();
        Change::UsePasskey(UsePasskey { id, challenge_ms })
    };
    assert_eq!(apply(&mut home, Change::AddPasskey(passkey)), Got::Done);
    assert_eq!(apply(&mut home, used(5)), Got::Done);
    assert_eq!(apply(&mut home, used(5)), CHANGED);
    sign_in(&mut home, 1, "first");

    assert_eq!(apply(&mut home, link(START_MS - 1)), Got::Done);
    assert_eq!(apply(&mut home, by_link("late", b"link")), CHANGED);
    assert_eq!(apply(&mut home, link(u64::MAX)), Got::Done);
    assert!(session_ids(&home).is_empty());
    assert_eq!(sign_in(&mut home, 2, "first"), CHANGED);
    assert_eq!(apply(&mut home, used(6)), CHANGED);
    assert_eq!(apply(&mut home, by_link("second", b"other")), CHANGED);
    assert_eq!(apply(&mut home, by_link("second", b"link")), Got::Done);
    assert_eq!(apply(&mut home, by_link("third", b"link")), CHANGED);
    assert_eq!(sign_in(&mut home, 2, "second"), Got::Done);
}

#[test]
fn the_sessions_of_a_disabled_person_never_return() {
    let mut home = home();
    sign_in(&mut home, 1, "first");
    let disable = |disabled| {
        command::Op::SetAccess(SetAccess {
            disabled: Some(disabled),
            ..SetAccess::default()
        })
    };
    run(&mut home, disable(true));
    assert_eq!(sign_in(&mut home, 2, "first"), Got::No(Code::UserDisabled));
    run(&mut home, disable(false));
    assert_eq!(sign_in(&mut home, 3, "first"), Got::Done);
    assert_eq!(session_ids(&home), [3]);
}

#[test]
fn disabling_ends_the_password_link_from_before() {
    let mut home = home();
    let disable = |home: &mut Home, disabled| {
        let set = SetAccess {
            disabled: Some(disabled),
            ..SetAccess::default()
        };
        assert_eq!(run(home, command::Op::SetAccess(set)), Got::Done);
    };
    apply(&mut home, link(u64::MAX));
    disable(&mut home, true);
    disable(&mut home, false);
    let in_old_log = apply(&mut home, by_link("second", b"link"));
    assert_eq!(in_old_log, Got::Done);

    apply(&mut home, link(u64::MAX));
    disable(&mut home, true);
    home.raise(version::APPLY_16);
    disable(&mut home, false);
    assert_eq!(apply(&mut home, by_link("third", b"link")), CHANGED);

    apply(&mut home, link(u64::MAX));
    disable(&mut home, true);
    disable(&mut home, false);
    assert_eq!(apply(&mut home, by_link("third", b"link")), CHANGED);

    disable(&mut home, true);
    apply(&mut home, link(u64::MAX));
    disable(&mut home, false);
    assert_eq!(apply(&mut home, by_link("third", b"link")), Got::Done);
}

#[test]
fn a_device_gets_no_notifications_after_its_session() {
    let mut home = home();
    let register = |home: &mut Home, id: u64| {
        let change = ChangePush {
            device: id,
            session: id,
            target: Some(PushTarget {
                service: Some(Service::Fcm(id.to_string())),
                ..PushTarget::default()
            }),
            ..ChangePush::default()
        };
        run(home, command::Op::ChangePush(change))
    };
    for id in [1, 2] {
        sign_in(&mut home, id, "first");
        assert_eq!(register(&mut home, id), Got::Done);
    }
    apply(&mut home, Change::EndSessions(EndSessions { ids: vec![1] }));
    assert_eq!(register(&mut home, 1), Got::No(Code::TokenExpired));
    let Some(row::Value::Push(push)) = home.row(user(1).self_group(), RowKey::Push) else {
        panic!("the row of the devices is missing");
    };
    let devices: Vec<u64> = push.devices.iter().map(|held| held.device).collect();
    assert_eq!(devices, [2]);
}

#[test]
fn the_oldest_session_makes_room() {
    let mut home = home();
    let most = limits::ACCOUNT_SESSIONS as u64;
    for id in 1..=most + 1 {
        sign_in(&mut home, id, "first");
    }
    assert_eq!(session_ids(&home), Vec::from_iter(2..=most + 1));
}

#[test]
fn only_the_command_for_accounts_marks_a_link_and_only_for_admins() {
    let mut home = home();
    home.open_group(group(1), user(1), &[user(2)]);
    let mut set = |op: fn(SetInvite) -> command::Op, by: u8, secret: u8| {
        let set = SetInvite {
            user: user(by).to_bytes(),
            invite: Some(Invite {
                secret: vec![secret; limits::SECRET_LEN].into(),
                until_ms: u64::MAX,
                accounts: true,
                ..Invite::default()
            }),
            withdrawn: false,
        };
        got(&home.quiet(Some(group(1)), op(set)))
    };
    let by_member = set(command::Op::SetAccountInvite, 2, 1);
    assert_eq!(by_member, Got::No(Code::Forbidden));
    assert_eq!(set(command::Op::SetInvite, 2, 2), Got::Done);
    assert_eq!(set(command::Op::SetAccountInvite, 1, 3), Got::Done);
    let Some(row::Value::Invites(all)) = home.row(group(1), RowKey::Invites) else {
        panic!("the row of the invitations is missing");
    };
    let marks: Vec<bool> = all.invites.iter().map(|invite| invite.accounts).collect();
    assert_eq!(marks, [false, true]);
}

fn identity(sub: &str) -> ProviderIdentity {
    ProviderIdentity {
        realm: "https://id.test".into(),
        sub: sub.into(),
        provider: "company".into(),
        ..ProviderIdentity::default()
    }
}

/// A home whose account has the identity 17 at the provider "company".
fn attached() -> Home {
    let mut home = home();
    let attach = Change::AttachIdentity(identity("17"));
    let too_early = apply(&mut home, attach.clone());
    assert_eq!(too_early, Got::No(Code::UnknownRequest));
    home.raise(version::APPLY_16);
    assert_eq!(sign_in_at_provider(&mut home, 1, "token"), CHANGED);
    assert_eq!(apply(&mut home, attach), Got::Done);
    home
}

fn sign_in_at_provider(home: &mut Home, id: u64, refresh_token: &str) -> Got {
    let begin = BeginSession {
        session: Some(AccountSession {
            id,
            hash: Bytes::from_static(b"hash"),
            provider: "company".into(),
            ..AccountSession::default()
        }),
        grant: Some(ProviderGrant {
            refresh_token: refresh_token.into(),
            ..ProviderGrant::default()
        }),
        ..BeginSession::default()
    };
    apply(home, Change::BeginSession(begin))
}

fn grants_of(home: &Home) -> Vec<Option<ProviderGrant>> {
    match home.row(user(1).self_group(), RowKey::Sessions) {
        Some(row::Value::Sessions(all)) => all.sessions.into_iter().map(|s| s.grant).collect(),
        _ => Vec::new(),
    }
}

#[test]
fn an_identity_that_is_detached_replaced_or_paused_keeps_no_access() {
    let detach = Change::DetachIdentity(DetachIdentity {
        realms: vec!["https://id.test".into()],
        provider: "company".into(),
    });
    let replace = Change::AttachIdentity(identity("18"));
    for (end, left) in [(detach, 1), (replace, 1), (link(u64::MAX), 0)] {
        let mut home = attached();
        let describe = Change::DescribeIdentity(identity("17"));
        assert_eq!(apply(&mut home, describe.clone()), Got::Done);
        assert_eq!(sign_in(&mut home, 1, "first"), Got::Done);
        assert_eq!(sign_in_at_provider(&mut home, 2, "token"), Got::Done);
        assert_eq!(apply(&mut home, end), Got::Done);
        assert_eq!(session_ids(&home), [1][..left]);
        assert_eq!(apply(&mut home, describe), Got::No(Code::Forbidden));
        apply(&mut home, Change::AttachIdentity(identity("17")));
        assert_eq!(sign_in_at_provider(&mut home, 3, "token"), Got::Done);
    }
}

#[test]
fn an_identity_takes_along_its_sessions_at_each_provider_of_its_realm() {
    let detach = |realm: &str| {
        Change::DetachIdentity(DetachIdentity {
            realms: vec![realm.into()],
            provider: "other".into(),
        })
    };
    let replace = Change::AttachIdentity(ProviderIdentity {
        provider: "other".into(),
        ..identity("18")
    });
    for (end, left) in [
        (detach("https://id.test"), 0),
        (replace, 0),
        (detach("https://other.test"), 1),
    ] {
        let mut home = attached();
        assert_eq!(sign_in_at_provider(&mut home, 1, "token"), Got::Done);
        assert_eq!(apply(&mut home, end), Got::Done);
        assert_eq!(session_ids(&home), [1][..left]);
    }
}

#[test]
fn one_node_at_a_time_uses_a_refresh_token() {
    const TAKEN: Got = Got::No(Code::AlreadyExists);
    let mut home = attached();
    sign_in_at_provider(&mut home, 1, "first token");
    let claim = |turn, claim| {
        let session = 1;
        Change::ClaimGrant(ClaimGrant {
            session,
            turn,
            claim,
        })
    };
    let back = |claim, token: &str| {
        Change::ReturnGrant(ReturnGrant {
            session: 1,
            claim,
            refresh_token: token.into(),
            confirmed: true,
        })
    };
    assert_eq!(apply(&mut home, claim(0, 7)), Got::Done);
    assert_eq!(apply(&mut home, claim(0, 7)), Got::Done);
    assert_eq!(apply(&mut home, claim(0, 8)), TAKEN);
    apply(&mut home, back(7, "second token"));
    assert_eq!(apply(&mut home, claim(0, 8)), TAKEN);
    assert_eq!(apply(&mut home, claim(1, 8)), Got::Done);
    home.ms += 2 * limits::GRANT_CLAIM_MS;
    assert_eq!(apply(&mut home, claim(1, 9)), Got::Done);
    apply(&mut home, back(8, "late token"));
    let grant = grants_of(&home).remove(0).expect("a grant");
    assert_eq!(grant.refresh_token, "second token");
    let returned = ReturnGrant {
        refresh_token: "token".into(),
        ..ReturnGrant::default()
    };
    assert!(!format!("{grant:?} {returned:?}").contains("token"));
}

#[test]
fn the_oldest_refresh_token_makes_room() {
    let mut home = attached();
    let token = "t".repeat(limits::REFRESH_TOKEN_MAX);
    for id in 0..=limits::GRANTS_BYTES / token.len() {
        let begun = sign_in_at_provider(&mut home, id as u64 + 1, &token);
        assert_eq!(begun, Got::Done);
    }
    let grants = grants_of(&home);
    assert!(grants[0].is_none() && grants[1..].iter().all(Option::is_some));
    let too_long = sign_in_at_provider(&mut home, 99, &token.repeat(2));
    assert_eq!(too_long, Got::No(Code::TooLarge));
}

#[test]
fn an_address_changes_once_all_voters_know_how() {
    let mut home = home();
    let set = |email: &str| Change::SetEmail(email.into());
    let too_early = apply(&mut home, set("ann@example.org"));
    assert_eq!(too_early, Got::No(Code::UnknownRequest));
    home.raise(version::APPLY_16);
    for email in ["ann@example.org", ""] {
        assert_eq!(apply(&mut home, set(email)), Got::Done);
        let held = home.row(user(1).self_group(), RowKey::Credentials);
        assert_matches!(held, Some(row::Value::Credentials(held)) if held.email == email);
    }
    assert_eq!(sign_in(&mut home, 1, "first"), Got::Done);
}

#[test]
fn an_account_keeps_its_first_key_for_unsent_messages() {
    let mut home = home();
    let set = |key: &'static [u8]| Change::SetUnsentKey(Bytes::from_static(key));
    home.raise(version::APPLY_18 - 1);
    let too_early = apply(&mut home, set(b"early"));
    assert_eq!(too_early, Got::No(Code::UnknownRequest));
    home.raise(version::APPLY_18);
    let password = by_link("second", b"link");
    for change in [
        set(b"first"),
        set(b"second"),
        link(START_MS + 3_600_000),
        password,
    ] {
        assert_eq!(apply(&mut home, change), Got::Done);
        let Some(row::Value::Credentials(held)) =
            home.row(user(1).self_group(), RowKey::Credentials)
        else {
            panic!("no account");
        };
        assert_eq!(held.unsent_key, "first");
    }
}
