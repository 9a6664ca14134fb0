//! Tracks the folders of uploaded files that this node still has to back up.

use std::collections::BTreeSet;

use folkmoot_wire::NodeId;

/// Updates `waiting`, the folders that this node still has to back up. `owners` are the nodes whose
/// uploads it backs up now. Each has a top-level folder that is named after its id.
///
/// Adds the folder of each owner that is not in `previous_owners`, and removes the top-level
/// folders of nodes that are not in `owners`. Subfolders stay, because only this node knows that it
/// has changed them.
pub(super) fn update_for_owners(
    waiting: &mut BTreeSet<String>,
    previous_owners: &BTreeSet<NodeId>,
    owners: &BTreeSet<NodeId>,
) {
    let owner_folders: BTreeSet<String> = owners.iter().map(NodeId::to_string).collect();
    waiting.retain(|folder| folder.contains('/') || owner_folders.contains(folder));
    waiting.extend(owners.difference(previous_owners).map(NodeId::to_string));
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
        update_for_owners(&mut waiting, &alone, &both);
        update_for_owners(&mut waiting, &both, &both);
        assert!(waiting.contains(&dead.to_string()));
        update_for_owners(&mut waiting, &both, &alone);
        assert_eq!(waiting, own_work);
    }
}
