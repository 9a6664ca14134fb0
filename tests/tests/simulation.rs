//! Runs the first seeds of the simulator. Two runs of a seed must be the same history,
//! with the same deliveries and writes; two seeds must differ.

use folkmoot_tests::sim::failure;
use folkmoot_tests::sim::plan::{
    Cut, FIRST_ENCRYPTED, FIRST_WITH_ARCHIVE, FIRST_WITH_CALLS, FIRST_WITH_JURISDICTION, Plan,
};
use folkmoot_tests::sim::run::{Campaign, campaign, run, run_twice};
use folkmoot_tests::sim::sometimes::State;
use folkmoot_tests::sim::trace::difference;

/// Whether there are more seeds, and all of them run twice; `make sim` runs still more.
fn full_size() -> bool {
    std::env::var_os("FULL_SIZE").is_some()
}

#[test]
fn histories_hold_their_invariants_and_repeat() {
    let asked = Campaign {
        count: if full_size() { 8 } else { 4 },
        once: !full_size(),
        ..Campaign::default()
    };
    let summary = campaign(&asked, |history| {
        if !history.findings.is_empty() {
            eprint!("{}", failure::report(history));
        }
        let seed = history.seed;
        if asked.once && seed == 0 {
            let again = run(&Plan::cut_down(seed, &asked.cut)).unwrap();
            let first = difference(&history.events, &again.events);
            assert_eq!(history.hash, again.hash, "seed {seed}: {first:?}");
        }
    });
    assert_eq!((summary.seeds, summary.violations), (asked.count, 0));
    assert!(
        summary.acts as u64 >= 500 * asked.count,
        "{} acts",
        summary.acts
    );
    for state in [
        State::TookLane,
        State::LogCut,
        State::WordRefused,
        State::HeldCopy,
        State::PersonErased,
        State::CountsMerged,
        State::BanEndedSignals,
    ] {
        assert!(summary.counts.states[state.name()] > 0, "{state:?}");
    }
}

#[test]
fn only_the_right_devices_read_an_encrypted_history_and_it_repeats() {
    let cut = Cut {
        faults: Some(vec![0, 1, 2]),
        steps: Some(8),
    };
    let history = run_twice(&Plan::cut_down(FIRST_ENCRYPTED, &cut)).unwrap();
    assert!(
        history.findings.is_empty(),
        "{}",
        failure::short_report(&history)
    );
    for state in [State::RekeyFirst, State::OldKey, State::DeviceShutOut] {
        assert!(history.counts.states[state.name()] > 0, "{state:?}");
    }
}

#[test]
fn one_device_answers_bans_end_seats_and_all_calls_end() {
    let plan = Plan::of(FIRST_WITH_CALLS);
    let history = match full_size() {
        true => run_twice(&plan).unwrap(),
        false => run(&plan).unwrap(),
    };
    assert!(
        history.findings.is_empty(),
        "{}",
        failure::short_report(&history)
    );
    for state in [
        State::OtherDeviceFirst,
        State::CallShared,
        State::SeatAbandoned,
        State::SeatBanned,
        State::SeatUnconfirmed,
    ] {
        assert!(history.counts.states[state.name()] > 0, "{state:?}");
    }
}

/// The first seed has periods and timers, and the second one holds and erasures.
#[test]
fn an_archive_loses_nothing_and_keeps_no_recalled_text() {
    let asked = Campaign {
        from: FIRST_WITH_ARCHIVE,
        count: 2,
        once: !full_size(),
        ..Campaign::default()
    };
    let summary = campaign(&asked, |history| {
        if !history.findings.is_empty() {
            eprint!("{}", failure::short_report(history));
        }
    });
    assert_eq!((summary.seeds, summary.violations), (asked.count, 0));
    for state in [
        State::PartAdded,
        State::PartReplaced,
        State::ReplacedUnused,
        State::ArchivedRecalled,
        State::ArchiveRead,
        State::BucketFailed,
        State::ObjectDamaged,
        State::LogCut,
        State::PersonErased,
    ] {
        assert!(summary.counts.states[state.name()] > 0, "{state:?}");
    }
}

/// In the first seed, every node is configured to follow all groups.
#[test]
fn the_data_of_a_jurisdiction_leaves_the_disks_abroad_and_never_returns() {
    let asked = Campaign {
        from: FIRST_WITH_JURISDICTION,
        count: if full_size() { 8 } else { 1 },
        once: !full_size(),
        ..Campaign::default()
    };
    let summary = campaign(&asked, |history| {
        if !history.findings.is_empty() {
            eprint!("{}", failure::short_report(history));
        }
    });
    assert_eq!((summary.seeds, summary.violations), (asked.count, 0));
    for state in [State::SettledAbroad, State::KeptInMemory] {
        assert!(summary.counts.states[state.name()] > 0, "{state:?}");
    }
}

#[test]
fn a_plan_can_be_cut_down() {
    let whole = Plan::of(7);
    assert!(whole.faults.len() >= 5, "{whole}");
    let cut = Cut {
        faults: Some(vec![1, 3]),
        steps: Some(5),
    };
    let plan = Plan::cut_down(7, &cut);
    assert_eq!(plan.faults, [whole.faults[1], whole.faults[3]]);
    let history = run(&plan).unwrap();
    assert_eq!(history.findings, []);
    assert_eq!(history.counts.faults.values().sum::<u64>(), 2);
    assert_eq!(
        failure::again(7, &history.cut),
        "make sim SEEDS=1 FROM=7 SIM='--faults 1,3 --steps 5'"
    );
}

/// Histories that once failed.
mod full_size {
    use super::*;

    /// A node went on delivering after its lease had expired, while its renewals waited for timeouts.
    #[test]
    fn deliveries_end_with_the_lease_while_renewals_wait() {
        assert_eq!(run(&Plan::of(700_810)).unwrap().findings, []);
    }

    /// A session had read its list from a copy that lagged, but noted the version of a newer one. It
    /// therefore survived the snapshot that brought the missing group.
    #[test]
    fn a_session_misses_no_group_that_its_first_list_has_lacked() {
        let cut = Cut {
            faults: Some(vec![0, 1, 3, 4, 5, 6, 7, 8, 10, 11, 12]),
            steps: Some(12),
        };
        assert_eq!(run(&Plan::cut_down(940_008, &cut)).unwrap().findings, []);
    }

    /// A voter that did not have a group yet answered that it had no keys, and a member's message failed.
    #[test]
    fn a_member_can_write_although_a_voter_lacks_the_keys() {
        assert_eq!(run(&Plan::of(930_067)).unwrap().findings, []);
    }

    /// A new replica had published a change of a user's list, and a new session then read the list at a
    /// voter that was behind.
    #[test]
    fn a_session_misses_no_group_that_a_new_replica_has_listed() {
        assert_eq!(run(&Plan::of(87)).unwrap().findings, []);
    }

    /// A snapshot had brought a change of a user's list. The edge compared the session's version with that
    /// of a voter that was behind, and kept the session.
    #[test]
    fn a_session_misses_no_group_that_a_snapshot_has_listed() {
        let cut = Cut {
            faults: Some(vec![0, 2, 3, 4, 5, 7, 8, 9, 10, 11, 12]),
            steps: Some(20),
        };
        assert_eq!(run(&Plan::cut_down(2113, &cut)).unwrap().findings, []);
    }

    /// The first region was away for long, and the second one got two of its three votes. Then the
    /// second region was cut off, and rightly went on serving the groups of the first.
    #[test]
    fn a_region_with_most_voters_needs_no_contact_to_others() {
        assert_eq!(run(&Plan::of(9_800_957)).unwrap().findings, []);
    }

    /// Histories that once failed, with the faults and steps that they need.
    #[test]
    fn histories_that_once_failed_now_hold() {
        let plans: [(u64, &[usize], usize); 13] = [
            // A refused message was committed later: by another attempt, or by a device
            // that forgot the refusal.
            (1098, &[0, 6, 10, 14], 21),
            (1429, &[7], 41),
            (1957, &[], 12),
            // A fetch from a node that had left the shard.
            (629, &[9, 12], 43),
            // A snapshot that contained a ban.
            (1751, &[2, 5, 6, 7, 11], 25),
            // Cursors of members who left and returned; users who were removed and added
            // again at once.
            (1086, &[1, 6, 10, 11], 38),
            (1485, &[], 2),
            // After a move, each of two nodes with tentative messages took the other one
            // for the relay.
            (885, &[0, 1, 3, 6], 12),
            // A move that asked five voters in several regions one after the other.
            (341, &[7], 1),
            // A disk that failed after it had returned wrong data, while its machine was
            // down.
            (517, &[2, 11, 12], 1),
            // A voter in a cut-off region answered another one on behalf of its shard.
            (757, &[2, 3], 9),
            // A client took a late answer for that of a group that it had opened again.
            (690_780, &[0, 2, 5, 6, 8, 10], 24),
            // An edge closed a session during the setup.
            (690_531, &[], 1),
        ];
        for (seed, faults, steps) in plans {
            let cut = Cut {
                faults: Some(faults.to_vec()),
                steps: Some(steps),
            };
            let history = run(&Plan::cut_down(seed, &cut)).unwrap();
            assert_eq!(history.findings, [], "seed {seed}");
        }
    }

    /// In this history, a disk changes an entry of a copy that nobody follows, and the home archives it.
    #[test]
    fn a_damaged_copy_is_repaired_from_the_archive() {
        let history = run(&Plan::of(FIRST_WITH_ARCHIVE + 70)).unwrap();
        assert!(
            history.findings.is_empty(),
            "{}",
            failure::short_report(&history)
        );
    }

    /// In this history, an edge reads a user's list of groups again, and gets an older copy of it.
    #[test]
    fn an_older_list_takes_no_group_from_a_session() {
        let history = run(&Plan::of(FIRST_WITH_ARCHIVE + 159)).unwrap();
        assert_eq!(history.findings, []);
    }
}
