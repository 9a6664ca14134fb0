use super::{SweepProgress, SweepWait, reason};

#[test]
fn an_erasure_that_waits_says_why() {
    let mut reached = SweepProgress::default();
    reached.set_waits_for(SweepWait::Packets);
    assert!(reason(&reached).contains("red packet"));
    reached.set_waits_for(SweepWait::Region);
    reached.detail = "unavailable".into();
    assert_eq!(reason(&reached), "unavailable");
}
