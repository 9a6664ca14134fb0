use folkmoot_wire::proto::{
    AccountSession, Creator, LostUsers, Provider, RoleRecord, Setting, SettingCreator,
};
use folkmoot_wire::{RegionId, Slot, limits, providers};

use super::*;

/// When the credentials were made, and when something happened to their person.
const MADE: u64 = 1_000;
const THEN: u64 = 2_000;
const CLAIM: SessionClaim = SessionClaim { id: 7, seen: 3 };

/// What the rule reads.
struct Facts {
    person: PersonValue,
    sessions: SessionsValue,
    state: MetaState,
    now_ms: u64,
    password_ms: u64,
    could_make_now: bool,
}

impl Facts {
    fn new() -> Self {
        let session = AccountSession {
            id: CLAIM.id,
            created_ms: MADE,
            used_ms: MADE,
            ..AccountSession::default()
        };
        Self {
            person: PersonValue::default(),
            sessions: SessionsValue {
                change: CLAIM.seen,
                sessions: vec![session],
                ..SessionsValue::default()
            },
            state: MetaState::default(),
            now_ms: THEN,
            password_ms: 0,
            could_make_now: true,
        }
    }

    fn end_session(&mut self) {
        self.sessions.sessions.clear();
        self.sessions.change += 1;
    }

    /// The names of the credentials that are valid.
    fn valid(&self, made_ms: u64) -> String {
        let session = Credential::Session {
            user: user(1),
            claim: CLAIM,
            sessions: &self.sessions,
            state: &self.state,
        };
        let (password_ms, could_make_now) = (self.password_ms, self.could_make_now);
        let all = [
            ("standing", Credential::Standing),
            ("token", Credential::ApplicationToken { issued_ms: made_ms }),
            ("session", session),
            (
                "dated",
                Credential::Dated {
                    made_ms,
                    password_ms,
                },
            ),
            (
                "made",
                Credential::Made {
                    made_ms,
                    could_make_now,
                },
            ),
        ];
        let valid = all
            .into_iter()
            .filter(|(_, one)| judge(*one, &self.person, self.now_ms).is_ok());
        valid.map(|(name, _)| name).collect::<Vec<_>>().join(" ")
    }
}

fn valid_after(end: impl Fn(&mut Facts)) -> String {
    let mut facts = Facts::new();
    end(&mut facts);
    facts.valid(MADE)
}

#[test]
fn nothing_of_a_guest_is_valid_from_the_end_of_their_time_on() {
    let all = valid_after(|_| {});
    assert_eq!(valid_after(|facts| facts.person.until_ms = THEN + 1), all);
    assert_eq!(valid_after(|facts| facts.person.until_ms = THEN), "");
}

#[test]
fn every_credential_meets_every_end() {
    assert_eq!(valid_after(|_| {}), "standing token session dated made");
    assert_eq!(valid_after(|all| all.person.disabled = true), "");
    let enabled_again = |all: &mut Facts| {
        all.person.disabled_ms = THEN;
        all.end_session();
    };
    assert_eq!(valid_after(enabled_again), "standing token");
    let signed_out = |all: &mut Facts| {
        all.person.signed_out_ms = THEN;
        all.end_session();
    };
    assert_eq!(valid_after(signed_out), "standing made");
    let new_password = |all: &mut Facts| {
        all.password_ms = THEN;
        all.end_session();
    };
    assert_eq!(valid_after(new_password), "standing token made");
    let right_lost = |all: &mut Facts| all.could_make_now = false;
    assert_eq!(valid_after(right_lost), "standing token session dated");
    let ends_of_a_session: [fn(&mut Facts); 5] = [
        |all| {
            let (key, value) = (providers::PASSWORDS.into(), providers::OWNERS.into());
            all.state.settings.push(Setting { key, value });
        },
        Facts::end_session,
        |all| all.now_ms = MADE + limits::ACCOUNT_SESSION_MS,
        |all| all.sessions.sessions[0].until_ms = THEN,
        |all| all.sessions.sessions[0].provider = "removed".into(),
    ];
    for end in ends_of_a_session {
        assert_eq!(valid_after(end), "standing token dated made");
    }
}

#[test]
fn what_a_person_gets_after_an_end_is_valid() {
    let mut facts = Facts::new();
    (facts.person.disabled_ms, facts.person.signed_out_ms) = (THEN, THEN);
    facts.password_ms = THEN;
    assert_eq!(facts.valid(THEN), "standing token session dated made");
}

#[test]
fn use_does_not_prolong_the_session_of_a_provider() {
    let mut facts = Facts::new();
    facts.state.providers.push(Provider {
        name: "company".into(),
        ..Provider::default()
    });
    let session = &mut facts.sessions.sessions[0];
    (session.provider, session.used_ms) = ("company".into(), THEN);
    let end = MADE + limits::ACCOUNT_SESSION_MS;
    let who = (user(1), &facts.person);
    assert!(is_live(who, session, &facts.state, end - 1));
    assert!(!is_live(who, session, &facts.state, end));
}

#[test]
fn only_the_sessions_of_a_paused_provider_wait_for_its_adoption() {
    let judged = |provider: &str, creator: &'static str, now_ms| {
        let mut facts = Facts::new();
        facts.sessions.sessions[0].provider = provider.into();
        facts
            .state
            .providers
            .extend(["company", "other"].map(|name| Provider {
                name: name.into(),
                ..Provider::default()
            }));
        facts.state.setting_creators.push(SettingCreator {
            name: "provider:company".into(),
            by: Some(Creator {
                user: creator.into(),
                ..Creator::default()
            }),
        });
        let session = Credential::Session {
            user: user(1),
            claim: CLAIM,
            sessions: &facts.sessions,
            state: &facts.state,
        };
        judge(session, &facts.person, now_ms)
    };
    assert_eq!(judged("company", "leaver", THEN), Err(End::Paused));
    assert!(Fault::from(End::Paused).code.temporary());
    let end = MADE + limits::ACCOUNT_SESSION_MS;
    assert_eq!(judged("company", "leaver", end), Err(End::Outlived));
    for (provider, creator) in [("company", ""), ("other", "leaver"), ("", "leaver")] {
        assert_eq!(judged(provider, creator, THEN), Ok(()));
    }
}

#[test]
fn an_older_row_ends_no_session() {
    let row = |change, id| SessionsValue {
        change,
        sessions: vec![AccountSession {
            id,
            ..AccountSession::default()
        }],
        ..SessionsValue::default()
    };
    assert!(!CLAIM.has_ended(&row(2, 6)));
    assert!(!CLAIM.has_ended(&row(4, 7)));
    assert!(CLAIM.has_ended(&row(4, 6)));
}

fn user(number: u8) -> UserId {
    UserId::new(RegionId(1), Slot(2), [number; 11])
}

fn with_role(disabled: bool, ended_ms: u64) -> MetaState {
    let record = RoleRecord {
        user: user(1).to_bytes(),
        role: "auditor".into(),
        disabled,
        ended_ms,
        ..RoleRecord::default()
    };
    MetaState {
        roles: vec![record],
        ..MetaState::default()
    }
}

#[test]
fn the_marks_on_a_role_refuse_without_the_home() {
    let judged = |state: MetaState, made_ms| judge_by_role(&state, user(1), (made_ms, None));
    assert_eq!(judged(with_role(true, MADE), THEN), Err(End::Disabled));
    assert_eq!(judged(with_role(false, THEN), MADE), Err(End::Outlived));
    assert_eq!(judged(with_role(false, THEN), THEN), Ok(()));
    assert_eq!(
        judge_by_role(&with_role(true, THEN), user(2), (MADE, None)),
        Ok(())
    );
}

#[test]
fn a_session_that_was_ended_opens_no_console_without_the_home() {
    let mut state = with_role(false, 0);
    state.roles[0].ended_sessions.push(CLAIM.id);
    let judged = |id| judge_by_role(&state, user(1), (MADE, Some(SessionClaim { id, ..CLAIM })));
    assert_eq!(judged(CLAIM.id), Err(End::Outlived));
    assert_eq!(judged(CLAIM.id + 1), Ok(()));
}

#[test]
fn the_marks_on_a_role_say_nothing_of_an_older_sign_in() {
    let mut state = with_role(false, 0);
    state.roles[0].since_ms = 100_000;
    let predates = |made_ms| predates_role(&state, user(1), made_ms);
    assert_eq!([MADE, 99_999, 200_000].map(predates), [true, false, false]);
}

#[test]
fn a_disabling_counts_before_the_home_has_it() {
    let mut state = with_role(false, 0);
    state.disabling = vec![user(1).to_bytes(), user(2).to_bytes()];
    let is_disabled = |number| with_mark(&state, user(number), PersonValue::default()).disabled;
    assert_eq!([1, 2, 3].map(is_disabled), [true, true, false]);
    assert_eq!(
        judge_by_role(&state, user(1), (THEN, None)),
        Err(End::Disabled)
    );
}

#[test]
fn a_lost_user_needs_a_decision_and_a_new_credential() {
    let lost = user(1);
    for (admitted, row, issued_ms, expected) in [
        (false, (false, 0), THEN, Err(End::Disabled)),
        // A copy from before the loss may have missed a disabling.
        (false, (false, MADE), THEN, Err(End::Disabled)),
        (false, (false, THEN + 1), THEN, Ok(())),
        (false, (false, THEN + 1), MADE, Err(End::Outlived)),
        (true, (false, 0), THEN, Ok(())),
        (true, (false, 0), MADE, Err(End::Outlived)),
        (true, (true, THEN + 1), THEN, Err(End::Disabled)),
    ] {
        let state = MetaState {
            lost_users: vec![LostUsers {
                region: lost.region().0.into(),
                slot_from: 0,
                slot_to: u16::MAX.into(),
                mark: 9,
                lost_ms: THEN,
                admitted,
            }],
            ..MetaState::default()
        };
        let person = PersonValue {
            disabled: row.0,
            disabled_ms: row.1,
            ..PersonValue::default()
        };
        let person = with_mark(&state, lost, person);
        let token = Credential::ApplicationToken { issued_ms };
        assert_eq!(judge(token, &person, THEN), expected, "{admitted} {row:?}");
        let session = Credential::Session {
            user: lost,
            claim: CLAIM,
            sessions: &SessionsValue::default(),
            state: &state,
        };
        assert!(judge(session, &person, THEN).is_err());
    }
}

#[test]
fn the_password_link_of_an_operator_opens_no_account_with_a_role() {
    let state = with_role(false, 0);
    let links = [
        IssuedLink::OwnerLink,
        IssuedLink::PasswordLink(user(1)),
        IssuedLink::PasswordLink(user(2)),
    ];
    let open_to = |role| links.map(|link| link.is_open_to(role, &state));
    assert_eq!(open_to("owner"), [true; 3]);
    assert_eq!(open_to("operator"), [false, false, true]);
    assert_eq!(open_to("moderator"), [false; 3]);
    assert_eq!(open_to(""), [false; 3]);
}

#[test]
fn a_sign_out_that_an_outage_has_stopped_says_that_nothing_completes_it() {
    let detail = |change, code| {
        changes::explain_failed_sign_out(change, Fault::new(code, "try again")).detail
    };
    let said = detail(Change::SignOut, Code::Unavailable);
    assert!(said.contains("does not complete by itself") && said.ends_with("try again"));
    assert_eq!(detail(Change::SignOut, Code::Forbidden), "try again");
    assert_eq!(detail(Change::Disable, Code::Unavailable), "try again");
}

#[test]
fn guests_keep_their_passwords_and_becoming_one_revives_no_session() {
    let is_valid = |kind: &str, since_ms, has_role: bool| {
        let valid = valid_after(|all| {
            let (key, value) = (providers::PASSWORDS.into(), providers::OWNERS.into());
            all.state.settings.push(Setting { key, value });
            all.person.kind = kind.into();
            all.person.kind_hlc = folkmoot_crdt::hlc::Hlc::from_parts(since_ms, 0).as_u64();
            all.state.roles.extend(has_role.then(|| RoleRecord {
                user: user(1).to_bytes(),
                role: "operator".into(),
                ..RoleRecord::default()
            }));
        });
        valid.contains("session")
    };
    assert!(is_valid("guest", MADE, false));
    assert!(!is_valid("member", MADE, false));
    assert!(!is_valid("guest", MADE, true));
    assert!(!is_valid("guest", THEN + ROLE_CLOCKS_DIFFER_MS, false));
}
