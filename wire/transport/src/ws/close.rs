//! Converts Folkmoot's codes to WebSocket close frames and back.

use folkmoot_wire::Code;

use crate::error::TransportError;

/// The WebSocket close code for a connection that has finished without an error.
pub(super) const NORMAL: u16 = 1000;
const GOING_AWAY: u16 = 1001;
const TOO_BIG: u16 = 1009;
/// Folkmoot's codes are sent as `BASE` plus the code, and at most as `LAST`.
const BASE: u16 = 4000;
const LAST: u16 = 4999;
/// Maximum length of the reason in a close frame, in bytes. The payload has at most 125 bytes, and
/// the code takes two of them.
const REASON_MAX: usize = 123;

/// Converts a Folkmoot code and its reason to the code and text of a WebSocket close frame.
pub(super) fn encode(code: u32, reason: &str) -> (u16, String) {
    let close = u16::try_from(code)
        .ok()
        .and_then(|code| BASE.checked_add(code))
        .map_or(LAST, |close| close.min(LAST));
    let mut text = format!("{code} {reason}");
    text.truncate(text.floor_char_boundary(REASON_MAX));
    (close, text)
}

/// Converts a close frame to an error; `None` if the stream has finished normally.
pub(super) fn decode(frame: Option<(u16, &str)>) -> Option<TransportError> {
    let (close, text) = frame?;
    match close {
        NORMAL | GOING_AWAY => None,
        TOO_BIG => Some(TransportError::Closed {
            code: Code::FrameTooLarge as u32,
            reason: text.to_owned(),
        }),
        BASE..=LAST => {
            let (number, rest) = text.split_once(' ').unwrap_or((text, ""));
            let (code, reason) = match number.parse() {
                Ok(code) => (code, rest),
                Err(_) => (u32::from(close - BASE), text),
            };
            Some(TransportError::Closed {
                code,
                reason: reason.to_owned(),
            })
        }
        _ => Some(TransportError::lost(format!(
            "the WebSocket was closed with {close} {text}"
        ))),
    }
}
