//! Limits of notes, stickers and scheduled messages.

use folkmoot_crdt::note::Limits;

/// Maximum number of notes of a group. Beyond it: `too_large`.
pub const NOTES: usize = 20;
/// The sizes of a note, in bytes. Beyond `text` and `write`: `too_large`. Beyond `history`, the
/// note begins a new generation.
pub const NOTE: Limits = Limits {
    text: 16 * 1024,
    write: 32 * 1024,
    history: 48 * 1024,
};
/// A write to a note counts as this many messages for the rate limit, because each voter loads the
/// whole note.
pub const NOTE_SENDS: u32 = 25;
/// Base cost of a write in its note's rate limit, in milliseconds.
pub const NOTE_WRITE_MS: u64 = 20;
/// Number of bytes and operations in a note that add one millisecond to the cost of each write.
pub const NOTE_WEIGHT_PER_MS: u64 = 500;
/// How far the summed costs of a note's writes may run ahead of real time, in milliseconds. Beyond
/// it: `busy`.
pub const NOTE_BURST_MS: u64 = 2_000;
/// Number of devices whose last write a note remembers. A forgotten device repeats its edit if it
/// has lost its answer and also missed a generation.
pub const NOTE_DEVICES: usize = 1_024;
/// Number of last writers whom a note shows.
pub const NOTE_WRITERS: usize = 8;
/// Maximum length of a writer's caret, in bytes. Beyond it: `too_large`.
pub const NOTE_CARET_MAX: usize = 160;
/// Length at which the title and the preview of a note are cut, in characters.
pub const NOTE_TITLE: usize = 100;
/// Maximum number of earlier versions of a note. Beyond it, the least valuable one is dropped.
pub const NOTE_VERSIONS: usize = 100;
/// Maximum total size of the earlier versions of a note, in bytes. Beyond it, the least valuable
/// one is dropped.
pub const NOTE_VERSIONS_BYTES: usize = 128 * 1024;

/// Maximum number of emoji and stickers of a group. Beyond it: `too_large`.
pub const STICKERS: usize = 200;
/// Maximum size of an emoji or a sticker, in bytes. Beyond it: `too_large`.
pub const STICKER_MAX: u64 = 1024 * 1024;
/// Maximum width and height of an emoji or a sticker, in pixels. Beyond it: `too_large`.
pub const STICKER_PIXELS: u32 = 1_024;
/// Maximum length of the name of an emoji or a sticker, in characters. Beyond it: `invalid`.
pub const STICKER_NAME_MAX: usize = 32;

/// Maximum number of scheduled messages of a member in a group. Beyond it: `too_large`.
pub const SCHEDULED: usize = 50;
/// Maximum total size of a member's scheduled messages in a group, in bytes, so that a page of such
/// rows fits into a frame between nodes. Beyond it: `too_large`.
pub const SCHEDULED_BYTES: usize = 12 * 1024;
/// How far ahead a message can be scheduled, in milliseconds. Beyond it: `invalid`.
pub const SCHEDULED_AHEAD_MS: u64 = 366 * 24 * 3600 * 1000;
/// Number of ids of a member's sent or cancelled messages that are remembered, so that a repeated
/// request cannot schedule them again.
pub const SCHEDULED_FINISHED: usize = 64;
/// The delays, in milliseconds, after each `conflict` before a text-only edit reads the message
/// again. The replica that it reads may lag behind the home.
pub const TEXT_EDIT_PAUSES_MS: [u64; 4] = [0, 100, 400, 1_500];
