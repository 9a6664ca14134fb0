use super::{Kind, Position, SHARES, Script, open_groups};

const fn message(seq: u64) -> Position {
    Position { group: 3, seq }
}

#[test]
fn the_shares_hold_while_messages_of_others_are_scarce() {
    let mut script = Script::new(0, 10, 0);
    script.note_sent(message(1));
    let (mut operations, mut seq) = (Vec::new(), 1);
    while operations.len() < 350 {
        match script.next() {
            Some(operation) => operations.push(operation),
            None => {
                seq += 1;
                script.note_received(message(seq));
            }
        }
    }
    let seqs_of = |kind| -> Vec<u64> {
        let of_kind = operations.iter().filter(|operation| operation.kind == kind);
        of_kind.map(|operation| operation.at.seq).collect()
    };
    let counts = SHARES.map(|(kind, _)| seqs_of(kind).len());
    assert_eq!(counts, [140, 20, 20, 20, 40, 10, 100]);
    let messages = operations.iter().filter(|it| it.kind.is_message());
    assert_eq!(messages.count(), 200);
    let reactions = seqs_of(Kind::Reaction);
    assert!(reactions.is_sorted_by(|a, b| a < b), "none repeats");
    let mut threads = seqs_of(Kind::ThreadReply);
    threads.dedup();
    assert_eq!(threads.len(), 5);
    assert_eq!(seqs_of(Kind::Edit), [1; 10]);
}

#[test]
fn read_marks_go_to_groups_with_unread_messages() {
    let mut script = Script::new(0, 3, 0);
    for (group, seq) in [(0, 7), (1, 4), (1, 5), (2, 8)] {
        script.note_received(Position { group, seq });
    }
    script.note_sent(Position { group: 2, seq: 9 });
    let marks = [(); 2].map(|()| script.read_mark().map(|mark| (mark.group, mark.seq)));
    assert_eq!(marks, [Some((1, 5)), Some((0, 7))]);
}

#[test]
fn a_text_has_about_sixty_bytes() {
    let mut script = Script::new(0, 1, 0);
    let bytes: usize = (0..1_000).map(|_| script.text().len()).sum();
    assert!((55_000..65_000).contains(&bytes), "{bytes}");
}

#[test]
fn every_group_has_listeners_and_every_member_listens() {
    let listeners = |groups| {
        let mut listeners = vec![0; groups];
        for member in 0..16 {
            let open = open_groups(member, 16, groups);
            assert!(!open.is_empty());
            open.into_iter().for_each(|group| listeners[group] += 1);
        }
        listeners
    };
    assert_eq!(listeners(1_000), [2; 1_000]);
    assert_eq!(listeners(1), [16]);
    assert!(listeners(50).iter().all(|count| *count >= 2));
}
