use super::{Committed, Received};

fn received(seqs: &[u64]) -> anyhow::Result<Received> {
    let mut received = Received::default();
    seqs.iter().try_for_each(|seq| received.add(0, *seq))?;
    Ok(received)
}

#[test]
fn a_gap_and_a_repeated_entry_are_errors() {
    assert!(received(&[5, 6, 7]).is_ok());
    assert!(received(&[5, 7]).is_err());
    assert!(received(&[5, 6, 6]).is_err());
}

#[test]
fn a_listener_needs_the_entries_of_all_senders() {
    let (mut committed, mut other) = (Committed::default(), Committed::default());
    committed.add(0, 6);
    other.add(0, 7);
    other.add(0, 5);
    committed.merge(&other);
    let has_all = |seqs: &[u64]| received(seqs)?.has_all(0, &committed);
    assert_eq!(has_all(&[]).ok(), Some(false));
    assert_eq!(has_all(&[5, 6]).ok(), Some(false));
    assert_eq!(has_all(&[5, 6, 7]).ok(), Some(true));
    assert!(has_all(&[6, 7]).is_err(), "the first entry is lost");
}
