use futures_util::FutureExt;
use tokio::sync::oneshot;

use super::Uncancellable;

#[tokio::test]
async fn the_work_continues_after_its_caller_gave_up() {
    let (start, started) = oneshot::channel();
    let (finish, finished) = oneshot::channel();
    let work = Uncancellable::new(async move { finish.send(started.await) });
    assert!(work.now_or_never().is_none());
    start.send(7).unwrap();
    assert_eq!(finished.await, Ok(Ok(7)));
}
