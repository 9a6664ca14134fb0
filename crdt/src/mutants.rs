//! Mutation testing: safeguards that can be removed one at a time, to show that the simulator
//! detects their absence.
//!
//! Only a build with `--cfg folkmoot_mutants` contains this; `make sim-mutants` creates one in a
//! separate folder. In all other builds the macros expand to the plain code, and this module is
//! empty.

/// The condition of a safeguard. Always false in a mutant without this safeguard.
///
/// ```
/// # let (ahead_ms, bound_ms) = (700, 500);
/// assert!(folkmoot_crdt::safeguard!(DriftBound, ahead_ms > bound_ms));
/// ```
#[cfg(not(folkmoot_mutants))]
#[macro_export]
macro_rules! safeguard {
    ($name:ident, $guards:expr) => {
        $guards
    };
}

/// Runs the given block only in a mutant build in which the named safeguard is removed. Expands to
/// nothing in other builds.
#[cfg(not(folkmoot_mutants))]
#[macro_export]
macro_rules! without {
    ($name:ident => $instead:block) => {};
}

#[cfg(folkmoot_mutants)]
#[macro_export]
macro_rules! safeguard {
    ($name:ident, $guards:expr) => {
        !$crate::mutants::is_out($crate::mutants::Mutant::$name) && ($guards)
    };
}

#[cfg(folkmoot_mutants)]
#[macro_export]
macro_rules! without {
    ($name:ident => $instead:block) => {
        if $crate::mutants::is_out($crate::mutants::Mutant::$name) $instead
    };
}

#[cfg(folkmoot_mutants)]
pub use on::{Mutant, is_out, take_out};

#[cfg(folkmoot_mutants)]
mod on {
    use std::sync::atomic::{AtomicU8, Ordering};

    macro_rules! mutants {
        ($($name:ident = $text:literal;)+) => {
            /// A safeguard, named after what it protects.
            #[derive(Debug, Clone, Copy, PartialEq, Eq)]
            #[repr(u8)]
            pub enum Mutant { $(#[doc = $text] $name,)+ }

            impl Mutant {
                /// All safeguards.
                pub const ALL: &[Self] = &[$(Self::$name,)+];

                /// A description of the safeguard.
                #[must_use]
                pub fn text(self) -> &'static str {
                    match self { $(Self::$name => $text,)+ }
                }
            }
        };
    }

    mutants! {
        FsyncBeforeAck = "fsync before ack";
        VoteOnDisk = "vote on disk before it counts";
        SyncBeforePurge = "sync of the state before a purge of the log";
        FrozenRead = "a read sees the writes that wait for a checkpoint";
        EpochCheck = "epoch check of an append";
        Dedup = "dedup at apply";
        StoredIds = "dedup knows the ids from before a restart or a snapshot";
        MoveFence = "fence before a group moves";
        DriftBound = "drift bound at the sequencer";
        ClockBound = "bound of stamps on disk";
        BanAtApply = "ban check at apply";
        CutAtEdge = "end of a removed member's subscription, at the edge";
        SignalNeedsAccess = "a session gets no signals while its access is in doubt";
        AuthorityOverSelf = "authority over self in member rows";
        GapDetection = "gap detection in a follower";
        NamedHeads = "a feed remembers the groups that a follower names";
        ChainCheck = "chain check in a follower";
        TombstoneWatermark = "watermark of tombstones in a copy";
        ResumeCheck = "check of (seq, chain) on resume";
        AuthorityLease = "lease on groups with their home elsewhere";
        LiveOverlap = "overlap of history and live on resume";
        ReactionOnce = "a repeated reaction counts once";
        VoteOnce = "a new vote replaces the earlier one";
        NewGeneration = "a full profile starts a new generation";
        ShareOnce = "a member takes one share of a red packet";
        OlderChanges = "edits and recalls of messages on older pages";
        RecalledReply = "a recalled reply leaves its thread";
        TellsTheOther = "the other user learns what a user wants";
        HidesAdd = "messages that a user deletes on two devices add up";
        RecallErases = "a recall erases the text";
        PeriodKept = "an entry stays for the period of its group";
        TimerKept = "a message stays until its timer ends";
        KeptAtLeast = "nothing goes before the least time of the operator";
        HoldStopsCuts = "a hold stops cuts";
        NewestStays = "a cut leaves the newest entry";
        CutWaitsForHooks = "a cut waits for a consumer that is behind";
        CopiesCut = "a copy deletes the entries below a new floor";
        UnreadFromFloor = "deleted messages are not unread";
        PartReadBack = "entries leave the store only after their object was read back";
        PartChecked = "an object with wrong bytes reaches no reader";
        PartRecalls = "a recall holds in the archive";
        PartUpToDate = "a new part lacks what was recalled during its upload";
        LinkUses = "a link is used as often as it allows";
        PassNeeded = "a closed group needs a valid invitation";
        SessionEnds = "a session ends when its user is disabled or signed out";
        BackupHasFiles = "a complete backup has the files that messages name";
        LostFileKept = "a backup keeps a file that its node has lost";
        EventsKept = "a position of a consumer waits for the events before it";
        SplitApplied = "a split is applied before its slots belong to another shard";
        MemoryAbroad = "a node abroad keeps its copies in memory";
        ThreadMarked = "a mark moves the position in a followed thread";
        OneAnswer = "a refusal for words yields to the earlier answer of its message";
        SweepsDeparted = "a sweep enters the groups that its person has left";
        HoldCopies = "a recall under a hold waits for its copy";
        RekeyInTurn = "a rekey follows the current key";
        RekeyAfterLeave = "no message passes while a former member has a leaf";
        OldKeyRefused = "a message with a key that has ended is refused";
        RekeyEndsKeys = "earlier keys end when a user comes or a leaf goes";
        WaitsForLeaf = "a member without a leaf sees no entries";
        HistoryEndsKeys = "earlier keys end with a history key";
        RestartWithoutLeaves = "a member restarts a tree in which nobody is left";
        OnlyEncrypted = "an encrypted conversation takes no readable message";
        OneDeviceAnswers = "only the first device of a user answers a ring";
        HomeEndsCalls = "the home ends a call that no node forwards";
        BanEndsSeat = "a ban in the nearest copy ends a seat";
        SeatNeedsHome = "a seat ends when the home is silent for long";
    }

    /// 0 if no safeguard is removed; otherwise the number of the safeguard plus 1.
    static OUT: AtomicU8 = AtomicU8::new(0);

    /// Removes a safeguard from this process, and restores the one removed before.
    pub fn take_out(mutant: Option<Mutant>) {
        let number = mutant.map_or(0, |mutant| mutant as u8 + 1);
        OUT.store(number, Ordering::SeqCst);
    }

    /// Whether a safeguard is removed now.
    #[must_use]
    pub fn is_out(mutant: Mutant) -> bool {
        OUT.load(Ordering::Relaxed) == mutant as u8 + 1
    }
}
