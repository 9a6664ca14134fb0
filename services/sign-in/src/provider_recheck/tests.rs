use super::{AccountSession, Provider, UNCHECKED_MS, is_overdue, sessions_to_end};

#[test]
fn a_provider_that_fails_for_everybody_has_a_week_from_its_last_word() {
    let sessions = [0, 9].map(|created_ms| AccountSession {
        created_ms,
        ..AccountSession::default()
    });
    let after = |recheck_seconds, now_ms| {
        let provider = Provider {
            recheck_seconds,
            ..Provider::default()
        };
        is_overdue(&sessions, &provider, now_ms)
    };
    assert!(!after(3600, UNCHECKED_MS + 8) && after(3600, UNCHECKED_MS + 9));
    assert!(!after(14 * 24 * 3600, UNCHECKED_MS + 9));
}

#[test]
fn at_first_a_recheck_that_nobody_chose_ends_access_only_after_a_refusal() {
    let now_ms = 7_200_000;
    let sessions = [(1, 0), (2, now_ms)].map(|(id, created_ms)| AccountSession {
        id,
        created_ms,
        ..AccountSession::default()
    });
    for (recheck_by_default, is_refused, held, ended, ends_role) in [
        (false, false, 2, vec![1], false),
        (false, false, 0, vec![], true),
        (false, true, 2, vec![1, 2], true),
        (true, false, 2, vec![], false),
        (true, false, 0, vec![], false),
        (true, true, 2, vec![1, 2], true),
    ] {
        let provider = Provider {
            recheck_seconds: if recheck_by_default { 0 } else { 3600 },
            recheck_by_default,
            ..Provider::default()
        };
        let found = sessions_to_end(&sessions[..held], &provider, is_refused, 0, now_ms);
        assert_eq!(found, (ended, ends_role));
    }
}

#[test]
fn without_a_token_access_ends_a_week_after_the_sign_in_or_the_upgrade() {
    let (upgraded_ms, later_ms) = (2 * UNCHECKED_MS, 2 * UNCHECKED_MS + 9);
    let sessions = [(1, 0), (2, later_ms)].map(|(id, created_ms)| AccountSession {
        id,
        created_ms,
        ..AccountSession::default()
    });
    let provider = Provider {
        recheck_by_default: true,
        ..Provider::default()
    };
    for (now_ms, held, ended, ends_role) in [
        (upgraded_ms, 1, vec![], false),
        (upgraded_ms + UNCHECKED_MS - 1, 2, vec![], false),
        (upgraded_ms + UNCHECKED_MS, 2, vec![1], false),
        (upgraded_ms + UNCHECKED_MS, 0, vec![], true),
        (later_ms + UNCHECKED_MS, 2, vec![1, 2], true),
    ] {
        let found = sessions_to_end(&sessions[..held], &provider, false, upgraded_ms, now_ms);
        assert_eq!(found, (ended, ends_role));
    }
}
