//! Who reads or decides a case.

use folkmoot_actions::access::By;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::CaseValue;

/// A person or a script with the right to moderate.
#[derive(Debug, Clone)]
pub struct Moderator {
    /// The name in their verdicts: the id of a person, or the name of a key.
    pub name: String,
    /// The actor that is recorded when this moderator disables or enables an author.
    pub by: By,
    /// The moderator does not see cases whose author is this person.
    pub hidden_author: Option<UserId>,
}

impl Moderator {
    pub(super) fn may_see(&self, case: &CaseValue) -> bool {
        self.hidden_author
            .is_none_or(|person| person.to_bytes() != case.author)
    }
}
