//! Which folders of uploaded files this node still has to save.

use std::collections::BTreeSet;

use folkmoot_wire::NodeId;

/// Updates `waiting` for a new set of `owners`: adds the folders of those that are not `compared`
/// yet, and drops the folders that another node saves now. Subfolders stay, because only this node
/// knows that it has changed them.
pub(super) fn follow_owners(
    waiting: &mut BTreeSet<String>,
    compared: &BTreeSet<NodeId>,
    owners: &BTreeSet<NodeId>,
) {
    let own: BTreeSet<String> = owners.iter().map(NodeId::to_string).collect();
    waiting.retain(|folder| folder.contains('/') || own.contains(folder));
    waiting.extend(owners.difference(compared).map(NodeId::to_string));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_that_has_failed_waits_only_until_its_node_returns() {
        let (me, dead) = (NodeId(1), NodeId(4));
        let (alone, both) = (BTreeSet::from([me]), BTreeSet::from([me, dead]));
        let own_work = BTreeSet::from([me.to_string(), format!("{dead}/ab")]);
        let mut waiting = own_work.clone();
        follow_owners(&mut waiting, &alone, &both);
        follow_owners(&mut waiting, &both, &both);
        assert!(waiting.contains(&dead.to_string()));
        follow_owners(&mut waiting, &both, &alone);
        assert_eq!(waiting, own_work);
    }
}
