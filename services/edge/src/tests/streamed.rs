//! Streamed messages at the edge of their writer.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_actions::streamed::{StreamedMessage, interrupt_if_abandoned};
use folkmoot_chat::dues;
use folkmoot_ports::moderation::{ModerationService, Screened};
use folkmoot_ports::{ClockPort, WritePort};
use folkmoot_storage::log;
use folkmoot_wire::limits::live::STREAM_TEXT_MAX;
use folkmoot_wire::limits::streamed::OF_USER;
use folkmoot_wire::proto::Streaming::{self, Finished, Interrupted, Stopped, Writing};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Append, AppendPiece, Freeze, GetStreamText, Kind, ListGroups, MuteBody, Outcome, RuleReport,
    Send, StopStream, StreamPiece,
};
use folkmoot_wire::{Code, Fault, GroupId, RegionId, ShardId, Slot, UserId};
use prost::Message as _;
use tokio::time::sleep;

use super::client::{Client, error, said, text};
use super::receipts::raise_apply_version;
use super::world::World;
use crate::EdgeOptions;

/// Ann has asked a question in her group, and the bot has begun its answer.
struct Chat {
    world: Arc<World>,
    ann: Client,
    bot: Client,
    group: GroupId,
    seq: u64,
}

impl Chat {
    async fn new() -> Self {
        Self::with(EdgeOptions::default()).await
    }

    async fn with(options: EdgeOptions) -> Self {
        let world = World::with(options);
        let mut ann = Client::connect(&world, "ann").await;
        raise_apply_version(&world, &ann).await;
        let group = ann.create("help", |_| {}).await;
        let mut bot = Client::connect(&world, "bot").await;
        bot.join(group, "bot").await;
        let seq = ann.say(group, "why?").await;
        let mut chat = Self {
            world,
            ann,
            bot,
            group,
            seq,
        };
        chat.begin().await;
        chat
    }

    async fn begin(&mut self) {
        let placeholder = Send {
            streaming: Writing as i32,
            reply_to: self.seq,
            ..self.bot.entry(self.group, Kind::Message, text("…"))
        };
        self.seq = self.bot.send(placeholder).await.seq;
    }

    fn piece(&self, offset: usize, text: &str) -> Request {
        Request::AppendPiece(AppendPiece {
            group: self.group.to_bytes(),
            seq: self.seq,
            offset: offset as u32,
            text: text.into(),
        })
    }

    async fn append(&mut self, offset: usize, text: &str) -> Result<(u32, Streaming), Code> {
        let piece = self.piece(offset, text);
        match self.bot.call(piece).await {
            Body::Appended(appended) => Ok((appended.length, appended.streaming())),
            other => Err(error(other).0),
        }
    }

    async fn finish(&mut self, whole: &str) -> Result<(), Code> {
        let edit = Send {
            streaming: Finished as i32,
            target: self.seq,
            ..self.bot.entry(self.group, Kind::Edit, text(whole))
        };
        match self.bot.call(Request::Send(edit)).await {
            Body::Sent(_) => Ok(()),
            other => Err(error(other).0),
        }
    }

    fn get_text(&self) -> Request {
        let (group, seq) = (self.group.to_bytes(), self.seq);
        Request::GetStreamText(GetStreamText { group, seq })
    }

    fn stop(&self) -> Request {
        let (group, seq) = (self.group.to_bytes(), self.seq);
        Request::StopStream(StopStream { group, seq })
    }

    /// What Ann sees of the message now.
    async fn shown(&mut self) -> StreamPiece {
        let request = self.get_text();
        match self.ann.call(request).await {
            Body::StreamText(piece) => piece,
            other => panic!("no text: {other:?}"),
        }
    }

    /// The states and texts of the edits of the message.
    fn edits(&self) -> Vec<(Streaming, String)> {
        let store = &*self.world.store;
        let entries = log::read_entries(store, &self.group, self.seq, 0, 100, usize::MAX).unwrap();
        let mut edits = Vec::new();
        for (_, entry) in entries {
            let header = entry.decode_header().unwrap();
            if header.kind() == Kind::Edit {
                edits.push((header.streaming(), said(&entry)));
            }
        }
        edits
    }

    /// Lets time pass, and keeps both sessions open.
    async fn wait(&mut self, seconds: u32) {
        for _ in 0..seconds {
            sleep(Duration::from_secs(1)).await;
            let (get, poll) = (self.get_text(), self.piece(0, ""));
            self.ann.call(get).await;
            self.bot.call(poll).await;
        }
    }

    /// Like `wait`, but the writer shows no sign of life.
    async fn wait_without_pieces(&mut self, seconds: u32) {
        for _ in 0..seconds {
            sleep(Duration::from_secs(1)).await;
            let get = self.get_text();
            self.ann.call(get.clone()).await;
            self.bot.call(get).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn two_thousand_pieces_make_at_most_four_entries_and_are_paid_for_once() {
    let mut options = EdgeOptions::default();
    options.user_limits.daily.bytes = 30_000;
    let mut chat = Chat::with(options).await;
    // A model thinks before it writes.
    chat.wait(15).await;
    let mut whole = String::new();
    for number in 0..2_000 {
        let piece = format!("{number:09} ");
        chat.append(whole.len(), &piece).await.unwrap();
        whole += &piece;
        sleep(Duration::from_millis(10)).await;
        if number % 500 == 0 {
            assert_eq!(chat.shown().await.text, whole);
        }
        if number == 900 {
            assert!(chat.edits().is_empty());
        }
    }
    chat.finish(&whole).await.unwrap();
    assert_eq!(chat.append(whole.len(), "more").await.unwrap().1, Finished);
    chat.wait(70).await;
    let mut edits = chat.edits();
    assert_eq!(edits.pop(), Some((Finished, whole.clone())));
    assert!((1..=2).contains(&edits.len()), "{} saves", edits.len());
    for (state, saved) in edits {
        assert!(state == Writing && whole.starts_with(&saved));
    }
    let list = ListGroups {
        last_messages: true,
        ..ListGroups::default()
    };
    let Body::Groups(list) = chat.ann.call(Request::ListGroups(list)).await else {
        panic!("no list");
    };
    assert_eq!(list.groups[0].last.as_ref().unwrap().text, whole[..200]);
    chat.begin().await;
    assert_eq!(chat.append(0, &whole).await, Err(Code::TooManyRequests));
}

#[tokio::test(start_paused = true)]
async fn offsets_repair_repetitions_gaps_and_a_change_of_the_session() {
    let mut chat = Chat::new().await;
    assert_eq!(chat.append(3, "late").await, Ok((0, Writing)));
    assert_eq!(chat.append(0, "tea 🍵").await, Ok((8, Writing)));
    assert_eq!(chat.append(4, "🍵 is").await, Ok((11, Writing)));
    assert_eq!(chat.append(4, "🍵").await, Ok((11, Writing)));
    assert_eq!(chat.append(20, "gap").await, Ok((11, Writing)));
    assert_eq!(chat.append(6, "x").await, Err(Code::Invalid));
    let long = "x".repeat(STREAM_TEXT_MAX);
    assert_eq!(chat.append(11, &long).await, Err(Code::TooLarge));
    let first = chat.shown().await;
    assert_eq!(first.text, "tea 🍵 is");
    chat.bot = Client::connect(&chat.world, "bot").await;
    assert_eq!(chat.append(11, " hot").await, Ok((0, Writing)));
    assert_eq!(chat.append(0, "coffee").await, Ok((6, Writing)));
    let second = chat.shown().await;
    assert!(second.text == "coffee" && second.revision > first.revision);
}

#[tokio::test(start_paused = true)]
async fn a_writer_that_only_asks_stays_alive_with_few_entries_and_can_be_stopped() {
    let mut chat = Chat::new().await;
    chat.wait(140).await;
    assert_eq!(chat.edits(), vec![(Writing, "…".to_owned()); 4]);
    chat.append(0, "Because").await.unwrap();
    chat.bot = Client::connect(&chat.world, "bot").await;
    chat.wait(120).await;
    assert_eq!(chat.edits()[4..], vec![(Writing, "Because".to_owned()); 4]);
    // The home has no reason to interrupt the message either.
    let now_ms = chat.world.wall_ms();
    let overdue = dues(&*chat.world.store, ShardId(1), (0, now_ms), 10).unwrap();
    assert!(!overdue.iter().any(|due| due.task.interrupts));
    let stop = chat.stop();
    assert_matches!(chat.ann.call(stop).await, Body::Ok(_));
    assert_eq!(chat.append(7, "").await, Ok((7, Stopped)));
}

#[tokio::test(start_paused = true)]
async fn the_entries_that_keep_a_message_open_count_against_the_quota() {
    let mut options = EdgeOptions::default();
    options.user_limits.daily.bytes = 32_000;
    let mut chat = Chat::with(options).await;
    chat.append(0, &"x".repeat(24_000)).await.unwrap();
    chat.wait(300).await;
    let states = Vec::from_iter(chat.edits().into_iter().map(|(state, _)| state));
    assert_eq!(states, [Writing, Writing, Interrupted]);
}

#[tokio::test(start_paused = true)]
async fn an_absent_writer_is_interrupted_once_and_continues_with_or_without_text() {
    for (returns_with, text) in [("Because so", "Because so"), ("", "Because")] {
        let mut chat = Chat::new().await;
        chat.append(0, "Because").await.unwrap();
        chat.wait_without_pieces(65).await;
        assert_eq!(chat.append(7, " so").await, Ok((0, Interrupted)));
        chat.append(0, returns_with).await.unwrap();
        chat.wait(2).await;
        let expected = [
            (Writing, "Because"),
            (Interrupted, "Because"),
            (Writing, text),
        ];
        let expected = expected.map(|(state, text)| (state, text.to_owned()));
        assert_eq!(chat.edits(), expected);
        assert_eq!(chat.finish("Because so.").await, Ok(()));
    }
}

#[tokio::test(start_paused = true)]
async fn an_edge_that_the_writer_has_left_does_not_interrupt_it_at_another_edge() {
    let mut chat = Chat::new().await;
    chat.wait(1).await;
    chat.wait_without_pieces(40).await;
    let stored = StreamedMessage::read(&*chat.world, chat.group, chat.seq, 0).await;
    let stored = stored.unwrap();
    let save = stored.edit(&*chat.world, Writing, Some("Because"), None);
    chat.world.propose(chat.group, save.unwrap()).await.unwrap();
    chat.wait_without_pieces(40).await;
    assert_eq!(chat.edits(), [(Writing, "Because".to_owned())]);
}

#[tokio::test(start_paused = true)]
async fn the_task_of_the_leader_interrupts_once_and_only_after_the_latest_entry() {
    let mut chat = Chat::new().await;
    let world = Arc::clone(&chat.world);
    let stored_task = || {
        let all = dues(&*world.store, ShardId(1), (0, u64::MAX / 2), 10).unwrap();
        all.into_iter().find(|due| due.task.interrupts)
    };
    let overtaken = stored_task().unwrap();
    chat.append(0, "Because").await.unwrap();
    chat.wait(12).await;
    let result = interrupt_if_abandoned(&*world, &overtaken.task, overtaken.ms).await;
    assert!(result.is_ok());
    assert_eq!(chat.edits(), [(Writing, "Because".to_owned())]);

    let mut due = stored_task().unwrap();
    *world.fail.lock() = Some(Code::Unavailable.into());
    for must_repeat in [true, false, false] {
        let result = interrupt_if_abandoned(&*world, &due.task, due.ms).await;
        assert_eq!(result.is_err(), must_repeat);
    }
    assert_eq!(chat.edits()[1..], [(Interrupted, "Because".to_owned())]);
    assert_eq!(stored_task(), None);

    // The message is gone.
    due.task.seq += 100;
    let result = interrupt_if_abandoned(&*world, &due.task, due.ms).await;
    assert!(result.is_ok());
}

#[tokio::test(start_paused = true)]
async fn a_stop_keeps_the_text_so_far_and_others_can_only_read() {
    let mut chat = Chat::new().await;
    chat.append(0, "Because").await.unwrap();
    let mut eve = Client::connect(&chat.world, "eve").await;
    for request in [chat.get_text(), chat.stop(), chat.piece(0, "mine")] {
        assert_eq!(error(eve.call(request).await).0, Code::NotFound);
    }
    eve.join(chat.group, "eve").await;
    for request in [chat.stop(), chat.piece(0, "mine")] {
        assert_eq!(error(eve.call(request).await).0, Code::Forbidden);
    }
    for request in [chat.stop(), chat.stop()] {
        assert_matches!(chat.ann.call(request).await, Body::Ok(_));
    }
    assert_eq!(chat.append(7, " so").await, Ok((7, Stopped)));
    assert_eq!(chat.finish("Because so").await, Err(Code::Conflict));
    assert_eq!(chat.edits(), [(Stopped, "Because".to_owned())]);
}

#[tokio::test(start_paused = true)]
async fn a_recall_and_a_ban_end_the_pieces() {
    let mut chat = Chat::new().await;
    chat.append(0, "secret").await.unwrap();
    let recall = Send {
        target: chat.seq,
        ..chat.ann.entry(chat.group, Kind::Recall, text(""))
    };
    chat.ann.send(recall).await;
    assert_eq!(chat.shown().await.text, "");
    sleep(Duration::from_secs(1)).await;
    assert_eq!(chat.append(6, "s").await, Ok((6, Stopped)));
    chat.begin().await;
    chat.append(0, "rude").await.unwrap();
    let bot = chat.bot.user();
    chat.ann.ban(chat.group, bot).await;
    sleep(Duration::from_secs(1)).await;
    assert_eq!(chat.append(4, "r").await, Err(Code::Banned));
    chat.wait(65).await;
    assert_eq!(chat.edits(), [(Interrupted, "rude".to_owned())]);
}

#[tokio::test(start_paused = true)]
async fn a_ban_a_mute_and_a_freeze_interrupt_at_once_with_the_text_that_viewers_have() {
    for code in [Code::Banned, Code::Muted, Code::Forbidden] {
        for next in ["piece", "end", "silence"] {
            let mut chat = Chat::new().await;
            chat.append(0, "Because").await.unwrap();
            let (group, bot) = (chat.group, chat.bot.user());
            if code == Code::Banned {
                chat.ann.ban(group, bot).await;
            } else if code == Code::Muted {
                let until = MuteBody {
                    until_ms: chat.world.wall_ms() + 3_600_000,
                    ..MuteBody::default()
                };
                let body = until.encode_to_vec().into();
                let mut mute = chat.ann.entry(group, Kind::Mute, body);
                mute.subject = bot;
                chat.ann.send(mute).await;
            } else {
                let hlc = chat.world.stamp().unwrap().as_u64();
                let freeze = Op::Freeze(Freeze { frozen: true, hlc });
                chat.world.propose(group, freeze).await.unwrap();
            }
            match next {
                "piece" => {
                    sleep(Duration::from_millis(600)).await;
                    assert_eq!(chat.append(7, " so").await, Err(code));
                }
                "end" => assert_eq!(chat.finish("Because so").await, Err(code)),
                _ => sleep(Duration::from_secs(3)).await,
            }
            let expected = [(Interrupted, "Because".to_owned())];
            assert_eq!(chat.edits(), expected, "{code:?}, {next}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_user_who_is_banned_during_a_read_gets_no_text_of_a_later_message() {
    let mut chat = Chat::new().await;
    let mut eve = Client::connect(&chat.world, "eve").await;
    eve.join(chat.group, "eve").await;
    let (group, user) = (chat.group, eve.user());
    let seq = chat.ann.say(group, "before the ban").await + 2;
    // The read begins with the row of a member.
    *chat.world.row_latency.lock() = Duration::from_secs(2);
    let request = Request::GetStreamText(GetStreamText {
        group: group.to_bytes(),
        seq,
    });
    let meanwhile = async {
        sleep(Duration::from_millis(100)).await;
        *chat.world.row_latency.lock() = Duration::ZERO;
        chat.ann.ban(group, user).await;
        chat.begin().await;
        chat.append(0, "after the ban").await.unwrap();
    };
    let (answer, ()) = tokio::join!(eve.call(request), meanwhile);
    assert_eq!((error(answer).0, chat.seq), (Code::Banned, seq));
}

#[tokio::test(start_paused = true)]
async fn a_user_streams_many_messages_at_once_but_not_more() {
    let mut chat = Chat::new().await;
    for _ in 0..OF_USER {
        assert_eq!(chat.append(0, "a").await, Ok((1, Writing)));
        chat.begin().await;
    }
    assert_eq!(chat.append(0, "a").await, Err(Code::TooManyRequests));
    chat.seq -= 1;
    chat.finish("a").await.unwrap();
    chat.seq += 1;
    assert_eq!(chat.append(0, "a").await, Ok((1, Writing)));
}

#[tokio::test(start_paused = true)]
async fn clients_set_no_state_of_nodes_and_stream_nothing_encrypted() {
    let mut chat = Chat::new().await;
    for streaming in [Writing as i32, Stopped as i32, Interrupted as i32, 99] {
        let edit = Send {
            streaming,
            target: chat.seq,
            ..chat.bot.entry(chat.group, Kind::Edit, text("a"))
        };
        let refused = chat.bot.call(Request::Send(edit)).await;
        assert_eq!(error(refused).0, Code::Invalid);
    }
    chat.group = GroupId::new_encrypted(RegionId(1), Slot(1), [1; 11]);
    assert_eq!(chat.append(0, "a").await, Err(Code::Forbidden));
    assert_eq!(chat.finish("a").await, Err(Code::Forbidden));
}

/// Refuses one word, and holds the last one back.
#[derive(Debug)]
struct NoSpam {
    needs_check: bool,
}

#[async_trait]
impl ModerationService for NoSpam {
    fn is_on(&self) -> bool {
        true
    }

    fn new_user_ms(&self) -> u64 {
        0
    }

    fn has_dropped_rules_of(&self, _: &RuleReport) -> bool {
        false
    }

    fn must_review(&self, _: GroupId, _: &[Op]) -> bool {
        false
    }

    async fn propose_many(
        &self,
        _: GroupId,
        _: &str,
        _: Vec<Op>,
        _: bool,
    ) -> Vec<Result<Outcome, Fault>> {
        panic!("no command needs a review")
    }

    async fn admit_scheduled(&self, _: GroupId, _: &str, _: &Append) -> Result<(), Fault> {
        Ok(())
    }

    async fn admit_texts(&self, _: UserId, _: Option<GroupId>, _: &[&str]) -> Result<(), Fault> {
        Ok(())
    }

    fn screen_unfinished(&self, _: GroupId, text: &str) -> Result<Screened, Fault> {
        if text.contains("spam ") {
            return Err(Code::Forbidden.into());
        }
        Ok(Screened {
            passed: text.trim_end_matches(char::is_alphabetic).len(),
            needs_check: self.needs_check,
        })
    }
}

#[tokio::test(start_paused = true)]
async fn viewers_get_only_what_the_rules_have_passed() {
    for (needs_check, shown) in [(false, "no "), (true, "")] {
        let options = EdgeOptions {
            moderation: Some(Arc::new(NoSpam { needs_check })),
            ..EdgeOptions::default()
        };
        let mut chat = Chat::with(options).await;
        assert_eq!(chat.append(0, "no sp").await, Ok((5, Writing)));
        assert_eq!(chat.append(5, "am").await, Ok((7, Writing)));
        assert_eq!(chat.append(7, " here").await, Err(Code::Forbidden));
        assert_eq!(chat.shown().await.text, shown);
        chat.wait(12).await;
        assert_eq!(chat.edits(), [(Writing, "no ".to_owned())]);
    }
}
