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
/// Number of messages for which a write to a note counts, because each voter loads the whole note.
pub const NOTE_SENDS: u32 = 25;
/// Each write uses this time of its note, in milliseconds...
pub const NOTE_WRITE_MS: u64 = 20;
/// ...and one more millisecond for this many bytes and operations of the note.
pub const NOTE_WEIGHT_PER_MS: u64 = 500;
/// How far the writes to a note may be ahead of the time, in milliseconds. Beyond it: `busy`.
pub const NOTE_BURST_MS: u64 = 2_000;
/// Number of devices whose last write a note remembers. An earlier device that has lost its answer,
/// and has missed a generation too, repeats its edit.
pub const NOTE_DEVICES: usize = 1_024;
/// Number of last writers whom a note shows.
pub const NOTE_WRITERS: usize = 8;
/// Maximum length of a writer's caret, in bytes. Beyond it: `too_large`.
pub const NOTE_CARET_MAX: usize = 160;
/// Length at which the title and the preview of a note are cut, in characters.
pub const NOTE_TITLE: usize = 100;
/// Maximum number of earlier versions of a note. Beyond it, the least valuable one is dropped.
pub const NOTE_VERSIONS: usize = 100;
/// The same for the bytes of their texts.
pub const NOTE_VERSIONS_BYTES: usize = 128 * 1024;

/// Maximum number of emoji and stickers of a group. Beyond it: `too_large`.
pub const STICKERS: usize = 200;
/// Maximum size of an emoji or a sticker, in bytes. Beyond it: `too_large`.
pub const STICKER_MAX: u64 = 1024 * 1024;
/// The same for its width and its height, in pixels.
pub const STICKER_PIXELS: u32 = 1_024;
/// Maximum length of its name, in characters. Beyond it: `invalid`.
pub const STICKER_NAME_MAX: usize = 32;

/// Maximum number of scheduled messages of a member in a group. Beyond it: `too_large`.
pub const SCHEDULED: usize = 50;
/// The same for their bytes, so that a page of such rows fits into a frame between nodes.
pub const SCHEDULED_BYTES: usize = 12 * 1024;
/// How far ahead a message can be scheduled, in milliseconds. Beyond it: `invalid`.
pub const SCHEDULED_AHEAD_MS: u64 = 366 * 24 * 3600 * 1000;
/// Number of sent or cancelled messages of a member that a repeated request cannot schedule again.
pub const SCHEDULED_FINISHED: usize = 64;
/// How long an edit of only the text waits before it reads the message again, after each `conflict`.
/// The copy that it reads may be behind the home.
pub const TEXT_EDIT_PAUSES_MS: [u64; 4] = [0, 100, 400, 1_500];
