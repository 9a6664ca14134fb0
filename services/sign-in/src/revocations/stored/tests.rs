use std::future::{pending, ready};

use folkmoot_storage::{Crash, MemStore};
use futures_util::FutureExt;
use parking_lot::Mutex;

use super::*;

fn sign_out() -> Revocation {
    Revocation::Sessions {
        user: "ann".into(),
        ids: vec![u64::MAX],
    }
}

#[tokio::test]
async fn an_ending_outlasts_a_crash_until_it_is_complete() {
    let store = Arc::new(MemStore::new());
    let before = Arc::new(StoredRevocations::new(store.clone()));
    for _ in 0..2 {
        before.add(vec![sign_out()]).await.unwrap();
    }
    assert!(before.run(|_| pending::<()>()).now_or_never().is_none());

    let store = Arc::new(store.crash(Crash::LoseUnsynced));
    let after = Arc::new(StoredRevocations::new(store));
    let completed = Mutex::new(Vec::new());
    let run = Arc::clone(&after).run(|revocation| {
        completed.lock().push(revocation);
        ready(())
    });
    assert!(run.now_or_never().is_none());
    assert_eq!(*completed.lock(), [sign_out()]);
    assert!(after.all().is_empty());
}

#[test]
fn invented_cookies_take_no_room_from_other_endings() {
    let store = MemStore::new();
    let cookie = |index: usize| Revocation::Cookie {
        user: index.to_string(),
        hash: Vec::new(),
        with_consoles: false,
    };
    for index in 0..WAITING_MAX {
        write(&store, &[cookie(index)]).unwrap();
    }
    assert!(write(&store, &[cookie(WAITING_MAX)]).is_err());
    assert!(write(&store, &[sign_out()]).is_ok());
}
