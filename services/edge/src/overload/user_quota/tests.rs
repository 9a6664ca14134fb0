use folkmoot_wire::{RegionId, Slot};

use super::*;

fn user(n: u16) -> UserId {
    UserId::new(RegionId(1), Slot(n), [1; 11])
}

fn quotas() -> UserQuotas {
    UserQuotas::new(UserLimits {
        sends: (10, 16),
        work: Duration::from_millis(100),
        sessions: 2,
        ..UserLimits::default()
    })
}

#[test]
fn sessions_of_a_user_share_one_quota() {
    let (now, quotas) = (Instant::now(), quotas());
    let open = |n| quotas.open_session(user(n), now);
    let (one, other) = (open(1).unwrap(), open(1).unwrap());
    let taken = (0..100).filter(|_| one.may_send(1, now).is_ok()).count();
    assert_eq!(taken, 16);
    assert!(other.may_send(1, now).is_err());
    assert!(open(2).unwrap().may_send(1, now).is_ok());
    assert!(open(1).is_none(), "a third session");
    // Reconnecting does not refill the quota.
    drop((one, other));
    assert!(open(1).unwrap().may_send(1, now).is_err());
}

#[test]
fn full_quotas_of_disconnected_users_are_forgotten() {
    let (start, quotas) = (Instant::now(), quotas());
    let gone = quotas.open_session(user(0), start).unwrap();
    assert!(gone.may_send(1, start).is_ok());
    drop(gone);
    let kept = quotas.open_session(user(1), start).unwrap();
    let later = start + Duration::from_secs(1);
    for n in 2..10_000 {
        quotas.open_session(user(n), later);
    }
    let users = quotas.users.lock();
    assert!(users.len() < 100, "{}", users.len());
    assert!(users.contains_key(&user(1)) && !users.contains_key(&user(0)));
    drop(kept);
}

/// The edge reads several requests before the first one shows what it costs.
#[tokio::test(start_paused = true)]
async fn requests_of_a_user_in_debt_run_one_by_one() {
    let (start, quotas) = (Instant::now(), quotas());
    let quota = Arc::new(quotas.open_session(user(1), start).unwrap());
    // The user had saved half a second. Each request takes what one second brings.
    quota.work.lock().charge(Duration::from_millis(600));
    let request = |_| {
        let quota = Arc::clone(&quota);
        tokio::spawn(async move {
            quota.wait_for_debt(Duration::from_millis(4_500)).await?;
            quota.work.lock().charge(Duration::from_millis(100));
            Ok::<_, Fault>(start.elapsed().as_secs())
        })
    };
    let requests: Vec<_> = (0..8).map(request).collect();
    let (mut done, mut refused) = (Vec::new(), Vec::new());
    for request in requests {
        match request.await.unwrap() {
            Ok(at) => done.push(at),
            Err(fault) => refused.push(fault),
        }
    }
    assert_eq!((done, refused.len()), (vec![1, 2, 3, 4], 4));
    let retries = |fault: &Fault| fault.code == Code::TooManyRequests && fault.retry_after_ms > 0;
    assert!(refused.iter().all(retries), "{refused:?}");
}

#[tokio::test(start_paused = true)]
async fn sessions_of_a_user_in_debt_share_one_frame_rate() {
    let (start, quotas) = (Instant::now(), quotas());
    let quota = Arc::new(quotas.open_session(user(1), start).unwrap());
    let session = |_| {
        let quota = Arc::clone(&quota);
        tokio::spawn(async move { quota.delay_frame().await })
    };
    let sessions: Vec<_> = (0..50).map(session).collect();
    for session in sessions {
        session.await.unwrap();
    }
    assert!(start.elapsed() >= 50 * BETWEEN_FRAMES);
}

#[tokio::test]
async fn cpu_time_of_a_request_becomes_a_debt() {
    let quotas = quotas();
    let quota = quotas.open_session(user(1), Instant::now()).unwrap();
    // Blocks on purpose, like a poll that keeps its core busy.
    quota
        .charge(Box::pin(async {
            std::thread::sleep(Duration::from_millis(600))
        }))
        .await;
    let wait = quota
        .debt(Instant::now())
        .expect("the user had saved half a second only");
    assert!(wait > Duration::from_millis(100), "{wait:?}");
}

#[test]
fn the_home_allows_all_daily_look_ups_of_a_user_without_a_session() {
    let (now, quotas) = (Instant::now(), quotas());
    let found = (0..1_000).filter(|_| quotas.may_find(user(1), now).is_ok());
    assert_eq!(found.count(), limits::LOOKUPS_DAILY as usize);
    assert!((2..100).all(|other| quotas.may_find(user(other), now).is_ok()));
    assert!(quotas.may_find(user(1), now).is_err());
}

#[test]
fn without_the_home_each_node_allows_its_share_of_the_daily_look_ups() {
    let (now, quotas) = (Instant::now(), quotas());
    let quota = quotas.open_session(user(1), now).unwrap();
    let found = (0..1_000).filter(|_| quota.may_find(5, now).is_ok());
    assert_eq!(found.count(), limits::LOOKUPS_DAILY as usize / 5);
}

#[test]
fn new_limits_hold_for_connected_users_and_refill_nothing() {
    let (now, quotas) = (Instant::now(), quotas());
    let quota = quotas.open_session(user(1), now).unwrap();
    let sent = |now| (0..100).filter(|_| quota.may_send(1, now).is_ok()).count();
    assert_eq!(sent(now), 16);
    let limits = UserLimits {
        sends: (5, 20),
        sessions: 1,
        ..quotas.limits()
    };
    quotas.set_limits(limits, now);
    assert_eq!(sent(now), 4);
    assert_eq!(sent(now + Duration::from_secs(2)), 10);
    assert!(quotas.open_session(user(1), now).is_none());
}
