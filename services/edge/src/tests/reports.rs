//! Reports, their evidence, and the notices of the moderators.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_actions::{all_messages, cases, evidence};
use folkmoot_ports::WritePort;
use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AnswerNotice, CaseDecision, CaseId, CaseVerdict, Content, DecideCase, Evidence, GetOwn, Kind,
    MetaState, NodeRecord, NoteValue, OpenDirect, PrivateNotice, RegionRecord, ReportReason,
    RuleReport, SealedEntry, SendReport, SetSticker, Sticker, StoredDue, command,
};
use folkmoot_wire::{Code, GroupId, RegionId, Slot, UserId, limits};
use prost::Message;

use super::client::{Client, error, said, text};
use super::responses::chatting;
use super::world::World;

fn record() -> GroupId {
    GroupId::reports(RegionId(1))
}

fn spam(group: GroupId, seq: u64) -> SendReport {
    SendReport {
        group: group.to_bytes(),
        seq,
        reason: ReportReason::Spam as i32,
        quote: "as I saw it".into(),
        ..SendReport::default()
    }
}

async fn call(client: &mut Client, request: Request) -> Result<(), Code> {
    match client.call(request).await {
        Body::Ok(_) => Ok(()),
        other => Err(error(other).0),
    }
}

async fn report(client: &mut Client, report: SendReport) -> Result<(), Code> {
    call(client, Request::SendReport(report)).await
}

async fn change(client: &mut Client, group: GroupId, seq: u64, new: Option<&str>) -> u64 {
    let mut change = match new {
        Some(new) => client.entry(group, Kind::Edit, text(new)),
        None => client.entry(group, Kind::Recall, Bytes::new()),
    };
    change.target = seq;
    client.send(change).await.seq
}

async fn copies(world: &World, record: GroupId) -> Vec<Evidence> {
    let found = all_messages(world, record, (1..100).collect())
        .await
        .unwrap();
    found
        .entries
        .iter()
        .filter_map(evidence::evidence_of)
        .collect()
}

fn texts(entries: &[SealedEntry]) -> Vec<String> {
    entries.iter().map(said).collect()
}

/// Moves the node into a second region, and sets the jurisdictions of both regions. A third region
/// has a jurisdiction of its own.
fn move_node(world: &World, of_home: &str, of_node: &str) {
    let mut state = MetaState::clone(world.placement.lock().state());
    let region = |id, name: &str, jurisdiction: &str| RegionRecord {
        id,
        name: name.to_owned(),
        jurisdiction: jurisdiction.to_owned(),
        ..RegionRecord::default()
    };
    state.regions = vec![
        region(1, "home", of_home),
        region(2, "here", of_node),
        region(3, "third", "ch"),
    ];
    state.nodes = vec![NodeRecord {
        id: 1,
        region: "here".to_owned(),
        ..NodeRecord::default()
    }];
    *world.placement.lock() = Arc::new(Placement::new(Arc::new(state)));
}

#[tokio::test(start_paused = true)]
async fn only_a_node_abroad_files_a_report_in_the_home_region() {
    let (world, _ann, mut bob, group, seq) = chatting().await;
    for (of_home, of_node, region) in [("", "", 2), ("", "us", 2), ("eu", "eu", 2), ("eu", "us", 1)]
    {
        move_node(&world, of_home, of_node);
        let chosen = cases::record_for(&*world, group);
        assert_eq!(chosen, Ok(GroupId::reports(RegionId(region))));
    }
    report(&mut bob, spam(group, seq)).await.unwrap();
    assert_eq!(
        texts(&copies(&world, record()).await[0].versions),
        ["hello"]
    );
    let second = SendReport {
        text: "another reason".into(),
        ..spam(group, seq)
    };
    assert_eq!(report(&mut bob, second).await, Err(Code::AlreadyExists));
}

#[tokio::test(start_paused = true)]
async fn the_report_of_a_word_list_about_a_person_stays_in_the_jurisdiction_of_its_text() {
    let (world, ann, _bob, _, _) = chatting().await;
    move_node(&world, "eu", "");
    // The regions of the author, of the group and of the record.
    for (of_author, of_group, of_record) in [
        (2, None, 2),
        (2, Some(2), 2),
        (1, None, 1),
        (1, Some(2), 1),
        (2, Some(1), 1),
        (1, Some(3), 3),
    ] {
        let author = UserId::new(RegionId(of_author), Slot(1), [1; 11]);
        let group = of_group.map(|region| GroupId::new(RegionId(region), Slot(1), [1; 11]));
        let chosen = cases::record_for_text(&*world, author, group);
        assert_eq!(chosen, Ok(GroupId::reports(RegionId(of_record))));
    }
    let person = ann.user.unwrap().self_group();
    let found = RuleReport {
        about: person.to_bytes(),
        text: "word list rude: darn, in: darn it".into(),
        ..RuleReport::default()
    };
    let filed = cases::report_by_rule(&*world, None, &StoredDue::default(), &found).await;
    assert_eq!(filed, Ok(()));
    let case = cases::read(&*world, record(), person, 0).await.unwrap();
    assert_eq!(case.unwrap().reports[0].text, found.text);
}

#[tokio::test(start_paused = true)]
async fn the_copy_has_all_edits_and_only_what_the_reporter_sees() {
    let (world, mut ann, mut bob, _, _) = chatting().await;
    let group = ann.create("new", |new| new.history_from_join = true).await;
    let secret = ann.say(group, "secret").await;
    assert_eq!(
        report(&mut bob, spam(group, secret)).await,
        Err(Code::NotFound)
    );
    let join = bob.join(group, "bob").await;
    let seq = ann.say(group, "hi").await;
    let secret_edit = change(&mut ann, group, secret, Some("still secret")).await;
    let edit = change(&mut ann, group, seq, Some("an insult")).await;
    bob.say(group, "what?").await;
    change(&mut ann, group, seq, Some("hi!")).await;
    for unseen in [secret, secret_edit, join, 99, u64::MAX] {
        assert_eq!(
            report(&mut bob, spam(group, unseen)).await,
            Err(Code::TargetNotFound)
        );
    }
    assert_eq!(copies(&world, record()).await, []);

    report(&mut bob, spam(group, edit)).await.unwrap();
    change(&mut ann, group, seq, None).await;
    report(&mut bob, spam(group, seq)).await.unwrap();
    let copies = copies(&world, record()).await;
    assert_eq!(texts(&copies[0].versions), ["hi", "an insult", "hi!"]);
    assert_eq!(texts(&copies[0].context), ["what?"]);
    assert_eq!((copies.len(), copies[0].quote.as_str()), (1, ""));
}

#[tokio::test(start_paused = true)]
async fn the_copy_has_the_note_and_the_emoji_that_the_message_shows() {
    let (world, mut ann, mut bob, _, _) = chatting().await;
    let group = ann.create("new", |_| {}).await;
    bob.join(group, "bob").await;
    super::notes::write(&mut ann, group, NoteValue::default(), "Read\na threat").await;
    for name in ["rude", "unused"] {
        let add = command::Op::SetSticker(SetSticker {
            user: ann.user(),
            sticker: Some(Sticker {
                name: name.into(),
                emoji: true,
                ..Sticker::default()
            }),
            removed: false,
            hold_check: None,
        });
        world.propose(group, add).await.unwrap();
    }
    let card = Content {
        text: "Read :rude:".into(),
        kind: "folkmoot.note".into(),
        data: r#"{"note":"0000000000000007"}"#.into(),
        ..Content::default()
    };
    let card = ann.entry(group, Kind::Message, card.encode_to_vec().into());
    let seq = ann.send(card).await.seq;

    report(&mut bob, spam(group, seq)).await.unwrap();
    let items = copies(&world, record()).await.remove(0).items;
    let shown = items.iter().map(|item| match &item.sticker {
        Some(sticker) => sticker.name.as_str(),
        None => item.text.as_str(),
    });
    assert_eq!(shown.collect::<Vec<_>>(), ["Read\na threat", "rude"]);
}

#[tokio::test(start_paused = true)]
async fn a_reply_comes_with_its_root_and_quote_if_the_reporter_sees_them() {
    let (world, mut ann, mut bob, _, _) = chatting().await;
    let group = ann.create("new", |new| new.history_from_join = true).await;
    let secret = ann.say(group, "secret").await;
    bob.join(group, "bob").await;
    let (root, quoted) = (ann.say(group, "root").await, ann.say(group, "quoted").await);
    for _ in 0..7 {
        ann.say(group, "other").await;
    }
    for reply_to in [quoted, secret] {
        let mut reply = ann.entry(group, Kind::Message, text("an insult"));
        (reply.thread, reply.reply_to) = (root, reply_to);
        let seq = ann.send(reply).await.seq;
        report(&mut bob, spam(group, seq)).await.unwrap();
    }
    let copies = copies(&world, record()).await;
    assert_eq!(texts(&copies[0].context[..2]), ["root", "quoted"]);
    assert_eq!(texts(&copies[1].context[..2]), ["root", "other"]);
}

#[tokio::test(start_paused = true)]
async fn the_reporter_chooses_what_moderators_see_of_a_direct_chat() {
    let (world, mut ann, mut bob, _, _) = chatting().await;
    let open = OpenDirect {
        peer: bob.user(),
        client_msg_id: ann.new_id(),
        ..OpenDirect::default()
    };
    ann.call(Request::OpenDirect(open)).await;
    let chat = GroupId::direct(&ann.user.unwrap(), &bob.user.unwrap());
    let (first, second) = (ann.say(chat, "one").await, ann.say(chat, "two").await);
    report(&mut bob, spam(chat, first)).await.unwrap();
    // She is faster than his dialog.
    change(&mut ann, chat, second, None).await;
    let with_context = SendReport {
        with_context: true,
        ..spam(chat, second)
    };
    report(&mut bob, with_context).await.unwrap();
    let copies = copies(&world, record()).await;
    assert_eq!(copies[0].context, []);
    assert_eq!(texts(&copies[1].context), ["one"]);
    assert_eq!(copies[1].quote, "as I saw it");
}

#[tokio::test(start_paused = true)]
async fn the_largest_messages_can_be_reported_and_kept() {
    let (world, mut ann, mut bob, group, _) = chatting().await;
    let (large, mut last) = ("😀".repeat(limits::BODY_MAX / 4 - 1), 0);
    for _ in 0..11 {
        last = ann.say(group, &large).await;
    }
    let seq = last - 5;
    for _ in 0..2 {
        change(&mut ann, group, seq, Some(&large)).await;
    }
    report(&mut bob, spam(group, seq)).await.unwrap();
    let copy = copies(&world, record()).await.remove(0);
    assert!(texts(&copy.versions) == [large.as_str(); 2] && copy.context.len() == 10);

    let held = GroupId::held_copies(RegionId(1));
    evidence::keep(&*world, None, held, group, seq)
        .await
        .unwrap();
    let kept = copies(&world, held).await;
    assert!(
        kept.len() == 3
            && kept
                .iter()
                .all(|copy| texts(&copy.versions) == [large.as_str()])
    );
}

#[tokio::test(start_paused = true)]
async fn bad_reports_are_refused_and_outsiders_copy_no_messages() {
    let (world, mut ann, mut bob, group, seq) = chatting().await;
    let closed = ann.create("closed", |new| new.open = false).await;
    let own = bob.say(group, "mine").await;
    let good = || spam(group, seq);
    let person = |user| SendReport {
        user,
        group: Bytes::new(),
        ..spam(group, 0)
    };
    let nobody = UserId::new(RegionId(1), Slot(1), [9; 11]);
    let bad = [
        (
            SendReport {
                reason: 99,
                ..good()
            },
            Code::Invalid,
        ),
        (
            SendReport {
                reason: ReportReason::Rule as i32,
                ..good()
            },
            Code::Invalid,
        ),
        (
            SendReport {
                text: "ä".repeat(301),
                ..good()
            },
            Code::TooLarge,
        ),
        (
            SendReport {
                quote: "ä".repeat(4_001),
                ..good()
            },
            Code::TooLarge,
        ),
        (
            SendReport {
                user: ann.user(),
                ..good()
            },
            Code::Invalid,
        ),
        (spam(group, own), Code::Invalid),
        (spam(ann.user.unwrap().self_group(), 1), Code::Invalid),
        (spam(closed, 0), Code::NotFound),
        (spam(record(), 1), Code::NotFound),
        (person(bob.user()), Code::Invalid),
        (person(nobody.to_bytes()), Code::NotFound),
    ];
    for (position, (bad, code)) in bad.into_iter().enumerate() {
        assert_eq!(report(&mut bob, bad).await, Err(code), "{position}");
    }
    let mut eve = Client::connect(&world, "eve").await;
    report(&mut eve, spam(group, 0)).await.unwrap();
    report(&mut eve, person(ann.user())).await.unwrap();
    let copies = copies(&world, record()).await;
    assert_eq!(copies[0].profile.as_ref().unwrap().name, "tea");
    assert!(copies.len() == 2 && copies.iter().all(|copy| copy.context.is_empty()));
}

#[tokio::test(start_paused = true)]
async fn ten_thousand_reports_of_one_person_open_twenty_cases() {
    let (world, mut ann, mut bob, group, first) = chatting().await;
    for _ in 0..30 {
        ann.say(group, "harmless").await;
    }
    *world.fail.lock() = Some(Code::Unavailable.into());
    assert_eq!(
        report(&mut bob, spam(group, first)).await,
        Err(Code::Unavailable)
    );
    for number in 0..10_000 {
        if number % 1_000 == 999 {
            bob = Client::connect(&world, "bob").await;
        }
        let refusal = report(&mut bob, spam(group, first + number % 30))
            .await
            .err();
        assert_eq!(
            refusal,
            (number >= 20).then_some(Code::TooManyRequests),
            "{number}"
        );
    }
    assert_eq!(cases::count_open(&*world, record()).await.unwrap(), 20);
}

async fn notice(client: &mut Client) -> PrivateNotice {
    match client.call(Request::GetOwn(GetOwn::default())).await {
        Body::Own(mut own) => own.groups.remove(0).value.unwrap().notices.remove(0),
        other => panic!("no notices: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn a_banned_author_who_was_offline_reads_the_reason_and_answers_once() {
    let (world, mut ann, mut bob, group, _) = chatting().await;
    let seq = bob.say(group, "buy this").await;
    report(&mut ann, spam(group, seq)).await.unwrap();
    ann.ban(group, bob.user()).await;
    drop(bob);
    let decide = command::Op::DecideCase(DecideCase {
        id: Some(CaseId {
            group: group.to_bytes(),
            seq,
        }),
        verdict: Some(CaseVerdict {
            decision: CaseDecision::Ban as i32,
            text: "no ads".into(),
            ..CaseVerdict::default()
        }),
        news_ms: u64::MAX,
        tells_author: true,
    });
    world.propose(record(), decide).await.unwrap();

    let mut bob = Client::connect(&world, "bob").await;
    let (his, hers) = (notice(&mut bob).await, notice(&mut ann).await);
    assert_eq!((his.text.as_str(), hers.text.as_str()), ("no ads", ""));
    let answer = |text: &str| {
        Request::AnswerNotice(AnswerNotice {
            id: his.id.clone(),
            text: text.into(),
        })
    };
    assert_eq!(call(&mut ann, answer("harder")).await, Err(Code::Forbidden));
    for (text, may_answer) in [("", true), ("it was a tip", false), ("it was a tip", false)] {
        call(&mut bob, answer(text)).await.unwrap();
        let about = notice(&mut bob).await.about.unwrap();
        assert_eq!((about.seen, about.may_answer), (true, may_answer));
    }
    assert_eq!(call(&mut bob, answer("really")).await, Err(Code::Forbidden));
    assert_eq!(cases::count_open(&*world, record()).await.unwrap(), 1);
}
