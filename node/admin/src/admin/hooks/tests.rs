use folkmoot_audit::Way;
use folkmoot_wire::RegionId;
use folkmoot_wire::proto::Hooks;

use super::super::callers;
use super::*;
use crate::access::Role;

#[test]
fn an_operator_manages_only_the_hooks_that_operators_may_add() {
    let hook = |id, groups, without_direct_chats| Hook {
        id,
        groups,
        without_direct_chats,
        ..Hook::default()
    };
    let audit_log = vec![GroupId::audit_log(RegionId(1)).to_bytes()];
    let hooks = vec![
        hook(1, vec![], true),
        hook(2, vec![], false),
        hook(3, audit_log, false),
    ];
    let state = MetaState {
        hooks: Some(Hooks { last: 3, hooks }),
        ..MetaState::default()
    };
    let manages = |role| {
        let caller = Caller {
            role,
            ..callers::owner(Way::Key, 0)
        };
        ["1", "2", "3", "03"].map(|id| managed(&state, &caller, id).is_ok())
    };
    assert_eq!(manages(Role::Owner), [true; 4]);
    assert_eq!(manages(Role::Operator), [true, false, false, false]);
}
