//! Polls and votes.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Content, EndPoll, GetReactors, Kind, MessageResponses, Poll, Reactor, Reactors, VoteIn,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, limits};
use prost::Message;

use super::client::{Client, error};
use super::responses::{chatting, react, responses};

fn lunch() -> Poll {
    Poll {
        question: "Lunch?".into(),
        options: vec!["Soup".into(), "Pizza".into()],
        ..Poll::default()
    }
}

fn with(poll: Poll) -> Bytes {
    let content = Content {
        text: "Lunch?".into(),
        fallback: true,
        poll: Some(poll),
        ..Content::default()
    };
    content.encode_to_vec().into()
}

async fn ask(client: &mut Client, group: GroupId, poll: Poll) -> u64 {
    let message = client.entry(group, Kind::Message, with(poll));
    client.send(message).await.seq
}

async fn vote(client: &mut Client, group: GroupId, seq: u64, choices: &[u32]) -> Body {
    let vote = VoteIn {
        group: group.to_bytes(),
        seq,
        choices: choices.to_vec(),
    };
    client.call(Request::VoteIn(vote)).await
}

/// The votes, and the choices of the user.
fn shown(message: &MessageResponses) -> (Vec<u64>, Vec<u32>) {
    let poll = message.reactions.as_ref().and_then(|all| all.poll.clone());
    let own = message.own.iter().flat_map(|own| own.choices.clone());
    (poll.expect("a poll").votes, own.collect())
}

async fn reactors(
    client: &mut Client,
    group: GroupId,
    seq: u64,
    page: Bytes,
) -> Result<Reactors, Code> {
    let who = GetReactors {
        group: group.to_bytes(),
        seq,
        page,
        ..GetReactors::default()
    };
    match client.call(Request::GetReactors(who)).await {
        Body::Reactors(found) => Ok(found),
        other => Err(error(other).0),
    }
}

async fn voters(client: &mut Client, group: GroupId, seq: u64) -> Vec<Reactor> {
    let page = reactors(client, group, seq, Bytes::new()).await;
    page.unwrap().reactors
}

#[tokio::test(start_paused = true)]
async fn members_see_the_votes_as_they_come() {
    let (_world, mut ann, mut bob, group, _) = chatting().await;
    ann.activate(group, 0, Bytes::new()).await;
    let seq = ask(&mut bob, group, lunch()).await;
    let changed = |push| match push {
        Body::ResponsesChanged(changed) => Some(changed),
        _ => None,
    };
    let push = ann.push_of(changed).await;
    assert_eq!(shown(&push.messages[0]), (vec![0, 0], vec![]));
    vote(&mut bob, group, seq, &[1]).await;
    let push = ann.push_of(changed).await;
    assert_eq!(shown(&push.messages[0]), (vec![0, 1], vec![]));
    vote(&mut ann, group, seq, &[0]).await;
    let found = responses(&mut ann, group, seq, seq).await;
    assert_eq!(shown(&found.messages[0]), (vec![1, 1], vec![0]));
    assert_eq!(voters(&mut ann, group, seq).await.len(), 2);

    let end = EndPoll {
        group: group.to_bytes(),
        seq,
    };
    let ended = bob.call(Request::EndPoll(end)).await;
    assert_matches!(ended, Body::Ok(_));
    let late = vote(&mut ann, group, seq, &[1]).await;
    assert_eq!(error(late).0, Code::Forbidden);
}

#[tokio::test(start_paused = true)]
async fn nobody_learns_who_voted_in_an_anonymous_poll() {
    let (world, mut ann, mut bob, group, _) = chatting().await;
    let secret = Poll {
        anonymous: true,
        ..lunch()
    };
    let seq = ask(&mut ann, group, secret).await;
    vote(&mut bob, group, seq, &[1]).await;
    let found = responses(&mut bob, group, seq, seq).await;
    assert_eq!(shown(&found.messages[0]), (vec![0, 1], vec![1]));
    assert_eq!(voters(&mut ann, group, seq).await, []);

    // Retention deletes the totals before the last votes, and a copy can lag.
    world.only_at_home.lock().insert(RowKey::Reactions(seq));
    assert_eq!(voters(&mut ann, group, seq).await, []);
}

#[tokio::test(start_paused = true)]
async fn page_tokens_name_no_voter_of_an_anonymous_poll() {
    let (world, mut ann, ..) = chatting().await;
    let group = ann.create("square", |new| new.member_cap = 1000).await;
    let secret = Poll {
        anonymous: true,
        ..lunch()
    };
    let seq = ask(&mut ann, group, secret.clone()).await;
    let other_poll = ask(&mut ann, group, secret).await;
    let (mut voted, mut reacted) = (Vec::new(), Vec::new());
    for number in 0..limits::PAGE_ROWS + 20 {
        let name = format!("voter{number}");
        let mut voter = Client::connect(&world, &name).await;
        voter.join(group, &name).await;
        vote(&mut voter, group, seq, &[0]).await;
        voted.push(voter.user());
        if number % 2 == 0 {
            react(&mut voter, group, seq, "👍", false).await;
            reacted.push(voter.user());
        }
    }

    let first = reactors(&mut ann, group, seq, Bytes::new()).await.unwrap();
    let token = first.next;
    for voter in &voted {
        assert!(!token.windows(voter.len()).any(|part| part == voter));
    }
    let second = reactors(&mut ann, group, seq, token.clone()).await.unwrap();
    assert!(!second.reactors.is_empty() && second.next.is_empty());
    let listed = first.reactors.into_iter().chain(second.reactors);
    reacted.sort();
    assert_eq!(listed.map(|one| one.user).collect::<Vec<_>>(), reacted);

    for (poll, page) in [
        (seq, voted[0].clone()),
        (seq, token.slice(..3)),
        (seq, token.slice(..token.len() - 1)),
        (other_poll, token),
    ] {
        let refused = reactors(&mut ann, group, poll, page).await;
        assert_eq!(refused, Err(Code::Invalid));
    }
}

#[tokio::test(start_paused = true)]
async fn invalid_polls_are_refused() {
    let (_world, mut ann, _, group, seq) = chatting().await;
    let options = |count: usize, text: &str| Poll {
        options: vec![text.to_owned(); count],
        ..lunch()
    };
    let question = |question: String| Poll {
        question,
        ..lunch()
    };
    for (poll, code) in [
        (options(1, "Soup"), Code::Invalid),
        (options(13, "Soup"), Code::Invalid),
        (options(2, " \n"), Code::Invalid),
        (
            options(2, &"x".repeat(limits::POLL_OPTION_MAX + 1)),
            Code::TooLarge,
        ),
        (question(String::new()), Code::Invalid),
        (
            question("x".repeat(limits::POLL_QUESTION_MAX + 1)),
            Code::TooLarge,
        ),
    ] {
        let message = ann.entry(group, Kind::Message, with(poll));
        let refused = ann.call(Request::Send(message)).await;
        assert_eq!(error(refused).0, code);
    }
    let mut edit = ann.entry(group, Kind::Edit, with(lunch()));
    edit.target = seq;
    let refused = ann.call(Request::Send(edit)).await;
    assert_eq!(error(refused).0, Code::Invalid);
    let refused = vote(&mut ann, group, seq, &[0; 13]).await;
    assert_eq!(error(refused).0, Code::TooLarge);
}
