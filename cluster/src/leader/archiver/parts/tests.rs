use folkmoot_wire::proto::{ArchiveSetting, MetaState};

use super::age_for_new_parts;
use crate::view::ClusterView;

#[test]
fn no_entries_move_while_archiving_is_off_or_the_bucket_is_paused() {
    let view = ClusterView::new(MetaState::default());
    let age = |after_ms| {
        let setting = ArchiveSetting {
            after_ms,
            marker: 1,
        };
        age_for_new_parts(Some(setting), &view)
    };
    assert_eq!(age_for_new_parts(None, &view), None);
    assert_eq!((age(0), age(5)), (None, Some(5)));
    for (paused, expected) in [
        ("s3_bucket", None),
        ("s3_endpoint", None),
        ("media_url", Some(5)),
    ] {
        view.set_paused_addresses(vec![paused]);
        assert_eq!(age(5), expected, "{paused}");
    }
}
