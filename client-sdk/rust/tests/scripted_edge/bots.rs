//! The answers of a bot.

use std::path::Path;

use folkmoot_client::{
    Arrival, Incoming, IncomingMessage, IncomingOptions, IncomingStart, PositionFiles,
};
use tokio::time::timeout;

use super::*;

const LONG: Duration = Duration::from_secs(90);

async fn open(client: &Client, folder: &Path) -> Incoming {
    let options = IncomingOptions::new(PositionFiles::new(folder)).start(IncomingStart::History);
    client.incoming(options).await.expect("a stream")
}

async fn expect(incoming: &mut Incoming, text: &str) -> IncomingMessage {
    match incoming.next().await {
        Ok(Arrival::Message(next)) if next.message.text.as_deref() == Some(text) => *next,
        other => panic!("expected {text}, got {other:?}"),
    }
}

async fn answer(question: &IncomingMessage) -> (u64, bool) {
    let answered = question.answer("answer").await;
    let answered = answered.expect("answered");
    (answered.seq, answered.repeated)
}

async fn seqs_of_two_answers(question: &IncomingMessage) -> [u64; 2] {
    let answers = [question.answer("one").await, question.answer("two").await];
    answers.map(|answered| answered.expect("no error").seq)
}

#[tokio::test(start_paused = true)]
async fn a_repeated_answer_has_the_seq_of_the_first() {
    let (edge, folder) = (Edge::start(LATENCY), tempfile::tempdir().expect("a folder"));
    edge.say("question");
    let client = connect(&edge).await;
    // No stream asks for a second message, as if its process were killed.
    let first = expect(&mut open(&client, folder.path()).await, "question").await;
    let second = expect(&mut open(&client, folder.path()).await, "question").await;
    assert_eq!(answer(&first).await, (2, false));
    assert_eq!(answer(&second).await, (2, true));
    let third = expect(&mut open(&client, folder.path()).await, "question").await;
    assert_eq!(answer(&third).await, (2, true));
    assert_eq!(edge.state().arrived.len(), 2, "its page had the answer");
}

#[tokio::test(start_paused = true)]
async fn a_question_whose_answer_no_node_takes_comes_again_when_one_has() {
    let (edge, folder) = (Edge::start(LATENCY), tempfile::tempdir().expect("a folder"));
    edge.say("first");
    edge.say("second");
    let client = connect(&edge).await;
    let mut incoming = open(&client, folder.path()).await;
    edge.state().fates = [Fate::Refuse(Code::Unavailable); 1_000].into();
    let question = expect(&mut incoming, "first").await;
    assert_eq!(seqs_of_two_answers(&question).await, [0, 0]);
    assert!(question.is_postponed());
    let next = timeout(LONG, incoming.next()).await;
    assert!(next.is_err(), "the group is set aside: {next:?}");

    edge.state().fates.clear();
    let question = expect(&mut incoming, "first").await;
    assert_eq!(seqs_of_two_answers(&question).await, [3, 4]);
    expect(&mut incoming, "second").await;
    assert_eq!(edge.texts(), ["first", "second", "one", "two"]);
}

#[tokio::test(start_paused = true)]
async fn an_answer_that_holds_up_no_stream_waits() {
    let (edge, folder) = (Edge::start(LATENCY), tempfile::tempdir().expect("a folder"));
    edge.say("first");
    edge.say("second");
    let client = connect(&edge).await;
    let mut incoming = open(&client, folder.path()).await;
    edge.state().fates = [Fate::Refuse(Code::Unavailable); 1_000].into();
    let question = expect(&mut incoming, "first").await;
    expect(&mut incoming, "second").await;
    assert!(timeout(LONG, question.answer("one")).await.is_err());
    assert!(!question.is_postponed());
}
