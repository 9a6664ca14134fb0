use folkmoot_wire::{RegionId, Slot};

use super::*;

fn device(error: Option<&str>) -> Device {
    Device {
        service: "apns",
        is_set_up: true,
        calls: Calls {
            last_success_ms: Some(1),
            last_error_ms: error.map(|_| 2),
            last_error: error.map(str::to_owned),
        },
    }
}

/// Which notifications arrive, and the kinds of the reasons.
fn kinds(facts: &Facts) -> (Arriving, String) {
    let report = explain("Ann", facts);
    let kinds = Vec::from_iter(report.reasons.into_iter().map(|reason| reason.kind));
    (report.state, kinds.join(" "))
}

#[test]
fn a_failing_device_blocks_everything_only_if_no_other_works() {
    let mut facts = Facts::default();
    assert_eq!(kinds(&facts), (Arriving::None, "no_device".to_owned()));
    facts.devices.push(device(Some("BadTopic")));
    facts.is_in_use = true;
    assert_eq!(
        kinds(&facts),
        (Arriving::None, "device_failing in_use".to_owned())
    );
    assert!(explain("Ann", &facts).text.contains("BadTopic"));
    facts.devices.push(device(None));
    assert_eq!(kinds(&facts).0, Arriving::Some);
}

#[test]
fn the_choice_in_a_conversation_and_its_size_are_reasons() {
    for (notify, muted, member_count, expected) in [
        (NotifyAbout::Default, false, 200, None),
        (NotifyAbout::Default, false, 201, Some("large_group")),
        (NotifyAbout::All, false, 201, None),
        (NotifyAbout::All, false, 2_001, Some("large_group")),
        (NotifyAbout::All, true, 2, Some("muted")),
        (NotifyAbout::Mentions, false, 2, Some("mentions_only")),
        (NotifyAbout::Nothing, true, 2, Some("nothing")),
    ] {
        let conversation = Conversation {
            id: GroupId::new(RegionId(1), Slot(1), [1; 11]),
            group: GroupValue {
                member_count,
                ..GroupValue::default()
            },
            own: MemberSelf {
                muted,
                notify: notify.into(),
                ..MemberSelf::default()
            },
            is_muted_for_now: false,
        };
        let facts = Facts {
            devices: vec![device(None)],
            conversations: vec![conversation],
            ..Facts::default()
        };
        assert_eq!(kinds(&facts).1, expected.unwrap_or(""), "{notify:?}");
    }
}
