use folkmoot_audit::Way;
use folkmoot_moderation::cases::found::Subject;
use folkmoot_wire::proto::CaseValue;
use folkmoot_wire::{RegionId, Slot};

use super::*;
use crate::access::Role;

#[test]
fn only_an_owner_sees_a_case_about_themselves() {
    let [author, other] = [1, 2].map(|unique| UserId::new(RegionId(1), Slot(1), [unique; 11]));
    let value = CaseValue {
        author: author.to_bytes(),
        ..CaseValue::default()
    };
    let case = Case {
        subject: Subject {
            group: author.self_group(),
            seq: 0,
        },
        parts: vec![(GroupId::reports(RegionId(1)), value)],
    };
    let sees = |role, user, key_creator| {
        case.is_for(&as_moderator(&Caller {
            role,
            user,
            key_creator,
            key: None,
            way: Way::Key,
            address: None,
            expires_ms: 0,
            session: None,
            is_checked: true,
        }))
    };
    assert!(!sees(Role::Moderator, Some(author), None));
    assert!(!sees(Role::Moderator, None, Some(author)));
    assert!(sees(Role::Moderator, Some(other), None));
    assert!(sees(Role::Owner, Some(author), None));
}
