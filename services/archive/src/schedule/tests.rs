use folkmoot_ports::restored::PAUSED;
use folkmoot_wire::proto::{ArchiveSetting, Retention, Setting};

use super::*;

#[tokio::test]
async fn each_slice_is_due_at_one_node_once_a_week_also_after_a_restart() {
    let data = tempfile::tempdir().unwrap();
    let (folder, nodes) = (Folder::new(data.path()), [1, 2, 5].map(NodeId));
    let due = |node, now_ms| Progress::read(&folder, now_ms).due(NodeId(node), &nodes);
    let mut all = [1, 2, 3, 5].map(|node| due(node, WEEK_MS)).concat();
    all.sort_unstable();
    assert!(all.into_iter().eq(0..=u8::MAX));

    let mut progress = Progress::read(&folder, WEEK_MS);
    progress.finish(&folder, 0).await.unwrap();
    assert_eq!(due(1, 2 * WEEK_MS - 1)[0], 3);
    assert_eq!(due(1, 2 * WEEK_MS)[0], 0);
}

#[test]
fn a_paused_cluster_collects_nothing() {
    let mut state = MetaState::default();
    assert!(!has_work(&state));
    state.retention = Some(Retention {
        archive: Some(ArchiveSetting::default()),
        ..Retention::default()
    });
    assert!(has_work(&state));
    assert_eq!(Claim::of(&state), Claim::Live(0));
    let (key, value) = (PAUSED.to_owned(), "1".to_owned());
    state.settings.push(Setting { key, value });
    assert_eq!(Claim::of(&state), Claim::Paused(1));
    assert!(!has_work(&state));
}
