use super::*;

#[test]
fn a_burst_leaves_no_memory_behind() {
    let mut queue = OutboundQueue::new(Limits::default(), false);
    for _ in 0..50 {
        queue.reply_first("answer".into());
        queue.reply("reply".into());
        queue.reply_page("page".into());
    }
    assert_eq!(queue.pop(1_000, 1_000_000).len(), 150);
    assert_eq!(queue.first.capacity(), SPARE_FRAMES);
    assert_eq!(queue.queue.capacity(), SPARE_FRAMES);
    assert_eq!(queue.pages.capacity(), SPARE_FRAMES);
}
