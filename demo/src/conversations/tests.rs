use super::*;
use crate::irc;
use crate::replay::Log;

#[test]
fn no_conversation_of_the_built_in_log_is_held_twice() {
    let script = Log::of("log".to_owned(), irc::BUILT_IN).script;
    let plans = plan(&script, 3, |user| user % 3);
    assert_eq!(plans.len(), 3);
    let mut pairs = BTreeSet::new();
    for plan in &plans {
        let others = plan.direct.iter().map(|(other, _)| other);
        for other in others.chain(&plan.friends) {
            let pair = [plan.user.min(*other), plan.user.max(*other)];
            assert!(pairs.insert(pair), "{pair:?}");
        }
        for (other, lines) in &plan.direct {
            for line in lines {
                let pair = [line.from, line.to];
                assert!(pair == [plan.user, *other] || pair == [*other, plan.user]);
                assert!(line.text.ends_with(line.said()) && !line.said().is_empty());
            }
        }
        assert!(plan.group.is_sorted_by_key(|line| line.at));
    }
}

#[test]
fn the_user_with_the_most_conversations_has_direct_chats_and_a_group() {
    let script = Log::of("log".to_owned(), irc::BUILT_IN).script;
    let plans = plan(&script, 1, |_| 0);
    assert_eq!(script.users[plans[0].user], "Dr_Willis");
    assert_eq!(plans[0].direct.len(), DIRECT_MAX);
    assert!(plans[0].friends.len() > 1 && plans[0].group.len() > LINES_MIN);
}

#[test]
fn a_log_without_exchanges_gives_no_conversations() {
    let script = Log::of("log".to_owned(), b"[11:11] <a> hi\n[11:12] <b> a: hi\n").script;
    let plans = plan(&script, 1, |_| 0);
    assert!(
        plans
            .iter()
            .all(|plan| plan.direct.is_empty() && plan.friends.is_empty())
    );
    let nobody = Script::default();
    assert!(plan(&nobody, 3, |_| 0).is_empty());
}
