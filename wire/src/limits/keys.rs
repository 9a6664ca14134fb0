//! Limits of encrypted conversations. Beyond each: `too_large`, unless it says something else.

/// Members of an encrypted group. Beyond it: `group_full`, and `invalid` for such a `member_cap`.
pub const MEMBERS: u32 = super::SMALL_GROUP;
/// Devices with keys of one user, and their leaves in one tree.
pub const DEVICES: usize = 10;
/// Leaves of one tree.
pub const LEAVES: usize = 400;
/// Bytes of `info` and `tree` together. With the body and the copies, a rekey must also fit into a frame.
pub const TREE_MAX: usize = 192 * 1024;
/// Bytes of one copy of a group key.
pub const COPY_MAX: usize = 160;
/// Keys that one request for copies covers. Beyond it, the answer names the next page.
pub const COPIES_PAGE: u32 = 50;
/// Rows of copies that one step of a cut deletes. The next step takes further ones.
pub const CUT_COPIES: usize = 128;
/// Bytes of the devices of a user, as a client sends them.
pub const DEVICES_MAX: usize = 48 * 1024;
/// Bytes of the own keys of a user.
pub const OWN_KEYS_MAX: usize = 32 * 1024;
/// Users in one request for devices.
pub const DEVICES_USERS: usize = MEMBERS as usize;
/// Files of an encrypted message, with their previews.
pub const FILES: usize = 2 * super::ATTACHMENTS_MAX;
/// Bytes of an encrypted reaction, as text. Beyond it: `invalid`.
pub const REACTION_MAX: usize = 160;
/// Bytes of an encrypted draft, as text: the longest draft, padded and in base 64.
pub const DRAFT_MAX: usize = 2 * super::DRAFT_MAX;
/// Bytes of an encrypted entry in a list of conversations. A longer one is left out.
pub const LAST_MESSAGE_MAX: usize = 2 * 1024;
/// Bytes of header and body in a notification. Longer ones are left out.
pub const PUSHED_MAX: usize = 2 * 1024;
/// Bytes of the proof in a report.
pub const PROOF_MAX: usize = super::BODY_MAX;
/// Unreadable messages that one request reports. Further ones are not counted.
pub const UNREADABLE_COUNTED: u32 = 1_000;
