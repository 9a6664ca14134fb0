use std::cell::RefCell;
use std::future::ready;

use serde_json::json;

use super::*;

/// From the tests of Kafka's Java client.
#[test]
fn groups_get_the_partitions_that_other_clients_choose() {
    for (key, hash) in [
        ("21", -973_932_308),
        ("foobar", -790_332_482),
        ("a-little-bit-long-string", -985_981_536),
        ("a-little-bit-longer-string", -1_486_304_829),
        (
            "lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8",
            -58_897_971,
        ),
        ("abc", 479_470_107),
    ] {
        assert_eq!(murmur2(key.as_bytes()) as i32, hash, "{key}");
    }
    assert_eq!(*partition(b"abc", &[0, 1, 2]), 479_470_107 % 3);
}

/// Writes events with texts of these lengths to a topic that takes `batch_max` bytes at once, and
/// that fails when it has `room` events. Returns the data of the stored events too.
async fn write(
    lengths: &[usize],
    batch_max: usize,
    room: usize,
) -> (Result<(), NotTaken>, Vec<Value>) {
    let event = |(seq, length): (usize, &usize)| {
        let data = json!({ "seq": seq, "text": "x".repeat(*length) });
        (seq.to_string(), json!({ "data": data }))
    };
    let stored = RefCell::new(Vec::new());
    let topic = |batch: Vec<Outgoing>| {
        let bytes: usize = batch.iter().map(|(_, event)| event.to_string().len()).sum();
        let mut stored = stored.borrow_mut();
        ready(if bytes > batch_max {
            Err(Code::TooLarge.into())
        } else if stored.len() >= room {
            Err(Code::Unavailable.into())
        } else {
            stored.extend(batch.iter().map(|(_, event)| event["data"].clone()));
            Ok(())
        })
    };
    let events = lengths.iter().enumerate().map(event).collect();
    let written = write_in_batches(events, topic).await;
    (written, stored.into_inner())
}

#[tokio::test]
async fn a_topic_with_a_small_limit_gets_all_events_in_order() {
    let mut lengths = [100; 64];
    lengths[40] = 5_000;
    let (written, stored) = write(&lengths, 1_000, usize::MAX).await;
    assert!(written.is_ok());
    assert_eq!(stored.len(), 64);
    for (seq, data) in stored.iter().enumerate() {
        let expected = match seq {
            40 => json!({ "seq": seq, "too_large": true }),
            _ => json!({ "seq": seq, "text": "x".repeat(100) }),
        };
        assert_eq!(*data, expected);
    }
}

#[tokio::test]
async fn a_failure_tells_how_many_events_the_topic_has() {
    let (written, stored) = write(&[100; 64], 1_000, 10).await;
    let failure = written.unwrap_err();
    assert_eq!(failure.why.code, Code::Unavailable);
    assert_eq!(failure.taken, stored.len());
    let (written, _) = write(&[100], 1, usize::MAX).await;
    assert_eq!(written.unwrap_err().why.code, Code::TooLarge);
}

#[test]
fn an_event_that_is_too_large_loses_all_its_content() {
    for field in [
        "text",
        "data",
        "files",
        "mentions",
        "mention_subs",
        "topic",
        "announcement",
    ] {
        let mut event = json!({ "data": { "seq": 1, field: "large" } });
        assert!(remove_content(&mut event), "{field}");
        assert_eq!(event["data"], json!({ "seq": 1, "too_large": true }));
    }
}
