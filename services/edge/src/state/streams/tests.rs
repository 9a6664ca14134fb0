use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn a_replaced_stream_does_not_count_against_the_limits() {
    let user = UserId::new(RegionId(1), Slot(1), [1; 11]);
    let group = GroupId::new(RegionId(1), Slot(1), [2; 11]);
    let stream = Stream::new(StreamedMessage::default(), 1, "bot");
    let stream = Arc::new(Mutex::new(stream));
    for (writer, most, code) in [
        (Some(user), 3, Code::TooManyRequests),
        (None, 5, Code::Busy),
    ] {
        let streams = Streams::default();
        streams.set_limits(StreamLimits {
            of_user: 3,
            of_edge: 5,
            ..StreamLimits::default()
        });
        let add = |seq: usize| {
            let added = streams.add((writer, group, seq as u64), &stream);
            added.map_err(|fault| fault.code)
        };
        for seq in 0..most {
            assert_eq!(add(seq), Ok(()));
        }
        assert_eq!(add(0), Ok(()));
        assert_eq!(add(most), Err(code));
    }
}
