//! Stores the application's key of a group in the group's row. The directory, which decides whose
//! key it is, has only a hash of it.

use folkmoot_wire::Code;
use folkmoot_wire::proto::SetGroupKey;
use folkmoot_wire::watching::check_group_key;

use crate::answer::{Answer, done};
use crate::state::group::Group;

/// Stores the key, also in a dissolved group. The first key stays.
pub(crate) fn set(group: &mut Group, set: SetGroupKey) -> Answer {
    check_group_key(&set.key)?;
    let value = group.value()?.filter(|value| !value.deleted);
    let mut value = value.ok_or(Code::NotFound)?;
    if value.key.is_empty() {
        value.key = set.key;
        let age = group.next_age(&value)?;
        group.put_value(age, value)?;
        super::pairs::update(group)?;
    }
    done()
}
