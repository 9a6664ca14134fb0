use std::sync::Arc;

use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{MetaState, NodeStatus, Provider, ShardRecord};

use super::*;
use crate::report::answers::{ArrivedGroups, BackupPart, Calls, Certificate, Disk, NodeReport};

/// Nodes 1 to 3 in eu vote on the meta shard, and nodes 4 and 5 in us on shard 1.
fn survey(answering: &[u32]) -> Survey {
    let node = |id| NodeRecord {
        id,
        region: if id <= 3 { "eu" } else { "us" }.to_owned(),
        ..NodeRecord::default()
    };
    let shard = |id, voters: &[u32]| ShardRecord {
        id,
        voters: voters.to_vec(),
        ..ShardRecord::default()
    };
    let state = MetaState {
        nodes: (1..=5).map(node).collect(),
        shards: vec![shard(0, &[1, 2, 3]), shard(1, &[4, 5])],
        providers: vec![Provider {
            name: "company".to_owned(),
            ..Provider::default()
        }],
        ..MetaState::default()
    };
    let status = |id: &u32| (NodeId(*id), NodeStatus::default());
    Survey {
        placement: Arc::new(Placement::new(Arc::new(state))),
        statuses: answering.iter().map(status).collect(),
        has_backup: true,
        ..Survey::default()
    }
}

fn texts(survey: &Survey) -> Vec<String> {
    let findings = of_cluster(survey).into_iter();
    let problems = findings.filter(|finding| finding.area != Area::Setup);
    problems.map(|problem| problem.text).collect()
}

/// The only finding of a cluster in which node 2 reports this.
fn only_finding(report: NodeReport) -> Option<Finding> {
    let mut survey = survey(&[1, 2, 3, 4, 5]);
    survey.reports.insert(NodeId(2), report);
    let mut findings = of_cluster(&survey);
    findings.retain(|finding| finding.area != Area::Setup);
    assert!(findings.len() <= 1, "{findings:?}");
    findings.pop()
}

#[test]
fn a_log_that_cannot_be_repaired_is_a_finding() {
    let report = NodeReport {
        unrepaired_logs: 2,
        ..NodeReport::default()
    };
    let finding = only_finding(report).expect("a finding");
    assert_eq!(finding.text, "Node eu-2 cannot repair 2 damaged logs");
}

#[test]
fn a_silent_region_is_one_problem_and_a_silent_node_another() {
    assert!(texts(&survey(&[1, 2, 3, 4, 5])).is_empty());
    assert_eq!(
        texts(&survey(&[1, 2])),
        [
            "Node eu-3 does not answer",
            "Region us does not answer",
            "Too few voters answer for shard 1"
        ]
    );
}

#[test]
fn a_disk_is_a_problem_a_week_before_it_is_full_and_the_worst_comes_first() {
    let mut survey = survey(&[1, 2, 3, 4, 5]);
    for (node, free) in [(1, 900), (2, 350), (3, 100)] {
        let disk = Some(Disk {
            free,
            reserve: 100,
            growth_per_day: Some(100),
            ..Disk::default()
        });
        let report = NodeReport {
            disk,
            ..NodeReport::default()
        };
        survey.reports.insert(NodeId(node), report);
    }
    assert_eq!(
        texts(&survey),
        [
            "Node eu-3 is short of disk space",
            "Node eu-2 has a full disk within 3 days"
        ]
    );
}

#[test]
fn a_backup_that_is_missing_fails_or_hangs_is_a_finding() {
    let mut without = survey(&[1, 2, 3, 4, 5]);
    without.has_backup = false;
    assert_eq!(texts(&without), ["Set up a backup"]);
    without.is_development = true;
    assert!(texts(&without).is_empty());

    let finding = |failure: Option<&str>, minutes: u64, checked_days: u64| {
        only_finding(NodeReport {
            backup: BackupPart {
                failure: failure.map(str::to_owned),
                age_ms: minutes * 60_000,
                checked_age_ms: checked_days * 86_400_000,
                is_replaced: false,
            },
            ..NodeReport::default()
        })
    };
    let why = Some("s3://acme refuses");
    for (found, expected) in [
        (finding(None, 1, 1), None),
        (
            finding(why, 1, 1),
            Some(("backup_failing", Severity::Warning)),
        ),
        (
            finding(why, 16, 1),
            Some(("backup_failing", Severity::Critical)),
        ),
        (
            finding(None, 16, 1),
            Some(("backup_behind", Severity::Critical)),
        ),
        (
            finding(None, 1, 36),
            Some(("backup_unchecked", Severity::Advice)),
        ),
    ] {
        assert_eq!(found.map(|found| (found.kind, found.severity)), expected);
    }
    let failing = finding(why, 1, 1).unwrap();
    assert!(!failing.line().contains("acme"), "this line needs no key");
    assert_eq!(failing.detail.unwrap(), "node eu-2: s3://acme refuses");
}

#[test]
fn a_replaced_cluster_says_which_node_took_messages_and_how_to_save_them() {
    let replaced = only_finding(NodeReport {
        backup: BackupPart {
            failure: Some("took messages".to_owned()),
            is_replaced: true,
            ..BackupPart::default()
        },
        ..NodeReport::default()
    });
    let replaced = replaced.unwrap();
    assert_eq!(replaced.kind, "cluster_replaced");
    assert!(replaced.meaning.contains("group export"));
    assert_eq!(replaced.detail.unwrap(), "node eu-2: took messages");
}

#[test]
fn a_provider_fails_until_a_sign_in_works_at_any_node() {
    let report = |calls| NodeReport {
        provider_calls: [("company".to_owned(), calls)].into(),
        ..NodeReport::default()
    };
    let mut survey = survey(&[1, 2, 3, 4, 5]);
    let refused = report(Calls {
        last_error_ms: Some(5),
        last_error: Some("invalid_client".to_owned()),
        ..Calls::default()
    });
    assert!(refused.has_failed_call());
    survey.reports.insert(NodeId(1), refused);
    assert_eq!(
        texts(&survey),
        ["Signing in through the provider company fails"]
    );
    let later = report(Calls {
        last_success_ms: Some(6),
        ..Calls::default()
    });
    survey.reports.insert(NodeId(4), later.only_calls());
    assert!(texts(&survey).is_empty());
}

#[test]
fn several_people_in_a_row_without_an_allowed_group_are_a_finding_but_no_failure() {
    let kind = |turned_away| {
        let last = ArrivedGroups {
            turned_away,
            ..ArrivedGroups::default()
        };
        let report = NodeReport {
            provider_groups: [("company".to_owned(), last)].into(),
            ..NodeReport::default()
        };
        only_finding(report.only_calls()).map(|finding| finding.kind)
    };
    assert_eq!((kind(2), kind(3)), (None, Some("provider_turns_away")));
}

#[test]
fn a_certificate_that_does_not_come_lacks_a_name_or_ends_is_a_finding() {
    let missing = ["console.test".to_owned()];
    for (source, days, fails, missing_names, expected) in [
        ("self-signed", 4, false, &[][..], None),
        ("acme", 4, false, &[], None),
        ("file", 8, false, &[], None),
        ("file", 4, false, &[], Some("certificate_ends")),
        ("acme", 0, true, &[], Some("certificate_ends")),
        (
            "self-signed",
            12,
            true,
            &missing,
            Some("certificate_missing"),
        ),
        ("acme", 80, true, &missing, Some("certificate_lacks_name")),
        ("acme", 29, true, &[], Some("certificate_not_renewed")),
    ] {
        let found = only_finding(NodeReport {
            certificate: Some(Certificate {
                source: source.to_owned(),
                left_ms: days * 86_400_000,
                problem: fails.then(|| "refused".to_owned()),
                missing_names: missing_names.to_vec(),
            }),
            ..NodeReport::default()
        });
        assert_eq!(found.as_ref().map(|found| found.kind), expected);
        if let Some(found) = found {
            assert!(found.readyz.is_some());
            assert_eq!(found.severity == Severity::Critical, days == 0);
        }
    }
}

#[test]
fn the_key_of_the_ca_is_a_finding_once_no_holder_answers() {
    let is_lost = |answering: &[u32]| nodes::of_ca_key(&survey(answering)).is_some();
    assert!(is_lost(&[2, 3, 4, 5]) && !is_lost(&[1, 2]));
}

#[test]
fn doctor_calls_only_an_outage_and_a_fault_of_its_own_node_bad() {
    let mut survey = survey(&[1, 2, 4, 5]);
    survey.short_of_disk.insert(NodeId(2));
    let states = |me| {
        let critical = of_cluster(&survey)
            .into_iter()
            .filter(|found| found.severity == Severity::Critical);
        let checks = critical.map(|found| crate::doctor::of_finding(&found, Some(me)));
        checks
            .map(|check| serde_json::json!(check)["state"].clone())
            .collect::<Vec<_>>()
    };
    assert_eq!(states(1), ["critical", "bad"]);
    assert_eq!(states(2), ["bad", "bad"]);
}

#[test]
fn a_failing_bucket_is_critical_and_takes_no_node_out_of_service() {
    let report = NodeReport {
        bucket_failure: Some("cannot write: 403".to_owned()),
        ..NodeReport::default()
    };
    let found = only_finding(report).unwrap();
    assert_eq!(
        (found.kind, found.severity),
        ("bucket_failing", Severity::Critical)
    );
    assert_eq!(found.readyz, None);
    assert_eq!(found.detail.unwrap(), "node eu-2 cannot write: 403");
}

#[test]
fn a_failing_archive_is_a_warning_but_not_in_readyz() {
    assert!(only_finding(NodeReport::default()).is_none());
    let report = NodeReport {
        archive_failures: vec!["cannot read: s3://acme refuses".to_owned()],
        ..NodeReport::default()
    };
    let found = only_finding(report).unwrap();
    assert_eq!(
        (found.kind, found.severity),
        ("archive_failing", Severity::Warning)
    );
    assert_eq!(found.line(), "the archive fails");
    assert_eq!(found.readyz, None);
    assert_eq!(
        found.detail.unwrap(),
        "node eu-2 cannot read: s3://acme refuses"
    );
}

#[test]
fn lost_files_are_restored_by_their_uploaders_only_if_there_is_a_backup() {
    let report = NodeReport {
        lost_files: 3,
        uploaders_of_lost_files: [7, 9].into(),
        ..NodeReport::default()
    };
    assert_eq!(
        losses::advice_for_files(true, &[7, 9].into()).1,
        "folkmoot restore URL --key FILE --config FILE --files-of 7,9"
    );
    let without_backup = only_finding(report).unwrap();
    assert_eq!(
        without_backup.command.unwrap(),
        "folkmoot backup now --accept-loss"
    );
}

#[test]
fn a_cluster_with_a_critical_finding_is_not_healthy() {
    let counts = |outage: &[&str], survey: &Survey| {
        let health = Health {
            unready: Vec::new(),
            outage: outage.iter().map(ToString::to_string).collect(),
        };
        let mut findings = of_cluster(survey);
        findings.retain(|finding| finding.area != Area::Setup);
        status_lines(&health, findings).map(|lines| lines.len())
    };
    let mut whole = survey(&[1, 2, 3, 4, 5]);
    assert_eq!(counts(&[], &whole), [0, 0, 0]);
    let report = NodeReport {
        lost_files: 3,
        ..NodeReport::default()
    };
    whole.reports.insert(NodeId(2), report);
    assert_eq!(counts(&[], &whole), [1, 0, 0]);
    let without_third = survey(&[1, 2, 4, 5]);
    assert_eq!(counts(&["node 3 is silent"], &without_third), [1, 0, 0]);
}

#[test]
fn lost_objects_are_critical_and_take_no_node_out_of_service() {
    let archive = NodeReport {
        archive_loss: Some("3".to_owned()),
        ..NodeReport::default()
    };
    let files = NodeReport {
        lost_files: 3,
        ..NodeReport::default()
    };
    for (report, kind) in [(archive, "archive_lost"), (files, "files_lost")] {
        let found = only_finding(report).unwrap();
        assert_eq!((found.kind, found.severity), (kind, Severity::Critical));
        assert_eq!(found.readyz, None);
        assert_eq!(found.detail.unwrap(), "node eu-2 misses 3");
    }
}
