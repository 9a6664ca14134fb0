//! Counts how often each kind of fault and each interesting state occurred. A simulator
//! that never reaches a state does not test it.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;

/// States with their names.
macro_rules! states {
    ($($(#[$doc:meta])* $name:ident = $text:literal;)+) => {
        /// A state in which something could go wrong.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum State { $($(#[$doc])* $name,)+ }

        impl State {
            /// All states.
            pub const ALL: &[Self] = &[$(Self::$name,)+];

            /// The name of the state.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$name => $text,)+ }
            }
        }
    };
}

states! {
    /// A fault begins while another one lasts.
    FaultsOverlap = "overlapping faults";
    /// A crash lost unsynced writes.
    LostUnsynced = "a crash lost unsynced writes";
    /// A process ended because its disk failed.
    StoppedByDisk = "a node stopped because its disk failed";
    /// A disk returned an entry or a head that was never written...
    Lied = "a disk changed what was written";
    /// ...and a node found and repaired it.
    LieMended = "a changed value was found and repaired";
    /// Entries expired, and a node deleted them.
    LogCut = "a log was cut";
    /// A leader recalled a message because of its timer.
    TimerEnded = "a timer ended";
    /// A message has no entry because of the operator's word list.
    WordRefused = "a word list refused a message";
    /// A message was recalled under a hold.
    HeldCopy = "a hold kept a recalled text";
    /// No store has anything of the erased authors.
    PersonErased = "people were erased";
    /// The home refused an encrypted message, and its SDK had to act.
    RekeyFirst = "a message waited for a rekey";
    OldKey = "a message was encrypted again";
    /// A device made an external commit.
    EnteredTree = "a device entered a tree by itself";
    KeysRestored = "a device started with an old copy of its keys";
    /// A thief tried a message that the user of the device can read.
    DeviceShutOut = "a message came after the end of a device";
    /// A group had a new home at the end.
    Rehomed = "a group moved";
    /// A client's device lost records that need no sync.
    DeviceForgot = "a device lost unsynced records";
    /// The leader changed while proposals were open.
    LedAnew = "leader changed with proposals in flight";
    /// A message reached its leader on a lane...
    TookLane = "a message took a lane";
    /// ...and its edge proposed it again, because it got no outcome there.
    RepeatedAfterLane = "a message of a lane was proposed again";
    /// An entry of a later term replaced an uncommitted one in a Raft log.
    Replaced = "an uncommitted entry was replaced";
    /// A replica rejected a message from a former leader.
    StaleAppend = "stale append refused";
    /// A replica that was absent received a snapshot instead of the log.
    Snapshot = "snapshot installed";
    /// A repeated command was answered with the position of the first.
    RetryDeduplicated = "retry answered from dedup";
    /// A device used one id with two contents.
    ConflictRefused = "conflicting content under one id refused";
    /// A banned user tried to send a message.
    BannedRefused = "a banned user was refused";
    /// A user was banned while having open messages.
    BannedUnderWay = "ban while sends in flight";
    /// The home refused a message of a muted user.
    MutedRefused = "a muted user was refused";
    /// A user sent too fast in slow mode.
    SlowRefused = "slow mode refused a message";
    /// A node with a wrong clock was refused.
    DriftRefused = "stamps beyond the drift bound refused";
    /// An edge told a client that it may no longer see a group.
    AccessLost = "access lost while looking";
    /// A person was disabled or signed out while a device was connected.
    AccessEnded = "a session ended with its person's access";
    /// A message names a file that never reached the backup.
    BackupLacksFile = "a backup lacked the file of a message";
    /// Several entries were sent in one frame.
    Gathered = "entries gathered into one frame";
    /// A client received news of a group that it does not have open.
    Bumped = "a bump of a passive group";
    /// A client's queue overflowed.
    GapTold = "a gap was reported to a slow client";
    /// A client fetched entries that it had missed.
    GapFetched = "gap closed by fetch";
    /// An unread entry mentions the user.
    Mentioned = "an unread entry mentions the user";
    /// A followed thread has an unread reply.
    UnreadReply = "a followed thread has an unread reply";
    /// A client resumed from its position.
    Resumed = "resume after overlap";
    /// A client's position is not in this history, or not visible to it.
    NotResumed = "resume refused";
    /// A copy lacked too much, and started with the newest entries.
    BegunLate = "a copy began with the newest entries";
    /// A member reacted to a message.
    Reacted = "a member reacted to a message";
    Voted = "a member voted in a poll";
    /// A profile without its history replaced one that was full.
    NewProfile = "a full profile was replaced";
    Shared = "a member took a share of a red packet";
    PacketEnded = "a red packet ended";
    EnteredByLink = "somebody entered a closed group by its link";
    /// Two people became friends.
    Befriended = "two people are friends";
    /// A person deleted a message for themselves.
    Deleted = "a person deleted a message for themselves";
    Told = "a member has a private notice";
    /// A recall erased the text of a message.
    TextErased = "a recalled text was erased";
    /// Another system received an event again.
    EventRepeated = "an event was repeated";
    /// A tombstone was deleted.
    Collected = "a tombstone was deleted";
    /// A message was accepted while its home was unreachable.
    Accepted = "accepted while the home was away";
    /// A join, a leave or a new nick was shown as tentative while the group's home was unreachable.
    CameTentative = "a join or leave shown while the home was away";
    /// A user joined without an entry.
    JoinedQuietly = "a join without an entry";
    /// A node had no contact to a home for a whole lease.
    LeaseEnded = "a lease ended: groups were not served";
    /// An edge answered a client after its region had been cut off for longer than a lease.
    LeaseOver = "a cut region's nodes answer their clients after their lease";
    /// A node reached another one through a third region.
    WentRound = "a cut was bypassed through a third region";
    /// An accepted message was refused in the end.
    AcceptedRefused = "accepted, and then refused";
    /// A log continues with another leader.
    NewEpoch = "a log continues in another epoch";
    /// A shard has new voters.
    VotersChanged = "a shard has new voters";
    /// The leader of a shard is outside of its home region.
    LedAbroad = "a shard was led from outside its home";
    /// The meta shard continues without the founder.
    MetaElsewhere = "the meta shard was led by another node than the founder";
    /// A shard was created by a split.
    Split = "a shard was split";
    /// The cluster refused to drain a node, because data would be lost.
    DrainRefused = "a drain was refused: the node is needed";
    /// The counts of several senders arrived as one sum.
    CountsMerged = "counts were merged";
    /// The region had no contact to others, and took a hub of its own.
    SignalsWithoutHome = "signals arrived in a region that was cut off";
    BanEndedSignals = "a ban ended the signals of a member";
    BanEndedWatching = "a ban ended the signals of a watcher";
    CallStarted = "calls: a call started";
    /// Two devices of a user answered at once, and one was refused.
    OtherDeviceFirst = "calls: another device answered first";
    SeatTaken = "calls: a device got a seat";
    /// A node heard from another one with the same call.
    CallShared = "calls: nodes shared a call";
    /// A device joined again after its seat was lost, or out of reach.
    SeatReplaced = "calls: a device got another seat";
    /// Its device vanished, or never learned of it.
    SeatAbandoned = "calls: a silent seat became free";
    SeatBanned = "calls: a ban ended a seat";
    /// The node was cut off, and never heard of the ban.
    SeatUnconfirmed = "calls: a seat ended minutes after a ban";
    PartAdded = "archive: entries moved into a part";
    /// It lost texts that were recalled, or entries that had expired.
    PartReplaced = "archive: a part got a new object";
    ReplacedUnused = "archive: a replaced object was called unused";
    ArchivedRecalled = "archive: an archived entry was recalled";
    ArchiveRead = "archive: a reader got an archived page";
    BucketFailed = "archive: a call of the bucket failed or hung";
    ObjectDamaged = "archive: the bucket lost or altered an object";
    OlderObject = "archive: the bucket returned an older object";
    StoredAbroad = "residency: a disk abroad had older data";
    SettledAbroad = "residency: a node abroad settled";
    KeptInMemory = "residency: a node abroad had copies in memory";
}

/// The beginning of the names of the states that only histories with calls reach.
pub const OF_CALLS: &str = "calls: ";
/// The beginning of the names of the states that only histories with an archive reach.
pub const OF_ARCHIVE: &str = "archive: ";
/// The beginning of the names of the states that only histories with a jurisdiction reach.
pub const OF_RESIDENCY: &str = "residency: ";

/// Kinds of faults that must occur if there are enough seeds.
pub const FAULTS: &[&str] = &[
    "crash",
    "region lost",
    "disk: a write fails",
    "disk: a sync fails",
    "disk: full",
    "disk: a lie",
    "disk: slow",
    "cut, both ways",
    "cut, one way",
    "region cut off",
    "node isolated from its neighbours",
    "node isolated, one way",
    "packets lost",
    "slow link",
    "clock step within the bound",
    "clock step far ahead",
    "clock step far back",
    "all clocks step",
    "a node joins",
    "a node is drained",
    "a group is moved",
    "a shard is split",
    "a region is removed",
];

/// Counts, by name.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Counts {
    pub faults: BTreeMap<&'static str, u64>,
    pub states: BTreeMap<&'static str, u64>,
}

impl Counts {
    /// All counts at zero.
    #[must_use]
    pub fn none() -> Self {
        Self {
            faults: FAULTS.iter().map(|name| (*name, 0)).collect(),
            states: State::ALL.iter().map(|state| (state.name(), 0)).collect(),
        }
    }

    /// Adds the counts of another history.
    pub fn add(&mut self, other: &Self) {
        for (name, count) in &other.faults {
            *self.faults.entry(name).or_default() += count;
        }
        for (name, count) in &other.states {
            *self.states.entry(name).or_default() += count;
        }
    }

    /// Names with a count of zero.
    #[must_use]
    pub fn never(&self) -> Vec<&'static str> {
        let all = self.faults.iter().chain(&self.states);
        all.filter(|(_, count)| **count == 0)
            .map(|(name, _)| *name)
            .collect()
    }
}

/// The counts of a running history. Clones share the same counts.
#[derive(Clone)]
pub struct Sometimes(Arc<Mutex<Counts>>);

impl Default for Sometimes {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(Counts::none())))
    }
}

impl Sometimes {
    /// Counts a fault of this kind.
    pub fn happened(&self, fault: &'static str) {
        *self.0.lock().faults.entry(fault).or_default() += 1;
    }

    /// Counts a state.
    pub fn saw(&self, state: State) {
        *self.0.lock().states.entry(state.name()).or_default() += 1;
    }

    /// The counts so far.
    #[must_use]
    pub fn counts(&self) -> Counts {
        self.0.lock().clone()
    }
}
