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

fn kinds(facts: &Facts) -> (&'static str, Vec<&'static str>) {
    let explanation = explain("Ann", facts);
    let reasons = explanation.reasons.iter();
    let kinds = reasons.map(|reason| reason.kind).collect();
    (explanation.state, kinds)
}

#[test]
fn a_failing_device_blocks_everything_only_if_no_other_works() {
    let mut facts = Facts::default();
    assert_eq!(kinds(&facts), ("none", vec!["no_device"]));
    facts.devices.push(device(Some("BadTopic")));
    facts.is_in_use = true;
    assert_eq!(kinds(&facts), ("none", vec!["device_failing", "in_use"]));
    assert!(explain("Ann", &facts).text.contains("BadTopic"));
    facts.devices.push(device(None));
    assert_eq!(kinds(&facts).0, "some");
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
        assert_eq!(kinds(&facts).1, Vec::from_iter(expected), "{notify:?}");
    }
}
