use tokio::time::advance;

use super::*;

#[tokio::test(start_paused = true)]
async fn who_does_not_answer_is_the_last_choice_for_a_while() {
    let voters = [1, 2, 3].map(NodeId);
    let first = |avoided: &AvoidedUpstreams| {
        avoided.choose(|may| voters.into_iter().find(|voter| may(*voter)))
    };
    let mut avoided = AvoidedUpstreams::default();
    avoided.add(voters[0]);
    assert_eq!(first(&avoided), Some(voters[1]));
    advance(AVOID_TIME / 2).await;
    avoided.add(voters[1]);
    avoided.add(voters[2]);
    assert_eq!(first(&avoided), Some(voters[0]), "no other node is left");
    avoided.add(voters[0]);
    advance(AVOID_TIME / 2).await;
    assert_eq!(first(&avoided), Some(voters[0]), "all nodes are avoided");
    advance(AVOID_TIME / 2).await;
    avoided.add(voters[0]);
    assert_eq!(first(&avoided), Some(voters[1]), "no longer avoided");
}

#[tokio::test(start_paused = true)]
async fn the_count_shows_when_a_node_may_be_chosen_again() {
    let mut avoided = AvoidedUpstreams::default();
    avoided.add(NodeId(1));
    advance(AVOID_TIME / 2).await;
    avoided.add(NodeId(2));
    for left in [2, 1, 0] {
        assert_eq!(avoided.count(), left);
        advance(AVOID_TIME / 2).await;
    }
}
