use std::collections::BTreeSet;

use proptest::prelude::{any, prop_assert_eq, proptest};
use proptest::sample::select;

use super::{Code, Fault, Reason};
use crate::proto;

#[test]
fn codes_are_unique_and_ordered_and_have_a_message() {
    assert!(Code::ALL.windows(2).all(|w| (w[0] as u32) < w[1] as u32));
    let (mut names, mut messages) = (BTreeSet::new(), BTreeSet::new());
    for code in Code::ALL {
        let name = code.name();
        assert!(
            !name.is_empty()
                && name
                    .chars()
                    .all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_')
        );
        assert!(names.insert(name), "two codes are named {name}");
        let message = code.message();
        assert!(
            message.split(' ').count() >= 3,
            "the message of {name} is too short"
        );
        assert!(
            messages.insert(message),
            "{name} has the same message as another code"
        );
    }
}

#[test]
fn only_the_numbers_of_codes_are_valid() {
    let known: BTreeSet<u32> = Code::ALL.iter().map(|code| *code as u32).collect();
    for number in 0..2000 {
        let code = Code::from_u32(number);
        assert_eq!(code.map(|c| c as u32), known.get(&number).copied());
    }
    assert_eq!(Code::from_u32(u32::MAX), None);
}

#[test]
fn names_match_the_variants() {
    for code in Code::ALL {
        let camel: String = code
            .name()
            .split('_')
            .map(|word| word[..1].to_uppercase() + &word[1..])
            .collect();
        assert_eq!(camel, format!("{code:?}"));
    }
}

#[test]
fn the_details_of_a_general_code_stand_alone() {
    let hook = Fault::new(Code::Unavailable, "it answered with 500");
    assert_eq!(hook.to_string(), "it answered with 500");
    assert_eq!(proto::Error::from(&hook).message, "it answered with 500");
    let full = Fault::new(Code::GroupFull, "500 members").to_string();
    assert_eq!(full, format!("{} (500 members)", Code::GroupFull.message()));
}

#[test]
fn only_clients_are_told_to_retry_with_their_id() {
    for code in [Code::Unavailable, Code::Deadline, Code::StorageFailed] {
        let fault = Fault::from(code);
        assert!(proto::Error::from(&fault).message.contains("client_msg_id"));
        assert!(!fault.to_string().contains("client_msg_id"), "{fault}");
    }
}

#[test]
fn older_nodes_send_the_details_behind_the_message_of_the_code() {
    let error = proto::Error {
        code: Code::Invalid as u32,
        message: format!("{} (name: too long)", Code::Invalid.message()),
        ..proto::Error::default()
    };
    assert_eq!(Fault::from(&error).to_string(), "name: too long");
}

#[test]
fn an_error_names_its_reason_also_after_another_node_has_passed_it_on() {
    let reason_of = |code: Code, detail: String| {
        let passed_on = Fault::from(&proto::Error::from(Fault::new(code, detail)));
        let reason = proto::Error::from(passed_on).reason?;
        Some((reason.name, reason.value))
    };
    for reason in Reason::ALL {
        let value = if reason.detail.contains("{}") {
            "7 (8)"
        } else {
            ""
        };
        for code in [Code::Forbidden, Code::TooManyRequests] {
            let expected = (reason.name.to_owned(), value.to_owned());
            assert_eq!(reason_of(code, reason.with(value)), Some(expected));
        }
    }
    let in_name = format!("name: {}", Reason::REFUSED_WORD.with("casino"));
    assert_eq!(in_name, Reason::REFUSED_WORD_IN_NAME.with("casino"));
    assert_eq!(reason_of(Code::Forbidden, "No advertising".into()), None);
}

proptest! {
    #[test]
    fn errors_survive_a_round_trip(
        code in select(Code::ALL), detail in "[a-z (),.:]{0,20}", retry_after_ms in any::<u64>(),
    ) {
        let fault = Fault::new(code, detail).retry_after(retry_after_ms);
        let error = proto::Error::from(&fault);
        prop_assert_eq!(error.temporary, code.temporary());
        prop_assert_eq!(&error.name, code.name());
        prop_assert_eq!(Fault::from(&error), fault);
    }

    #[test]
    fn an_unknown_code_keeps_its_text(number in 10_000u32.., message in "[a-z ()]{1,20}") {
        let error = proto::Error { code: number, message: message.clone(), ..Default::default() };
        let fault = Fault::from(&error);
        prop_assert_eq!(fault.code, Code::Internal);
        prop_assert_eq!(fault.detail, message);
    }
}
