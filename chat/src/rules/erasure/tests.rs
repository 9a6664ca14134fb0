//! Sweeps and erasures, with the commands that a leader would propose.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_crdt::note::Note;
use folkmoot_storage::{Batch, log};
use folkmoot_wire::entry::APPEND_PACKET;
use folkmoot_wire::limits::erasure::{DELETED_ROWS, RECALLS, SUBJECTS, TRACE_ROWS};
use folkmoot_wire::proto::advance_sweep::Step;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    AddScheduled, AdvanceSweep, Append, AskToJoin, BeginSweep, ChangeAccount, Command, CreateBody,
    EditNote, EraseUser, FenceCuts, ForgetSubjects, ForgetUser, GroupKind, Invite, JoinBody, Kind,
    MemberStatus, PacketRules, PacketState, Payment, PaymentStep, RecallAll, RenameBody,
    ResolveUser, Role, ScheduledMessage, SealedEntry, SetAccess, SetContact, SetInvite, SetOwn,
    SetSticker, SettlePacket, Sticker, SweepProgress, SweepValue, Swept, Tell, WriteNote, outcome,
    row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, RegionId, Slot, UserId, version};
use prost::Message;

use crate::testing::{Got, Home, SHARD, at, check_laws, got, group, payload, rows_of, user};
use crate::{SWEEPS_MS, dues, pending};

const SECRET: &str = "Zerlina";

fn ann() -> UserId {
    user(1)
}

/// Ann owns a group with two other members. Its log has three entries.
fn home() -> Home {
    let mut home = Home::at(version::APPLY_16);
    home.open_group(group(1), ann(), &[user(2), user(3)]);
    deliver(&mut home);
    home
}

fn deliver(home: &mut Home) {
    let waiting = pending(&*home.store, SHARD, 0, 1_000).expect("the outbox");
    home.run(waiting.into_iter().map(|one| one.command).collect());
}

fn run(home: &mut Home, group: GroupId, op: Op) -> Got {
    got(&home.quiet(Some(group), op))
}

fn step(home: &mut Home, group: Option<GroupId>, op: Op) -> Result<Swept, Got> {
    let outcome = home.quiet(group, op);
    check_laws(&*home.store);
    match outcome.result {
        Some(outcome::Result::Swept(swept)) => Ok(swept),
        _ => Err(got(&outcome)),
    }
}

fn recall(home: &mut Home, seqs: &[u64], forgets: bool) -> Result<Swept, Got> {
    let recall = RecallAll {
        user: ann().to_bytes(),
        seqs: seqs.to_vec(),
        forgets,
        ..RecallAll::default()
    };
    step(home, Some(group(1)), Op::RecallAll(recall))
}

fn forgetting(heir: Option<Bytes>) -> ForgetUser {
    ForgetUser {
        user: ann().to_bytes(),
        heir,
        notices_in: vec![group(1).to_bytes()],
        ..ForgetUser::default()
    }
}

/// Returns whether the group needs an heir.
fn forget(home: &mut Home, group: GroupId, heir: Option<UserId>) -> bool {
    let op = Op::ForgetUser(forgetting(heir.map(|heir| heir.to_bytes())));
    step(home, Some(group), op).expect("swept").needs_heir
}

fn erase(home: &mut Home) {
    assert_eq!(
        run(
            home,
            ann().self_group(),
            Op::EraseUser(EraseUser::default())
        ),
        Got::Done
    );
}

fn advance(home: &mut Home, run: u64, next: Step) -> Result<Swept, Got> {
    let advance = AdvanceSweep {
        run,
        meta_version: 0,
        step: Some(next),
    };
    step(home, Some(ann().self_group()), Op::AdvanceSweep(advance))
}

fn end(home: &mut Home, run: u64) -> Result<Swept, Got> {
    advance(home, run, Step::End(SweepProgress::default()))
}

fn sweep(home: &Home) -> SweepValue {
    match home.row(ann().self_group(), RowKey::Sweep) {
        Some(row::Value::Sweep(sweep)) => sweep,
        other => panic!("no sweep: {other:?}"),
    }
}

/// The time and the run of all tasks.
fn tasks(home: &Home) -> Vec<(u64, u64)> {
    let all = dues(&*home.store, SHARD, (0, SWEEPS_MS + 1), 100).expect("reads");
    all.iter().map(|due| (due.ms, due.task.sweep_run)).collect()
}

/// The target of each entry after this seq, and whether it only forgets.
fn recalls(home: &Home, after: u64) -> Vec<(u64, bool)> {
    let entries =
        log::read_entries(&*home.store, &group(1), after, 0, 100, usize::MAX).expect("reads");
    let headers = entries
        .iter()
        .map(|(_, entry)| entry.decode_header().expect("a header"));
    headers
        .map(|header| (header.target, header.only_forgets))
        .collect()
}

fn has_secret(home: &Home, group: GroupId) -> bool {
    let mut rows = rows_of(&*home.store, group).into_iter();
    rows.any(|row| String::from_utf8_lossy(&row.encode_to_vec()).contains(SECRET))
}

fn rename(home: &mut Home, group: GroupId) -> Got {
    let body = RenameBody {
        to: SECRET.into(),
        ..RenameBody::default()
    };
    home.act(group, Kind::Rename, ann(), ann(), &body)
}

#[test]
fn a_sweep_recalls_only_messages_of_its_person_and_each_once() {
    let mut home = home();
    home.say(group(1), ann());
    home.say(group(1), user(2));
    home.say(group(1), ann());
    assert_eq!(home.on(group(1), Kind::Edit, ann(), 6), Got::Seq(7));
    for count in [2, 0] {
        let swept = recall(&mut home, &[1, 4, 4, 5, 7, 99], false);
        assert_eq!(swept.expect("swept").recalled, count);
        assert_eq!(recalls(&home, 7), [(4, false), (6, false)]);
    }
    assert_eq!(
        recall(&mut home, &[4; RECALLS + 1], false),
        Err(Got::No(Code::TooLarge))
    );
    assert_eq!(home.say(group(1), ann()), Got::Seq(10));
}

#[test]
fn an_erasure_reaches_all_entries_with_the_name_in_a_dissolved_group() {
    let mut home = home();
    home.say(group(1), ann());
    home.on(group(1), Kind::Recall, ann(), 4);
    home.say(group(1), ann());
    assert_eq!(home.on(group(1), Kind::Dissolve, ann(), 0), Got::Seq(7));
    assert!(!forget(&mut home, group(1), None));
    recall(&mut home, &[1, 2, 3, 4, 5, 6, 7], true).expect("swept");
    assert_eq!(
        recalls(&home, 7),
        [(6, false), (1, true), (4, true), (5, true), (7, true)]
    );
    assert_eq!(home.group_value(group(1)).member_count, 2);
}

#[test]
fn an_edit_is_recalled_after_its_message_has_expired() {
    let mut home = home();
    home.say(group(1), ann());
    home.on(group(1), Kind::Edit, ann(), 4);
    home.prune(group(1), 4);
    recall(&mut home, &[5], true).expect("swept");
    assert_eq!(recalls(&home, 5), [(4, false)]);
}

#[test]
fn the_group_of_an_erased_owner_goes_to_a_member_or_is_dissolved() {
    let mut home = home();
    for wrong in [None, Some(ann()), Some(user(9))] {
        assert!(forget(&mut home, group(1), wrong));
        assert_eq!(home.head(group(1)).seq, 3);
    }
    for heir in [user(2), user(3)] {
        assert!(!forget(&mut home, group(1), Some(heir)));
        assert_eq!(home.group_value(group(1)).owner, user(2).to_bytes());
    }
    let authority = |who| home.member(group(1), who).authority.expect("there");
    assert_eq!(authority(user(2)).role(), Role::Owner);
    assert_eq!(authority(ann()).status(), MemberStatus::Left);

    home.open_group(group(2), ann(), &[]);
    assert!(!forget(&mut home, group(2), None));
    assert!(home.group_value(group(2)).dissolved);

    home.open_group(group(3), ann(), &[user(2)]);
    run(
        &mut home,
        group(3),
        Op::ForgetUser(forgetting(Some(Bytes::new()))),
    );
    assert!(home.group_value(group(3)).owner.is_empty());
    assert_matches!(home.say(group(3), user(2)), Got::Seq(_));
}

#[test]
fn what_a_region_hands_over_after_the_erasure_is_refused() {
    let mut home = home();
    let direct = GroupId::direct(&ann(), &user(2));
    let body = CreateBody {
        kind: GroupKind::Direct as i32,
        ..CreateBody::default()
    };
    assert_eq!(
        home.act(direct, Kind::Create, ann(), user(2), &body),
        Got::Seq(1)
    );
    assert_eq!(home.say(direct, user(2)), Got::Seq(2));
    for id in [group(1), direct, ann().self_group()] {
        let late = home.fresh(ann(), Kind::Message);
        forget(&mut home, id, Some(user(2)));
        // The tombstone of the member is no barrier.
        home.run(vec![home.collectable(id)]);
        let before = home.head(id).seq;
        assert_eq!(home.join(id, ann()), Got::No(Code::Forbidden));
        assert_eq!(rename(&mut home, id), Got::No(Code::Forbidden));
        home.act(id, Kind::Join, user(2), ann(), &JoinBody::default());
        home.one(id, late);
        assert_eq!(home.head(id).seq, before);
    }
    assert_eq!(home.say(direct, user(2)), Got::No(Code::Forbidden));
    assert_eq!(home.on(direct, Kind::Recall, user(2), 2), Got::Seq(3));
}

#[test]
fn a_left_group_loses_the_nick_and_the_scheduled_messages() {
    let mut home = home();
    home.open_group(group(2), user(2), &[ann()]);
    rename(&mut home, group(2));
    let message = Some(ScheduledMessage {
        at_ms: home.ms + 60_000,
        body: SECRET.into(),
        ..ScheduledMessage::default()
    });
    let add = Op::AddScheduled(AddScheduled {
        user: ann().to_bytes(),
        message,
    });
    assert_eq!(run(&mut home, group(2), add), Got::Done);
    assert_eq!(home.on(group(2), Kind::Leave, ann(), 0), Got::Seq(4));
    let before = rows_of(&*home.store, group(2));
    forget(&mut home, group(2), None);
    assert!(!has_secret(&home, group(2)));
    assert_eq!(tasks(&home), []);
    // Followers merge the new rows into the old ones.
    for (old, new) in before.iter().zip(rows_of(&*home.store, group(2))) {
        assert_eq!(folkmoot_wire::row::merge(old, &new), Ok(new));
    }
}

#[test]
fn a_group_to_which_somebody_was_only_added_leaves_a_trace() {
    let mut home = home();
    for id in [group(2), group(3)] {
        home.open_group(id, user(2), &[]);
        home.act(id, Kind::Join, user(2), ann(), &JoinBody::default());
        assert_eq!(rename(&mut home, id), Got::Seq(3));
    }
    home.on(group(2), Kind::Leave, ann(), 0);
    deliver(&mut home);
    let trace = RowKey::Trace(group(2), ann());
    assert!(home.row(ann().self_group(), trace).is_some());
    erase(&mut home);
    forget(&mut home, group(3), None);
    deliver(&mut home);
    assert_eq!((sweep(&home).run, sweep(&home).all_groups), (1, false));
}

#[test]
fn without_room_for_traces_an_erasure_reads_all_groups() {
    let mut home = home();
    let draft = |n: u64| Command {
        group: ann().self_group().to_bytes(),
        op: Some(Op::SetOwn(SetOwn {
            group: GroupId::new(RegionId(1), Slot(n as u16), [1; 11]).to_bytes(),
            draft: Some("a".into()),
            ..SetOwn::default()
        })),
    };
    home.run((0..TRACE_ROWS).map(draft).collect());
    erase(&mut home);
    assert!(sweep(&home).all_groups);
}

#[test]
fn saved_messages_lose_their_notes_and_other_groups_keep_them() {
    let mut home = home();
    for (id, kind, member_cap, stays) in [
        (group(2), GroupKind::Group, 1, false),
        (GroupId::direct(&ann(), &ann()), GroupKind::Direct, 0, false),
        (group(3), GroupKind::Group, 2, true),
    ] {
        let body = CreateBody {
            kind: kind as i32,
            name: SECRET.into(),
            member_cap,
            ..CreateBody::default()
        };
        assert_eq!(home.act(id, Kind::Create, ann(), ann(), &body), Got::Seq(1));
        let mut note = Note::load(&Vec::<Bytes>::new()).expect("empty");
        let change = note.splice(&[1; 8], (0, 0), SECRET).expect("fits");
        let write = Op::EditNote(EditNote {
            user: ann().to_bytes(),
            write: Some(WriteNote {
                id: 7,
                write: 1,
                changes: vec![change.expect("a change").into()],
                ..WriteNote::default()
            }),
        });
        let sticker = Op::SetSticker(SetSticker {
            user: ann().to_bytes(),
            sticker: Some(Sticker {
                name: SECRET.into(),
                ..Sticker::default()
            }),
            removed: false,
            hold_check: None,
        });
        for op in [write, sticker] {
            assert_eq!(run(&mut home, id, op), Got::Done);
        }
        assert!(!forget(&mut home, id, None));
        assert_eq!(has_secret(&home, id), stays);
        assert_eq!(home.row(id, RowKey::Note(7)).is_some(), stays);
    }
}

#[test]
fn a_request_to_join_leaves_a_trace_and_goes() {
    let mut home = home();
    home.open_group(group(2), user(2), &[]);
    let pass = Bytes::from_static(&[3; 16]);
    let invite = Some(Invite {
        secret: pass.clone(),
        until_ms: home.ms + 60_000,
        approval: true,
        ..Invite::default()
    });
    run(
        &mut home,
        group(2),
        Op::SetInvite(SetInvite {
            user: user(2).to_bytes(),
            invite,
            withdrawn: false,
        }),
    );
    let ask = Op::AskToJoin(AskToJoin {
        user: ann().to_bytes(),
        pass,
        name: SECRET.into(),
        reason: SECRET.into(),
    });
    assert_eq!(run(&mut home, group(2), ask.clone()), Got::Done);
    deliver(&mut home);
    assert!(
        home.row(ann().self_group(), RowKey::Trace(group(2), ann()))
            .is_some()
    );
    forget(&mut home, group(2), None);
    assert_eq!(run(&mut home, group(2), ask), Got::No(Code::Forbidden));
    assert!(!has_secret(&home, group(2)));
    assert_eq!(home.group_value(group(2)).applicants, 0);
}

#[test]
fn others_lose_greetings_and_notices_also_those_on_their_way() {
    let mut home = home();
    for (other, arrives) in [(user(2), true), (user(3), false)] {
        let set = SetContact {
            user: other.to_bytes(),
            hlc: Hlc::from_parts(home.ms, 0).as_u64(),
            wants: Some(true),
            name: SECRET.into(),
            ..SetContact::default()
        };
        assert_eq!(
            run(&mut home, ann().self_group(), Op::SetContact(set)),
            Got::Done
        );
        let tell = Tell {
            user: other.to_bytes(),
            sender: ann().to_bytes(),
            text: SECRET.into(),
            ..Tell::default()
        };
        assert_eq!(run(&mut home, group(1), Op::Tell(tell)), Got::Done);
        if arrives {
            deliver(&mut home);
            assert!(has_secret(&home, other.self_group()));
        }
        forget(&mut home, other.self_group(), None);
        deliver(&mut home);
        assert!(!has_secret(&home, other.self_group()));
        assert!(
            home.row(ann().self_group(), RowKey::Trace(group(1), other))
                .is_some()
        );
    }
}

#[test]
fn a_red_packet_waits_for_its_end_and_is_refunded() {
    let mut home = home();
    let payment = Some(Payment {
        step: PaymentStep::Refund as i32,
        id: Bytes::from_static(&[7; 16]),
        cents: 100,
        ..Payment::default()
    });
    let packet = Append {
        kind: APPEND_PACKET,
        payment: payment.clone(),
        packet: Some(PacketRules {
            cents: 100,
            shares: 2,
            ..PacketRules::default()
        }),
        ..home.fresh(ann(), Kind::Message)
    };
    assert_eq!(home.one(group(1), packet), Got::Seq(4));
    erase(&mut home);
    forget(&mut home, group(1), Some(user(2)));
    for state in [PacketState::Open, PacketState::Ended] {
        for forgets in [false, true] {
            assert_eq!(
                recall(&mut home, &[4], forgets).expect("swept").waiting,
                [4]
            );
        }
        let settle = SettlePacket {
            seq: 4,
            state: state as i32,
            payment: payment.clone(),
        };
        run(&mut home, group(1), Op::SettlePacket(settle));
    }
    assert_eq!(recall(&mut home, &[4], true).expect("swept").recalled, 1);
    end(&mut home, 1).expect("ends");
    let refund = Op::ChangeAccount(ChangeAccount {
        payment,
        opening_cents: 0,
    });
    assert_eq!(run(&mut home, ann().self_group(), refund), Got::Done);
}

#[test]
fn the_self_group_is_emptied_in_steps_and_stays_empty() {
    let (mut home, own) = (home(), ann().self_group());
    let draft = |n: usize| {
        Op::SetOwn(SetOwn {
            group: GroupId::new(RegionId(1), Slot(n as u16), [1; 11]).to_bytes(),
            draft: Some(SECRET.into()),
            ..SetOwn::default()
        })
    };
    let access = |disabled| {
        Op::SetAccess(SetAccess {
            disabled,
            sub: SECRET.into(),
            ..SetAccess::default()
        })
    };
    let ops = (0..DELETED_ROWS).map(draft).chain([access(None)]);
    home.run(
        ops.map(|op| Command {
            group: own.to_bytes(),
            op: Some(op),
        })
        .collect(),
    );
    erase(&mut home);
    advance(&mut home, 1, Step::Blank(true)).expect("blank");
    assert!(!end(&mut home, 1).expect("a part").next.is_empty());
    assert_eq!(tasks(&home), [(SWEEPS_MS, 1)]);
    assert!(end(&mut home, 1).expect("the rest").next.is_empty());
    assert_eq!(tasks(&home), [(SWEEPS_MS + 1, 1)]);
    advance(&mut home, 1, Step::Certificate(7)).expect("noted");
    erase(&mut home);
    assert_eq!((tasks(&home), sweep(&home).certificate), (vec![], 7));
    assert_eq!(run(&mut home, own, draft(1)), Got::No(Code::UserDisabled));
    assert_eq!(
        run(&mut home, own, access(Some(false))),
        Got::No(Code::UserDisabled)
    );
    assert_eq!(run(&mut home, own, access(None)), Got::Done);
    assert!(!has_secret(&home, own));
}

#[test]
fn the_news_of_a_further_group_begins_an_erasure_again() {
    let mut home = home();
    erase(&mut home);
    forget(&mut home, group(1), Some(user(2)));
    deliver(&mut home);
    end(&mut home, 1).expect("its own departure is no such news");
    home.open_group(group(2), user(2), &[ann()]);
    home.on(group(2), Kind::Leave, ann(), 0);
    deliver(&mut home);
    assert_eq!(
        (tasks(&home), sweep(&home).ended_ms),
        (vec![(SWEEPS_MS, 2)], 0)
    );
    assert_eq!(end(&mut home, 1), Err(Got::No(Code::Conflict)));
    assert!(
        home.row(ann().self_group(), RowKey::Listed(group(2)))
            .is_some()
    );
}

#[test]
fn a_sweep_includes_a_running_one_but_not_one_that_has_ended() {
    let mut home = home();
    let begin = |home: &mut Home, since_ms| {
        run(
            home,
            ann().self_group(),
            Op::BeginSweep(BeginSweep { since_ms }),
        );
        sweep(home).since_ms
    };
    assert_eq!((begin(&mut home, 5), begin(&mut home, 9)), (5, 5));
    end(&mut home, 2).expect("ends");
    assert_eq!(tasks(&home), []);
    assert!(
        home.row(ann().self_group(), RowKey::Listed(group(1)))
            .is_some()
    );
    assert_eq!(begin(&mut home, 9), 9);
    erase(&mut home);
    assert_eq!((begin(&mut home, 3), sweep(&home).erases), (3, true));
}

#[test]
fn a_leader_that_may_have_missed_a_hold_erases_nothing() {
    let mut home = home();
    erase(&mut home);
    home.quiet(None, Op::FenceCuts(FenceCuts { meta_version: 1 }));
    for answer in [
        recall(&mut home, &[1], true),
        step(&mut home, Some(group(1)), Op::ForgetUser(forgetting(None))),
        step(
            &mut home,
            None,
            Op::ForgetSubjects(ForgetSubjects::default()),
        ),
        advance(&mut home, 1, Step::Blank(true)),
        end(&mut home, 1),
    ] {
        assert_eq!(answer, Err(Got::No(Code::Busy)));
    }
}

#[test]
fn the_directory_forgets_all_subjects_of_one_user_page_by_page() {
    let mut home = home();
    let of_shard = |op| Command {
        group: Bytes::new(),
        op: Some(op),
    };
    let resolve = |n: usize, ms| {
        of_shard(Op::ResolveUser(ResolveUser {
            realm: "shop".into(),
            subject: n.to_string(),
            candidate: user(1 + (n % 2) as u8).to_bytes(),
            token_ms: Some(ms),
            ..ResolveUser::default()
        }))
    };
    let all: Vec<Command> = (0..SUBJECTS + 100).map(|n| resolve(n, 7)).collect();
    home.run(all[..SUBJECTS].to_vec());
    // From here on, the store is behind apply.
    let mut apply = |commands| {
        home.index += 1;
        let applied = home.apply.apply(
            at(home.index),
            &payload(home.ms, commands),
            &mut Batch::new(),
        );
        applied.expect("applies").0
    };
    apply(all[SUBJECTS..].to_vec());
    let mut from = Bytes::new();
    for is_last in [false, true] {
        let forget = ForgetSubjects {
            user: ann().to_bytes(),
            last_slot: 255,
            now_ms: 7,
            from,
            ..ForgetSubjects::default()
        };
        let Some(outcome::Result::Swept(swept)) = apply(vec![of_shard(Op::ForgetSubjects(forget))])
            .remove(0)
            .result
        else {
            panic!("refused");
        };
        from = swept.next;
        assert_eq!(from.is_empty(), is_last);
    }
    let older = apply(vec![resolve(0, 6), resolve(1, 6)]);
    assert_eq!(
        (got(&older[0]), got(&older[1])),
        (Got::No(Code::TokenExpired), Got::Done)
    );
    let others = apply((0..200).map(|n| resolve(2 * SUBJECTS + n, 6)).collect());
    assert!(others.iter().all(|outcome| got(outcome) == Got::Done));
    for (n, outcome) in apply(all).into_iter().enumerate() {
        let is_new =
            matches!(outcome.result, Some(outcome::Result::Resolved(found)) if found.minted);
        assert_eq!(is_new, n % 2 == 0);
    }
}

#[test]
fn two_sweeps_spare_the_time_between_them() {
    let (mut home, own) = (home(), ann().self_group());
    let begin = |since_ms| Op::BeginSweep(BeginSweep { since_ms });
    assert_eq!(run(&mut home, own, begin(0)), Got::Done);
    let later = sweep(&home).begun_ms + 1;
    assert_eq!(run(&mut home, own, begin(later)), Got::No(Code::Invalid));
    end(&mut home, 1).expect("ended");
    assert_eq!(run(&mut home, own, begin(later)), Got::Done);
    assert_eq!(sweep(&home).since_ms, later);
}

#[test]
fn an_erasure_learns_of_a_group_that_was_left_before_lists_noted_it() {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(2), &[ann()]);
    home.say(group(1), ann());
    home.on(group(1), Kind::Leave, ann(), 0);
    deliver(&mut home);
    let tell = Op::Collect(folkmoot_wire::proto::CollectRows {
        authors: vec![ann().to_bytes(), user(2).to_bytes()],
        ..Default::default()
    });
    assert_eq!(run(&mut home, group(1), tell.clone()), Got::No(Code::Busy));
    home.raise(version::APPLY_18);
    erase(&mut home);
    for runs in [2, 2] {
        assert_eq!(run(&mut home, group(1), tell.clone()), Got::Done);
        deliver(&mut home);
        assert_eq!(sweep(&home).run, runs);
        forget(&mut home, group(1), None);
    }
    let has_trace = |who: UserId| {
        home.row(who.self_group(), RowKey::Trace(group(1), who))
            .is_some()
    };
    assert_eq!([ann(), user(2)].map(has_trace), [true, false]);
}

fn stored(home: &Home, seq: u64) -> SealedEntry {
    let entry = log::read_entry(&*home.store, &group(1), seq).expect("reads");
    entry.expect("an entry")
}

#[test]
fn an_erasure_can_keep_messages_without_their_nicks_and_remove_them_later() {
    let mut home = home();
    home.maintain_indexes();
    home.raise(version::APPLY_18);
    assert_eq!(rename(&mut home, group(1)), Got::Seq(4));
    home.say(group(1), ann());
    home.on(group(1), Kind::Edit, ann(), 5);
    home.say(group(1), ann());
    home.on(group(1), Kind::Recall, ann(), 7);
    // A moderator's sweep covers the last message.
    let keeps_before_ms = home.ms + 1;
    assert_eq!(home.say(group(1), ann()), Got::Seq(9));
    let keeping = RecallAll {
        user: ann().to_bytes(),
        seqs: (1..=9).collect(),
        forgets: true,
        keeps_before_ms,
        ..RecallAll::default()
    };
    let swept = step(
        &mut home,
        Some(group(1)),
        Op::RecallAllKeepingMessages(keeping),
    );
    assert_eq!(swept.expect("swept").recalled, 1);
    for seq in [5, 6] {
        let entry = stored(&home, seq);
        assert!(entry.is_anonymous() && entry.body == "hello", "{seq}");
    }
    for seq in [1, 4, 7, 8, 9] {
        assert!(stored(&home, seq).is_blank(), "{seq}");
    }
    for seq in 1..=home.head(group(1)).seq {
        let bytes = stored(&home, seq).encode_to_vec();
        assert!(!String::from_utf8_lossy(&bytes).contains(SECRET), "{seq}");
    }
    assert_eq!(recall(&mut home, &[5], true).expect("swept").recalled, 1);
    assert!(stored(&home, 5).is_blank() && stored(&home, 6).is_blank());
}

#[test]
fn only_an_erasure_that_removes_the_messages_replaces_one_that_keeps_them() {
    let mut home = home();
    let keep = |home: &mut Home| {
        let op = Op::EraseUserKeepingMessages(EraseUser::default());
        run(home, ann().self_group(), op)
    };
    assert_eq!(keep(&mut home), Got::No(Code::UnknownRequest));
    home.raise(version::APPLY_18);
    let state = |home: &Home| (sweep(home).run, sweep(home).keeps_messages);
    for _ in 0..2 {
        assert_eq!(keep(&mut home), Got::Done);
        assert_eq!(state(&home), (1, true));
    }
    erase(&mut home);
    assert_eq!(keep(&mut home), Got::Done);
    assert_eq!(state(&home), (2, false));
    assert!(sweep(&home).all_groups);
}

#[test]
fn direct_groups_keep_a_trace_for_as_long_as_the_erasure_keeps_the_messages() {
    let mut home = home();
    home.raise(version::APPLY_18);
    let direct = GroupId::direct(&ann(), &user(2));
    let body = CreateBody {
        kind: GroupKind::Direct as i32,
        ..CreateBody::default()
    };
    home.act(direct, Kind::Create, ann(), user(2), &body);
    assert_eq!(home.say(direct, ann()), Got::Seq(2));
    deliver(&mut home);
    let rows = |home: &Home| {
        [RowKey::Listed(direct), RowKey::Trace(direct, ann())]
            .map(|key| home.row(ann().self_group(), key).is_some())
    };
    let keep = Op::EraseUserKeepingMessages(EraseUser::default());
    assert_eq!(run(&mut home, ann().self_group(), keep), Got::Done);
    end(&mut home, 1).expect("ended");
    assert_eq!(rows(&home), [false, true]);
    erase(&mut home);
    end(&mut home, 2).expect("ended");
    assert_eq!(rows(&home), [false, false]);
}
