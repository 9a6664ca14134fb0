//! Records whether each user's private "self group" lists all groups that hold data of that user.
//! Before apply version 16, these lists dropped some of the groups that the user had left.

use folkmoot_wire::proto::{MetaState, Setting};

const COMPLETE: &str = "group_lists_complete";

/// The setting which records that the group lists of all users are complete.
#[must_use]
pub fn completion() -> Setting {
    Setting {
        key: COMPLETE.to_owned(),
        value: "true".to_owned(),
    }
}

/// Whether the cluster was created with complete lists, or has completed them since.
#[must_use]
pub fn are_complete(state: &MetaState) -> bool {
    state.settings.iter().any(|setting| setting.key == COMPLETE)
}
