use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, ForApplication, HoldCheck, Kind, Reported};

use super::{is_unchecked, with_hold_check};

/// A recall that stayed unchecked would be checked again without end.
#[test]
fn a_recall_gets_its_hold_check_in_every_wrapper() {
    let recall = Append {
        kind: Kind::Recall as i32,
        ..Append::default()
    };
    let for_application = ForApplication {
        append: Some(recall.clone()),
        ..ForApplication::default()
    };
    let ops = [
        Op::Append(recall.clone()),
        Op::ForApplication(for_application.clone()),
        Op::Reported(Box::new(Reported {
            append: Some(recall),
            ..Reported::default()
        })),
        Op::Reported(Box::new(Reported {
            for_application: Some(for_application),
            ..Reported::default()
        })),
    ];
    for op in ops {
        assert!(is_unchecked(&op));
        assert!(!is_unchecked(&with_hold_check(&op, &HoldCheck::default())));
    }
}
