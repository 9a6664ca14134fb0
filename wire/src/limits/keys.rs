//! Limits of encrypted conversations. Exceeding one gives `too_large`, unless its comment says
//! otherwise.

/// Maximum number of members of an encrypted group. Beyond it: `group_full`, or `invalid` for a
/// higher `member_cap`.
pub const MEMBERS: u32 = super::SMALL_GROUP;
/// Maximum number of one user's devices with keys, and of that user's leaves in one MLS tree.
pub const DEVICES: usize = 10;
/// Maximum number of leaves in one MLS tree.
pub const LEAVES: usize = 400;
/// Maximum size of a rekey's `info` and `tree` together, in bytes. With its body and key copies,
/// the rekey must also fit into a frame.
pub const TREE_MAX: usize = 192 * 1024;
/// Maximum size of one encrypted copy of a group key, in bytes.
pub const COPY_MAX: usize = 160;
/// Maximum number of keys in one page of key copies. Beyond it, the answer names the next page.
pub const COPIES_PAGE: u32 = 50;
/// Maximum number of rows of key copies that one step of a cut deletes. The next step deletes
/// further ones.
pub const CUT_COPIES: usize = 128;
/// Maximum size of a user's device list as a client sends it, in bytes.
pub const DEVICES_MAX: usize = 48 * 1024;
/// Maximum size of a user's own keys, in bytes.
pub const OWN_KEYS_MAX: usize = 32 * 1024;
/// Maximum number of users in one request for devices.
pub const DEVICES_USERS: usize = MEMBERS as usize;
/// Maximum number of files of an encrypted message, including their previews.
pub const FILES: usize = 2 * super::ATTACHMENTS_MAX;
/// Maximum size of the text form of an encrypted reaction, in bytes. Beyond it: `invalid`.
pub const REACTION_MAX: usize = 160;
/// Maximum size of the text form of an encrypted draft, in bytes: the longest draft, padded and in
/// base 64.
pub const DRAFT_MAX: usize = 2 * super::DRAFT_MAX;
/// Maximum size of an encrypted entry in a list of conversations, in bytes. A longer one is left
/// out.
pub const LAST_MESSAGE_MAX: usize = 2 * 1024;
/// Maximum size of the header and body in a push notification, in bytes. Longer ones are left out.
pub const PUSHED_MAX: usize = 2 * 1024;
/// Maximum size of the proof in a report of an encrypted message, in bytes.
pub const PROOF_MAX: usize = super::BODY_MAX;
/// Maximum number of unreadable messages that one request reports. Further ones are not counted.
pub const UNREADABLE_COUNTED: u32 = 1_000;
