use folkmoot_wire::limits::retention::HOOK_WAIT_MS;
use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{
    AddApiKey, Bot, BotCommand, ChangeConfig, ClaimRole, ClaimedRole, MarkPerson, MetaCommand,
    Provider, ProviderRole, ReplaceSetting, RoleRecord, SetRole, Setting,
};
use folkmoot_wire::{RegionId, Slot, UserId};

use super::super::{apply, has_token_ended, is_held_for_hook, provider_roles, role_of_creator};
use super::*;

const NOW: u64 = 50;

fn run(state: &mut MetaState, op: Op) -> Option<Code> {
    let command = MetaCommand {
        now_ms: NOW,
        op: Some(op),
    };
    Code::from_u32(apply(state, 1, command).code)
}

#[track_caller]
fn must(state: &mut MetaState, op: Op) {
    assert_eq!(run(state, op), None);
}

/// Ann and Bob are owners, and Eve is an operator.
fn cluster(apply_version: u32) -> MetaState {
    let record = |(user, role): (&'static str, &str)| RoleRecord {
        user: user.into(),
        role: role.into(),
        ..RoleRecord::default()
    };
    let roles = [("ann", OWNER), ("bob", OWNER), ("eve", OPERATOR)];
    MetaState {
        apply_version,
        roles: roles.map(record).into(),
        ..MetaState::default()
    }
}

fn by(user: &'static str, key: &str) -> Creator {
    Creator {
        user: user.into(),
        key: key.into(),
        at_ms: NOW,
        ..Creator::default()
    }
}

fn key(name: &str, by: Option<Creator>) -> ApiKey {
    ApiKey {
        hash: name.to_owned().into(),
        name: name.into(),
        role: OWNER.into(),
        created_ms: NOW,
        by,
        ..ApiKey::default()
    }
}

fn add_key(name: &str, by: Option<Creator>) -> Op {
    Op::AddLimitedKey(key(name, by))
}

fn add_application_key(name: &str, by: Option<Creator>) -> Op {
    let key = Some(ApiKey {
        role: String::new(),
        scopes: vec!["messages".into()],
        ..key(name, by)
    });
    Op::AddApiKey(AddApiKey { key })
}

fn add_hook(secret: &str, direct_chats: bool, by: Option<Creator>) -> Op {
    Op::AddHook(Hook {
        url: "https://hook.example".into(),
        secret: secret.into(),
        without_direct_chats: !direct_chats,
        by,
        ..Hook::default()
    })
}

fn set_bot(by: Creator) -> Op {
    let command = BotCommand {
        name: "roll".into(),
        hint: String::new(),
    };
    Op::SetBot(BotRecord {
        bot: Some(Bot {
            name: "dice".into(),
            commands: vec![command],
        }),
        url: "https://bot.example".into(),
        secret: "secret".into(),
        by: Some(by),
    })
}

fn set_role(user: &'static str, role: &str) -> Op {
    Op::SetRole(SetRole {
        user: user.into(),
        role: role.into(),
        ..SetRole::default()
    })
}

/// The home of the person does not confirm it, as if its region were cut off.
fn disable(user: &'static str) -> Op {
    Op::MarkPerson(MarkPerson {
        user: user.into(),
        disabled: Some(true),
        awaits_home: true,
        ..MarkPerson::default()
    })
}

fn adopt_keys(by: Creator, keys: &[&str]) -> Op {
    Op::AdoptCredentials(AdoptCredentials {
        by: Some(by),
        keys: keys.iter().map(|name| (*name).to_owned()).collect(),
        ..AdoptCredentials::default()
    })
}

fn paused(state: &MetaState) -> String {
    let paused = Credential::all(state, NOW).filter(|one| one.pause(state, NOW).is_some());
    let names: Vec<String> = paused.map(|one| one.kind_and_name().1).collect();
    names.join(" ")
}

/// Bob has created one credential of each kind, also with his keys.
fn with_bobs_credentials() -> MetaState {
    let mut state = cluster(version::APPLY_18);
    for op in [
        add_key("script", Some(by("bob", ""))),
        add_application_key("shop", Some(by("bob", "script"))),
        add_key("anns", Some(by("ann", ""))),
        add_key("machine", None),
        add_hook("groups", false, Some(by("bob", ""))),
        add_hook("direct", true, Some(by("bob", ""))),
        add_hook("eves", false, Some(by("eve", ""))),
        set_bot(by("bob", "shop")),
    ] {
        must(&mut state, op);
    }
    assert_eq!(paused(&state), "");
    state
}

#[test]
fn a_credential_pauses_when_its_creator_could_no_longer_create_it() {
    for (op, expected) in [
        (disable("bob"), "script shop 1 2 dice"),
        (set_role("bob", ""), "script shop 1 2 dice"),
        (set_role("bob", "auditor"), "script shop 1 2 dice"),
        (set_role("bob", OPERATOR), "script shop 2 dice"),
        (disable("eve"), "3"),
        (set_role("eve", OWNER), ""),
    ] {
        let state = &mut with_bobs_credentials();
        must(state, op);
        assert_eq!(paused(state), expected);
    }
}

#[test]
fn credentials_pause_with_a_role_from_a_provider_and_resume_with_the_role() {
    let state = &mut with_bobs_credentials();
    state.roles[1].claimed = Some(ClaimedRole::default());
    provider_roles::settle(state, NOW);
    assert_eq!(paused(state), "script shop 1 2 dice");
    let late = add_application_key("late", Some(by("bob", "")));
    assert_eq!(run(state, late), Some(Code::Forbidden));
    must(state, set_role("bob", OWNER));
    assert_eq!(paused(state), "");
}

#[test]
fn what_a_key_has_created_pauses_when_that_key_ends() {
    let state = &mut with_bobs_credentials();
    state.api_keys[0].expires_ms = NOW;
    assert_eq!(paused(state), "shop dice");
    state.api_keys[0] = ApiKey {
        created_ms: NOW + 1,
        ..key("script", None)
    };
    assert_eq!(paused(state), "shop dice", "another key with the same name");
    state.api_keys.remove(0);
    let refusal = Credential::Bot(&state.bots[0]).check(state, NOW);
    let detail = refusal.unwrap_err().detail;
    assert!(detail.contains("folkmoot adopt --bot \"dice\""), "{detail}");
}

#[test]
fn adoption_revives_only_what_it_names() {
    let state = &mut with_bobs_credentials();
    must(state, disable("bob"));
    must(state, adopt_keys(by("ann", ""), &["script"]));
    assert_eq!(paused(state), "shop 1 2 dice");
    assert_eq!(role_of_creator(state, &by("bob", "script"), NOW), "");
    assert_eq!(role_of_creator(state, &by("ann", "script"), NOW), OWNER);
    let rest = AdoptCredentials {
        by: Some(Creator::default()),
        keys: vec!["shop".into()],
        hooks: vec![1, 2],
        bots: vec!["dice".into()],
        ..AdoptCredentials::default()
    };
    must(state, Op::AdoptCredentials(rest));
    assert_eq!(paused(state), "");
    must(state, disable("ann"));
    assert_eq!(paused(state), "script anns");
}

#[test]
fn a_refused_adoption_changes_nothing() {
    let state = &mut with_bobs_credentials();
    must(state, add_key("child", Some(by("", "machine"))));
    must(state, disable("bob"));
    let before = state.clone();
    for (adopter, keys, code) in [
        (by("bob", ""), &["script"][..], Code::Forbidden),
        (by("eve", ""), &["script"], Code::Forbidden),
        (by("ann", ""), &["script", "missing"], Code::NotFound),
        (by("", "machine"), &["machine"], Code::Forbidden),
        (by("", "child"), &["machine"], Code::Forbidden),
    ] {
        assert_eq!(run(state, adopt_keys(adopter, keys)), Some(code));
        assert!(*state == before);
    }
}

#[test]
fn credentials_of_unknown_creators_wait_for_adoption_once_an_owner_has_left() {
    for leaves in [disable("bob"), set_role("bob", OPERATOR)] {
        let state = &mut cluster(version::APPLY_16);
        let laptop = Op::AddLimitedKey(ApiKey {
            user: "ann".into(),
            ..key("laptop", None)
        });
        for op in [
            add_application_key("old", None),
            laptop,
            add_hook("old", true, None),
            set_bot(by("", "old")),
            Op::RaiseApplyVersion(version::APPLY_18),
            Op::AddLimitedKey(ApiKey {
                created_ms: NOW + 1,
                ..key("machine", None)
            }),
            disable("eve"),
        ] {
            must(state, op);
        }
        assert_eq!(paused(state), "");
        must(state, leaves);
        assert_eq!(paused(state), "old 1 dice");
        assert_eq!(Credential::Key(&state.api_keys[1]).pause(state, NOW), None);
        must(state, adopt_keys(Creator::default(), &["old"]));
        assert_eq!(paused(state), "1 dice");
    }
}

#[test]
fn a_paused_hook_holds_its_groups_until_it_has_had_time_to_catch_up() {
    let user = |number| UserId::new(RegionId(1), Slot(2), [number; 11]);
    let group = GroupId::new(RegionId(1), Slot(2), [3; 11]);
    let direct = GroupId::direct(&user(4), &user(5));
    let held =
        |state: &MetaState, now_ms| [group, direct].map(|id| is_held_for_hook(state, &id, now_ms));
    let state = &mut cluster(version::APPLY_18);
    must(state, add_hook("groups", false, Some(by("bob", ""))));
    assert_eq!(held(state, NOW), [false, false]);
    must(state, set_role("bob", ""));
    assert_eq!(held(state, u64::MAX), [true, false]);
    must(state, set_role("bob", OWNER));
    assert_eq!(held(state, NOW + HOOK_WAIT_MS - 1), [true, false]);
    assert_eq!(held(state, NOW + HOOK_WAIT_MS), [false, false]);
}

fn set_check(state: &mut MetaState, check_by: Option<Creator>) {
    let replace = ReplaceSetting {
        setting: Some(Setting {
            key: "moderation".into(),
            value: "{}".into(),
        }),
        read_version: state.version,
        check_by,
        backup_by: None,
    };
    must(state, Op::ReplaceSetting(replace));
}

fn pause_of_check(state: &MetaState) -> Option<Pause> {
    Credential::Check(state.check_by.as_ref()).pause(state, NOW)
}

#[test]
fn the_check_pauses_until_an_owner_adopts_it_or_sets_its_url() {
    let adopt_check = |user| {
        Op::AdoptCredentials(AdoptCredentials {
            by: Some(by(user, "")),
            check: true,
            ..AdoptCredentials::default()
        })
    };
    let state = &mut cluster(version::APPLY_18);
    set_check(state, Some(by("bob", "")));
    assert_eq!(pause_of_check(state), None);
    must(state, disable("bob"));
    // A change of a word list names no creator.
    set_check(state, None);
    assert_eq!(run(state, adopt_check("eve")), Some(Code::Forbidden));
    assert_eq!(pause_of_check(state), Some(Pause::CreatorLeft));
    let set_again = &mut state.clone();
    set_check(set_again, Some(Creator::default()));
    assert_eq!(pause_of_check(set_again), None);
    must(state, adopt_check("ann"));
    assert_eq!(pause_of_check(state), None);
}

#[test]
fn the_check_of_an_earlier_release_pauses_only_after_the_upgrade() {
    let state = &mut cluster(version::APPLY_17);
    set_check(state, Some(by("bob", "")));
    assert_eq!(state.check_by, None);
    must(state, disable("bob"));
    assert_eq!(pause_of_check(state), None);
    must(state, Op::RaiseApplyVersion(version::APPLY_18));
    assert_eq!(pause_of_check(state), Some(Pause::CreatorUnknown));
}

#[test]
fn the_backup_pauses_when_whoever_chose_its_place_leaves() {
    let pause = |state: &MetaState| Credential::Backup(state.backup_by.as_ref()).pause(state, NOW);
    let state = &mut cluster(version::APPLY_18);
    let set_by_bob = ReplaceSetting {
        setting: Some(Setting {
            key: "backup".into(),
            value: "{}".into(),
        }),
        backup_by: Some(by("bob", "")),
        ..ReplaceSetting::default()
    };
    must(state, Op::ReplaceSetting(set_by_bob));
    set_check(state, Some(by("ann", "")));
    assert_eq!(pause(state), None);
    must(state, set_role("bob", OPERATOR));
    assert_eq!(pause(state), Some(Pause::CreatorLeft));
    for (adopter, refusal) in [("bob", Some(Code::Forbidden)), ("ann", None)] {
        let adopt = AdoptCredentials {
            by: Some(by(adopter, "")),
            backup: true,
            ..AdoptCredentials::default()
        };
        assert_eq!(run(state, Op::AdoptCredentials(adopt)), refusal);
        assert_eq!(pause(state).is_some(), refusal.is_some());
    }
}

#[test]
fn the_backup_of_an_unknown_creator_keeps_running_in_doubt() {
    let judge = |state: &MetaState| {
        let pause = Credential::Backup(state.backup_by.as_ref()).pause(state, NOW);
        (pause, is_backup_in_doubt(state, NOW))
    };
    // An earlier release has set it, or a key whose own creator is unknown.
    for creator in [None, Some(by("", "old"))] {
        let state = &mut cluster(version::APPLY_16);
        must(state, add_key("old", None));
        must(state, Op::RaiseApplyVersion(version::APPLY_18));
        state.backup_by = creator;
        assert_eq!(judge(state), (None, false));
        must(state, disable("bob"));
        assert_eq!(judge(state), (None, true));
        let adopt = AdoptCredentials {
            backup: true,
            ..AdoptCredentials::default()
        };
        must(state, Op::AdoptCredentials(adopt));
        assert_eq!(judge(state), (None, false));
    }
}

#[test]
fn webhooks_of_an_earlier_release_wait_for_adoption_once_an_owner_has_left() {
    let is_paused = |state: &MetaState| is_webhook_paused(state, &IncomingWebhook::default(), NOW);
    let state = &mut cluster(version::APPLY_17);
    assert!(!times::began_before_18(state));
    must(state, Op::RaiseApplyVersion(version::APPLY_18));
    must(state, disable("eve"));
    assert!(times::began_before_18(state) && !is_paused(state));
    must(state, set_role("bob", ""));
    assert!(is_paused(state));
    let adopt = AdoptCredentials {
        by: Some(by("ann", "")),
        old_webhooks: true,
        ..AdoptCredentials::default()
    };
    must(state, Op::AdoptCredentials(adopt));
    assert!(!is_paused(state));
    must(state, disable("ann"));
    assert!(is_paused(state));
}

#[test]
fn older_voters_reach_the_same_state() {
    let state = &mut cluster(version::APPLY_17);
    must(state, add_key("script", Some(by("bob", ""))));
    must(state, add_application_key("shop", Some(by("bob", ""))));
    must(state, set_bot(by("bob", "shop")));
    assert_eq!(state.bots[0].by, None);
    let early = run(state, adopt_keys(by("ann", ""), &["shop"]));
    assert_eq!(early, Some(Code::UnknownRequest));
    must(state, disable("bob"));
    assert_eq!((state.api_keys.len(), state.settings.len()), (1, 0));
    assert_eq!(paused(state), "shop dice");
}

#[test]
fn the_webhook_of_an_application_follows_its_key_and_survives_a_rotation() {
    let webhook = IncomingWebhook {
        key: "shop".into(),
        key_creator: "bob".into(),
        created_ms: NOW,
        ..IncomingWebhook::default()
    };
    let is_paused = |state: &MetaState| is_webhook_paused(state, &webhook, NOW);
    let state = &mut with_bobs_credentials();
    let mut rotated = state.clone();
    rotated.api_keys.remove(1);
    assert!(!is_paused(state) && !is_paused(&rotated));
    // A later key with the same name neither pauses the webhook nor revives it.
    rotated.api_keys.push(ApiKey {
        created_ms: NOW + 1,
        ..key("shop", Some(by("ann", "")))
    });
    assert!(!is_paused(&rotated));
    must(state, disable("bob"));
    must(&mut rotated, disable("bob"));
    assert!(is_paused(state) && is_paused(&rotated));
    must(state, adopt_keys(by("ann", ""), &["shop"]));
    assert!(!is_paused(state));
}

#[test]
fn only_owners_create_hooks_for_direct_chats_and_records() {
    let user = |number| UserId::new(RegionId(1), Slot(2), [number; 11]);
    let groups = [
        GroupId::new(RegionId(1), Slot(2), [3; 11]),
        GroupId::direct(&user(4), &user(5)),
        GroupId::audit_log(RegionId(1)),
    ];
    let needs = groups.map(|group| {
        needs_owner(&Hook {
            groups: vec![group.to_bytes()],
            ..Hook::default()
        })
    });
    assert_eq!(needs, [false, true, true]);
    let needs = ["read", "unread", "block", "user"].map(|kind| {
        needs_owner(&Hook {
            kinds: vec![kind.to_owned()],
            without_direct_chats: true,
            ..Hook::default()
        })
    });
    assert_eq!(needs, [false, false, true, true]);
}

fn set_provider(user: &'static str, issuer: &str) -> Op {
    Op::SetProvider(Provider {
        name: "work".into(),
        issuer: issuer.into(),
        client_id: "chat".into(),
        set_by: user.into(),
        ..Provider::default()
    })
}

fn set_config(state: &mut MetaState, user: &'static str, keys: &[&str], value: &str) {
    let setting = |key: &&str| Setting {
        key: (*key).to_owned(),
        value: value.into(),
    };
    let change = ChangeConfig {
        values: keys.iter().map(setting).collect(),
        read_version: state.version,
        set_by: user.into(),
    };
    must(state, Op::ChangeConfig(change));
}

fn adopt_setting(user: &'static str, name: &str) -> Op {
    Op::AdoptCredentials(AdoptCredentials {
        by: Some(by(user, "")),
        settings: vec![name.into()],
        ..AdoptCredentials::default()
    })
}

fn paused_settings(state: &MetaState) -> Vec<&str> {
    let names = state.setting_creators.iter().map(|held| &*held.name);
    names
        .filter(|name| is_setting_paused(state, name))
        .collect()
}

#[test]
fn the_settings_of_a_leaver_pause_or_are_in_doubt_until_adopted_or_replaced() {
    let state = &mut cluster(version::APPLY_18);
    let zoe = UserId::new(RegionId(1), Slot(2), [9; 11]);
    let role = format!("role:{zoe}");
    must(state, set_provider("bob", "https://bob.example"));
    let keys = ["jwt_secret", "push_url", "s3_bucket", "sends_burst"];
    set_config(state, "bob", &keys, "of Bob");
    let addresses = ["s3_endpoint", "media_url", "ledger_url"];
    set_config(state, "bob", &addresses, "of Bob");
    set_config(state, "", &["jwt_old_secret"], "of the machine");
    let give = SetRole {
        user: zoe.to_bytes(),
        role: OWNER.into(),
        by: "bob".into(),
    };
    must(state, Op::SetRole(give));
    // With the same issuer, the provider stays Bob's.
    must(state, set_provider("ann", "https://bob.example"));
    assert!(paused_settings(state).is_empty() && settings_in_doubt(state).is_empty());

    must(state, disable("bob"));
    let paused = ["provider:work", "jwt_secret", "push_url", "s3_bucket"];
    assert_eq!(
        paused_settings(state),
        [&paused[..], &addresses[..]].concat()
    );
    assert_eq!(settings_in_doubt(state), [role.as_str()]);
    set_config(state, "ann", &addresses, "");
    let by_operator = run(state, adopt_setting("eve", "s3_bucket"));
    assert_eq!(by_operator, Some(Code::Forbidden));
    let misspelt = run(state, adopt_setting("ann", "s3"));
    assert_eq!(misspelt, Some(Code::NotFound));

    must(state, adopt_setting("ann", "provider:work"));
    must(state, adopt_setting("ann", &role));
    set_config(state, "ann", &["jwt_secret", "s3_bucket"], "of Ann");
    set_config(state, "ann", &["push_url"], "");
    assert!(paused_settings(state).is_empty() && settings_in_doubt(state).is_empty());
    must(state, set_role("ann", ""));
    let paused = ["provider:work", "jwt_secret", "s3_bucket"];
    assert_eq!(paused_settings(state), paused);
}

#[test]
fn a_departure_ends_the_tokens_of_an_earlier_release_and_pauses_its_settings() {
    let state = &mut cluster(version::APPLY_17);
    must(state, set_provider("bob", "https://bob.example"));
    set_config(state, "bob", &["jwt_secret", "sends_burst"], "of Bob");
    assert!(state.setting_creators.is_empty() && state.providers[0].set_by.is_empty());
    must(state, Op::RaiseApplyVersion(version::APPLY_18));
    let unknown = by("", "");
    assert!(!has_token_ended(state, &unknown, NOW) && settings_in_doubt(state).is_empty());
    must(state, set_role("bob", ""));
    assert!(has_token_ended(state, &unknown, NOW));
    assert!(!has_token_ended(state, &by("ann", ""), NOW));
    assert_eq!(paused_settings(state), ["provider:work", "jwt_secret"]);
    let provider = Credential::Setting(&state.setting_creators[0]);
    assert_eq!(provider.pause(state, NOW), Some(Pause::CreatorUnknown));

    // A command on a node's machine needs no sign-in.
    must(state, adopt_setting("", "provider:work"));
    must(state, adopt_setting("ann", "jwt_secret"));
    assert!(paused_settings(state).is_empty() && settings_in_doubt(state).is_empty());
}

#[test]
fn a_departure_before_the_upgrade_only_puts_old_settings_in_doubt() {
    let state = &mut cluster(version::APPLY_17);
    must(state, set_provider("bob", "https://bob.example"));
    must(state, disable("bob"));
    must(state, Op::RaiseApplyVersion(version::APPLY_18));
    // As the search of the audit log does.
    times::raise(state, times::OWNER_LEFT, NOW + 1);
    must(state, disable("eve"));
    assert!(paused_settings(state).is_empty());
    assert_eq!(settings_in_doubt(state), ["provider:work"]);
    must(state, disable("ann"));
    assert_eq!(paused_settings(state), ["provider:work"]);
}

#[test]
fn an_old_webhook_of_a_user_waits_for_adoption_if_an_owner_had_a_token_of_that_user() {
    let [cat, dot] = [1, 2].map(|byte| UserId::new(RegionId(1), Slot(2), [byte; 11]));
    let paused = |state: &MetaState| {
        [(cat, NOW), (cat, NOW + 1), (dot, NOW)].map(|(user, created_ms)| {
            let webhook = IncomingWebhook {
                by: user.to_bytes(),
                created_ms,
                ..IncomingWebhook::default()
            };
            is_webhook_paused(state, &webhook, NOW)
        })
    };
    for (users, expected) in [
        (cat.to_string(), [true, false, false]),
        ("*".to_owned(), [true, false, true]),
    ] {
        let state = &mut cluster(version::APPLY_17);
        must(state, Op::RaiseApplyVersion(version::APPLY_18));
        state.settings.push(Setting {
            key: OLD_TOKEN_USERS.into(),
            value: users,
        });
        assert_eq!(paused(state), [false; 3]);
        must(state, set_role("bob", ""));
        assert_eq!(paused(state), expected);
        let adopt = AdoptCredentials {
            by: Some(by("ann", "")),
            old_webhooks: true,
            ..AdoptCredentials::default()
        };
        must(state, Op::AdoptCredentials(adopt));
        assert_eq!(paused(state), [false; 3]);
    }
}

#[test]
fn a_provider_that_has_itself_ended_the_role_of_its_creator_does_not_pause() {
    let claim = |user: &'static str, groups: &[&str]| {
        Op::ClaimRole(ClaimRole {
            user: user.into(),
            provider: "work".into(),
            groups: groups.iter().map(|group| (*group).to_owned()).collect(),
        })
    };
    let mut start = cluster(version::APPLY_18);
    must(&mut start, set_provider("zoe", "https://work.example"));
    start.providers[0].roles.push(ProviderRole {
        group: "admins".into(),
        role: OWNER.into(),
    });
    for user in ["zoe", "max"] {
        must(&mut start, claim(user, &["admins"]));
    }
    let mut old = start.clone();
    old.setting_creators[0].by = None;
    must(&mut old, claim("zoe", &[]));
    assert!(paused_settings(&old).is_empty());
    must(&mut old, disable("bob"));
    must(&mut old, claim("max", &[]));
    assert_eq!(paused_settings(&old), ["provider:work"]);

    // How many settings are paused, and how many are in doubt.
    for (ops, expected) in [
        (vec![claim("zoe", &[])], (0, 1)),
        (vec![claim("zoe", &["staff"]), disable("zoe")], (0, 1)),
        (vec![disable("zoe"), claim("zoe", &[])], (1, 0)),
        (vec![claim("max", &[]), disable("zoe")], (1, 0)),
        (vec![claim("zoe", &["admins"]), disable("zoe")], (1, 0)),
    ] {
        let state = &mut start.clone();
        for op in ops {
            must(state, op);
        }
        let found = (paused_settings(state).len(), settings_in_doubt(state).len());
        assert_eq!(found, expected);
    }
}

#[test]
fn an_old_link_of_a_user_ends_with_an_owner_who_may_have_had_a_token_of_that_user() {
    let [cat, dot] = [1, 2].map(|byte| UserId::new(RegionId(1), Slot(2), [byte; 11]));
    let ended = |state: &MetaState| {
        [(cat, 0), (cat, NOW), (cat, NOW + 1), (dot, NOW)]
            .map(|(user, made_ms)| has_old_link_ended(state, user, made_ms))
    };
    let state = &mut cluster(version::APPLY_17);
    must(state, Op::RaiseApplyVersion(version::APPLY_18));
    state.settings.push(Setting {
        key: OLD_TOKEN_USERS.into(),
        value: cat.to_string(),
    });
    assert_eq!(ended(state), [false; 4]);
    must(state, set_role("bob", ""));
    assert_eq!(ended(state), [true, true, false, false]);
}
