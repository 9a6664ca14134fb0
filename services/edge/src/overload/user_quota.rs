//! Limits what one user may use of this node, over all sessions of the user: messages, CPU time,
//! the number of sessions, and daily amounts.

#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::future::poll_fn;
use std::ops::Deref;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use folkmoot_wire::limits::calls;
use folkmoot_wire::limits::live::SIGNALS_PER_SECOND;
use folkmoot_wire::rate_limit::{Keys, RateLimiter};
use folkmoot_wire::{Code, Fault, UserId, limits};
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep, timeout};

use super::newcomer::Newcomer;
use super::token_bucket::TokenBucket;
use super::work_time::WorkTime;
use crate::options::UserLimits;

/// Pause before each frame of a user who has used too much CPU time, over all sessions of the user.
const BETWEEN_FRAMES: Duration = Duration::from_millis(1);
/// For how many seconds a user can save up their share of CPU time. An app makes many requests when
/// it starts.
const WORK_SAVED: f64 = 5.0;
/// For how many seconds a user can save up their allowance for look-ups of other users.
const LOOKUPS_SAVED: f64 = 60.0;
/// The cost of one attempt to meet people: a minute, divided by the attempts allowed in it.
const MEETING_COST: Duration = Duration::from_millis(60_000 / limits::MEETINGS_PER_MINUTE as u64);
/// The cost of one link preview: a minute, divided by the previews allowed in it.
const PREVIEW_COST: Duration = Duration::from_millis(60_000 / limits::previews::PER_MINUTE as u64);
/// The cost of one private notice, and thus the average interval between two of them.
const NOTICE_COST: Duration = Duration::from_secs(1);

/// The quota of one user.
pub(crate) struct UserQuota {
    sessions: AtomicUsize,
    sends: Mutex<TokenBucket>,
    searches: Mutex<TokenBucket>,
    signals: Mutex<TokenBucket>,
    call_starts: Mutex<TokenBucket>,
    call_joins: Mutex<TokenBucket>,
    /// The daily amounts, as in [`DailyLimits`](crate::options::DailyLimits).
    daily_bytes: Mutex<TokenBucket>,
    daily_groups: Mutex<TokenBucket>,
    daily_adds: Mutex<TokenBucket>,
    daily_lookups: Mutex<TokenBucket>,
    daily_previews: Mutex<TokenBucket>,
    work: Mutex<WorkTime>,
    /// Limits look-ups of other users to a number per minute.
    lookups: Mutex<WorkTime>,
    /// Limits previews of links to a number per minute.
    previews: Mutex<WorkTime>,
    /// Limits attempts to meet people to a number per minute.
    meetings: Mutex<WorkTime>,
    /// Limits private notices to members to one per second, on average.
    notices: Mutex<WorkTime>,
    /// The stricter limits for a new user. Set only while the cluster limits new users.
    newcomer: Mutex<Option<Box<Newcomer>>>,
    /// Lets one request at a time wait until the user's overdrawn CPU time (the debt) is paid off.
    next_request: Semaphore,
    /// Lets the sessions of a user in debt read one frame at a time.
    next_frame: Semaphore,
}

impl UserQuota {
    fn new(limits: &UserLimits, now: Instant) -> Self {
        let daily = |amount: u64| Mutex::new(TokenBucket::daily(amount, now));
        let per_second = |rate: (u32, u32)| Mutex::new(TokenBucket::new(rate, now));
        // The bucket holds one attempt less than a minute allows, because the last one may
        // overdraw it.
        let per_minute = |cost: Duration| {
            let saved = 60.0 - cost.as_secs_f64();
            Mutex::new(WorkTime::new(Duration::from_secs(1), saved, now))
        };
        Self {
            sessions: AtomicUsize::new(0),
            daily_bytes: daily(limits.daily.bytes),
            daily_groups: daily(limits.daily.groups.into()),
            daily_adds: daily(limits.daily.adds.into()),
            daily_lookups: daily(limits.daily.lookups.into()),
            daily_previews: daily(limits::previews::DAILY),
            previews: per_minute(PREVIEW_COST),
            sends: per_second(limits.sends),
            searches: per_second(limits::search::USER_SEARCHES),
            signals: per_second((SIGNALS_PER_SECOND, SIGNALS_PER_SECOND)),
            call_starts: Mutex::new(TokenBucket::per_minute(calls::STARTS_PER_MINUTE, now)),
            call_joins: Mutex::new(TokenBucket::per_minute(calls::JOINS_PER_MINUTE, now)),
            work: Mutex::new(WorkTime::new(limits.work, WORK_SAVED, now)),
            lookups: Mutex::new(WorkTime::new(Duration::from_secs(1), LOOKUPS_SAVED, now)),
            meetings: per_minute(MEETING_COST),
            notices: Mutex::new(WorkTime::new(
                NOTICE_COST,
                f64::from(limits::TELLS_SAVED - 1),
                now,
            )),
            newcomer: Mutex::default(),
            next_request: Semaphore::new(1),
            next_frame: Semaphore::new(1),
        }
    }

    fn set_limits(&self, limits: &UserLimits, now: Instant) {
        let new = Self::new(limits, now);
        for (bucket, new) in [
            (&self.sends, new.sends),
            (&self.daily_bytes, new.daily_bytes),
            (&self.daily_groups, new.daily_groups),
            (&self.daily_adds, new.daily_adds),
            (&self.daily_lookups, new.daily_lookups),
        ] {
            bucket.lock().change_to(new.into_inner());
        }
        *self.work.lock() = new.work.into_inner();
    }

    /// Charges a message that costs as much as `cost` small ones, or returns how long to
    /// wait.
    pub(crate) fn may_send(&self, cost: u32, now: Instant) -> Result<(), Duration> {
        self.sends.lock().take(cost, now)
    }

    /// Charges bytes that the cluster stores on disk, or returns how long to wait.
    pub(crate) fn may_store(&self, bytes: usize, now: Instant) -> Result<(), Duration> {
        let bytes = u32::try_from(bytes).unwrap_or(u32::MAX);
        self.daily_bytes.lock().take(bytes, now)
    }

    /// Charges a search for messages, or returns how long to wait. Other nodes do most of its work,
    /// so the CPU time on this one does not limit it.
    pub(crate) fn may_search(&self, now: Instant) -> Result<(), Duration> {
        self.searches.lock().take(1, now)
    }

    /// Charges a signal, or returns how long to wait.
    pub(crate) fn may_signal(&self, now: Instant) -> Result<(), Duration> {
        self.signals.lock().take(1, now)
    }

    /// Charges a new call, or returns how long to wait.
    pub(crate) fn may_start_call(&self, now: Instant) -> Result<(), Duration> {
        self.call_starts.lock().take(1, now)
    }

    /// Charges a connection to a call, or returns how long to wait.
    pub(crate) fn may_join_call(&self, now: Instant) -> Result<(), Duration> {
        self.call_joins.lock().take(1, now)
    }

    /// Runs `work` on the state of the limits for new users, which is created on first use.
    pub(crate) fn newcomer<T>(&self, work: impl FnOnce(&mut Newcomer, Instant) -> T) -> T {
        let (mut held, now) = (self.newcomer.lock(), Instant::now());
        let newcomer = held.get_or_insert_with(|| Box::new(Newcomer::new(now)));
        work(newcomer, now)
    }

    /// Charges a new group, or returns how long to wait.
    pub(crate) fn may_create(&self, now: Instant) -> Result<(), Duration> {
        self.daily_groups.lock().take(1, now)
    }

    /// Takes back the charge for a group that was not created.
    pub(crate) fn refund_group(&self) {
        self.daily_groups.lock().give_back();
    }

    /// Charges a search for a user by their id in the application, or returns how long to wait. It
    /// counts once for each of the `nodes` that count such searches, so that together they allow
    /// the daily amount.
    pub(crate) fn may_find(&self, nodes: u32, now: Instant) -> Result<(), Duration> {
        self.daily_lookups.lock().take(nodes.max(1), now)
    }

    /// Charges a look-up of another user, or returns how long to wait.
    pub(crate) fn may_look_up(&self, now: Instant) -> Result<(), Duration> {
        let time = Duration::from_secs(60) / limits::LOOKUPS_PER_MINUTE;
        self.lookups.lock().take(time, now)
    }

    /// Charges the preview of a link, or returns how long to wait.
    pub(crate) fn may_preview(&self, now: Instant) -> Result<(), Duration> {
        let mut previews = self.previews.lock();
        if let Some(wait) = previews.debt(now) {
            return Err(wait);
        }
        self.daily_previews.lock().take(1, now)?;
        previews.charge(PREVIEW_COST);
        Ok(())
    }

    /// Charges an attempt to meet people, or returns how long to wait.
    pub(crate) fn may_meet(&self, now: Instant) -> Result<(), Duration> {
        self.meetings.lock().take(MEETING_COST, now)
    }

    /// Charges a private notice, or returns how long to wait.
    pub(crate) fn may_send_notice(&self, now: Instant) -> Result<(), Duration> {
        self.notices.lock().take(NOTICE_COST, now)
    }

    /// How long the next request has to wait, if earlier ones took too much CPU time.
    pub(crate) fn debt(&self, now: Instant) -> Option<Duration> {
        self.work.lock().debt(now)
    }

    /// Waits until the user has no debt. Only one request at a time continues: if all waiting
    /// requests ran at once, the next debt would be many times larger.
    ///
    /// # Errors
    /// `too_many_requests` after the time `within`.
    pub(crate) async fn wait_for_debt(&self, within: Duration) -> Result<(), Fault> {
        let paid = async {
            // The semaphore is never closed.
            let _turn = self.next_request.acquire().await;
            while let Some(debt) = self.debt(Instant::now()) {
                // A debt that rounds to zero would repeat this loop for ever.
                sleep(debt.max(Duration::from_millis(1))).await;
            }
        };
        timeout(within, paid).await.map_err(|_| {
            let debt = self.debt(Instant::now()).unwrap_or_default();
            let ms = (debt.as_millis() as u64).max(1);
            Fault::new(Code::TooManyRequests, "work").retry_after(ms)
        })
    }

    /// Delays the next frame of a user in debt, because reading frames costs CPU time too.
    /// The pause is short: a client whose `Ping` gets no answer disconnects.
    pub(crate) async fn delay_frame(&self) {
        let _turn = self.next_frame.acquire().await;
        sleep(BETWEEN_FRAMES).await;
    }

    /// Runs `work` and charges its CPU time to the user.
    pub(crate) fn charge<F: Future + Unpin>(&self, mut work: F) -> impl Future<Output = F::Output> {
        poll_fn(move |cx| {
            let began = Instant::now();
            let polled = Pin::new(&mut work).poll(cx);
            self.work.lock().charge(began.elapsed());
            polled
        })
    }

    /// Whether all buckets are full, so that this quota equals a new one.
    fn is_full(&self, now: Instant) -> bool {
        let buckets = [
            &self.sends,
            &self.signals,
            &self.call_starts,
            &self.call_joins,
            &self.daily_bytes,
            &self.daily_groups,
            &self.daily_adds,
            &self.daily_lookups,
            &self.daily_previews,
        ];
        buckets.iter().all(|bucket| bucket.lock().is_full(now))
            && self.newcomer.lock().iter().all(|it| it.is_full(now))
            && self.work.lock().is_full(now)
            && self.lookups.lock().is_full(now)
            && self.previews.lock().is_full(now)
            && self.searches.lock().is_full(now)
            && self.meetings.lock().is_full(now)
            && self.notices.lock().is_full(now)
    }
}

/// The quota of a user, as one session uses it. The session counts until this value is
/// dropped.
pub(crate) struct SessionQuota(Arc<UserQuota>);

impl SessionQuota {
    fn new(user: &Arc<UserQuota>) -> Self {
        user.sessions.fetch_add(1, Ordering::AcqRel);
        Self(Arc::clone(user))
    }
}

impl Deref for SessionQuota {
    type Target = UserQuota;

    fn deref(&self) -> &UserQuota {
        &self.0
    }
}

impl Drop for SessionQuota {
    fn drop(&mut self) {
        self.0.sessions.fetch_sub(1, Ordering::AcqRel);
    }
}

/// The quotas of all users with a session here, and of users who left or looked somebody up a short
/// time ago.
pub(crate) struct UserQuotas {
    limits: Mutex<UserLimits>,
    users: Mutex<HashMap<UserId, Arc<UserQuota>>>,
    /// Limits the number of times a day that strangers add each user to groups. These users need no
    /// session here.
    added: Mutex<RateLimiter<UserId, Instant>>,
}

fn added_limiter(limits: &UserLimits) -> RateLimiter<UserId, Instant> {
    let keys = Keys::ForgetBeyond(limits::ADDED_USERS);
    RateLimiter::new(limits.daily.added.into(), Duration::from_hours(24), keys)
}

impl UserQuotas {
    pub(crate) fn new(limits: UserLimits) -> Self {
        Self {
            limits: Mutex::new(limits),
            users: Mutex::default(),
            added: Mutex::new(added_limiter(&limits)),
        }
    }

    pub(crate) fn limits(&self) -> UserLimits {
        *self.limits.lock()
    }

    /// Changes the limits, also for users who are connected. Open sessions stay.
    pub(crate) fn set_limits(&self, limits: UserLimits, now: Instant) {
        let users = self.users.lock();
        let old = std::mem::replace(&mut *self.limits.lock(), limits);
        if old == limits {
            return;
        }
        if old.daily.added != limits.daily.added {
            *self.added.lock() = added_limiter(&limits);
        }
        for quota in users.values() {
            quota.set_limits(&limits, now);
        }
    }

    /// Charges both users when one adds another, who is no friend, to a group. Returns false, and
    /// charges nobody, if one of them has reached the daily limit.
    pub(crate) fn may_add(&self, adder: &UserQuota, user: UserId, now: Instant) -> bool {
        if adder.daily_adds.lock().take(1, now).is_err() {
            return false;
        }
        let allowed = self.added.lock().take(user, 1, now).is_ok();
        if !allowed {
            adder.daily_adds.lock().give_back();
        }
        allowed
    }

    /// Takes back the charges of [`UserQuotas::may_add`], because the user was not added.
    pub(crate) fn refund_add(&self, adder: &UserQuota, user: UserId) {
        adder.daily_adds.lock().give_back();
        self.added.lock().give_back(&user, 1);
    }

    /// Counts another session of `user`, or returns `None` if the user has too many. A user
    /// who reconnects continues with the old quota.
    pub(crate) fn open_session(&self, user: UserId, now: Instant) -> Option<SessionQuota> {
        let mut users = self.users.lock();
        let quota = self.quota_in(&mut users, user, now);
        // The lock on the map keeps other tasks from adding sessions.
        let sessions = quota.sessions.load(Ordering::Acquire);
        (sessions < self.limits().sessions.max(1)).then(|| SessionQuota::new(&quota))
    }

    /// The quota of a visitor, which ends with the session: all visitors of a page may have one
    /// token, and one address.
    pub(crate) fn open_visitor_session(&self, now: Instant) -> SessionQuota {
        SessionQuota::new(&Arc::new(UserQuota::new(&self.limits(), now)))
    }

    /// Charges a search by id in the application to `user`, whose home is this node, or returns how
    /// long to wait.
    pub(crate) fn may_find(&self, user: UserId, now: Instant) -> Result<(), Duration> {
        let quota = self.quota_in(&mut self.users.lock(), user, now);
        quota.may_find(1, now)
    }

    fn quota_in(
        &self,
        users: &mut HashMap<UserId, Arc<UserQuota>>,
        user: UserId,
        now: Instant,
    ) -> Arc<UserQuota> {
        if let Some(quota) = users.get(&user) {
            return Arc::clone(quota);
        }
        if users.len() == users.capacity() {
            users.retain(|_, quota| Arc::strong_count(quota) > 1 || !quota.is_full(now));
            // Make room for more users, or the next one would cause the same scan again.
            let more = users.len().max(16);
            users.reserve(more);
        }
        let quota = Arc::new(UserQuota::new(&self.limits(), now));
        users.insert(user, Arc::clone(&quota));
        quota
    }
}
