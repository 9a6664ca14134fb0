use std::time::Duration;

use super::*;

#[tokio::test(start_paused = true)]
async fn a_busy_edge_sends_plain_answers_unless_it_has_compressed_them_before() {
    let budget = CompressionBudget::default();
    let page = |byte| Bytes::from(vec![byte; limits::CLIENT_FRAME_MAX]);
    let is_deflated = |id, byte| budget.deflate(id, page(byte)) != page(byte);
    let pages = (0..100).take_while(|byte| is_deflated(1, *byte)).count();
    assert_eq!(
        pages * limits::CLIENT_FRAME_MAX,
        limits::DEFLATE_BYTES_PER_SECOND as usize
    );
    assert!(is_deflated(2, 0));
    tokio::time::advance(Duration::from_secs(1)).await;
    assert!(is_deflated(1, 100));
}
