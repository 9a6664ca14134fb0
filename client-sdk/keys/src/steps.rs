//! The input that an SDK gives a conversation, and the steps that it gets back.

use crate::codec::{Id, records};
use crate::copies::KeyCopy;
use crate::credential::Leaf;

records! {
    /// A conversation as its home describes it, and what the user wants.
    #[derive(Debug, Default)]
    pub struct View {
        /// Of the current key; 0: there is none yet.
        pub number: u64,
        pub check: u64,
        pub leaves: Vec<Leaf>,
        pub leaving: Vec<Id>,
        /// This user's copy of the current key.
        pub copy: Vec<u8>,
        /// All members as the app shows them: everybody else loses their leaves. In a direct chat,
        /// the two users from whom its id derives.
        pub members: Vec<Id>,
        pub direct: bool,
        /// Empty until [`Step::NeedTree`], like `tree`.
        pub info: Vec<u8>,
        pub tree: Vec<u8>,
        /// All answers to [`Step::NeedDevices`] since `number` was read: earlier ones may have a
        /// device that was ended before that rekey.
        pub lists: Vec<Listed>,
        /// The members whom this user wants to let in.
        pub let_in: Vec<Id>,
        /// The answer to [`Step::NeedRekeys`] if the entries cannot be had.
        pub skip_log: bool,
        /// Begin a new tree. Clear it once the home has accepted that.
        pub restart: bool,
        /// The node's time. It only ages key packages.
        pub now_ms: u64,
    }

    /// A user's list of devices. Empty: the node has answered that there is none.
    #[derive(Debug)]
    pub struct Listed {
        pub user: Id,
        pub signed: Vec<u8>,
    }

    /// A rekey from the log.
    #[derive(Debug)]
    pub struct Commit {
        pub number: u64,
        pub commit: Vec<u8>,
        pub welcome: Vec<u8>,
        pub restart: bool,
    }

    /// A rekey for the home.
    #[derive(Debug)]
    pub struct Rekey {
        pub number: u64,
        pub check: u64,
        pub commit: Vec<u8>,
        pub welcome: Vec<u8>,
        /// A replaced leaf is also in `removed`.
        pub added: Vec<Leaf>,
        pub removed: Vec<Leaf>,
        pub new_history_key: bool,
        pub restart: bool,
        pub info: Vec<u8>,
        pub tree: Vec<u8>,
        pub copies: Vec<KeyCopy>,
    }

    /// After `Send` and the steps that need something, the SDK asks again.
    #[derive(Debug)]
    #[repr(u8)]
    pub enum Step {
        /// Messages can be sealed.
        Ready = 0,
        /// Follow the rekeys after this number.
        NeedRekeys(u64) = 1,
        NeedTree = 2,
        /// Fetch their lists. For the own user, also refresh the device.
        NeedDevices(Vec<Id>) = 3,
        /// Store, send, and read the view again whatever the answer is.
        Send(Rekey) = 4,
        /// A member must let this user in.
        Waiting = 5,
        /// These compared contacts have other keys, which the user must confirm.
        Confirm(Vec<Id>) = 6,
        /// The tree is unusable, and needs a restart.
        Stuck = 7,
        /// The other side of a direct chat has no keys, so nobody could read.
        Alone = 8,
    }

    #[derive(Debug)]
    pub struct Next {
        pub step: Step,
        pub changes: Vec<Change>,
        /// The users who still wait because they have no device with keys.
        pub without_keys: Vec<Id>,
        /// The users who still wait because the tree is full.
        pub no_room: Vec<Id>,
    }

    /// What has happened in the tree, whatever the home says.
    #[derive(Debug, Copy)]
    pub struct Change {
        pub kind: ChangeKind,
        pub user: Id,
    }

    #[derive(Debug, Copy)]
    #[repr(u8)]
    pub enum ChangeKind {
        Joined = 0,
        Left = 1,
        NewDevice = 2,
        NewKeys = 3,
        /// A device in this user's name has entered although nobody let it in. It is removed before
        /// the next message.
        Intruder = 4,
    }
}

impl View {
    /// Whether the leaves that a user has may stay.
    pub(crate) fn stays(&self, user: Id) -> bool {
        self.members.contains(&user) && !self.leaving.contains(&user)
    }
}
