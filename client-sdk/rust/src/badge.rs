//! Formats the number of unread messages for a badge.

/// Higher numbers are shown as `99+`.
const BADGE_MAX: u64 = 99;

/// Formats a number of unread messages: nothing, the number, or `99+`.
///
/// ```
/// # use folkmoot_client::badge;
/// assert_eq!(badge(0), "");
/// assert_eq!(badge(99), "99");
/// assert_eq!(badge(100), "99+");
/// ```
#[must_use]
pub fn badge(unread: u64) -> String {
    match unread {
        0 => String::new(),
        1..=BADGE_MAX => unread.to_string(),
        _ => format!("{BADGE_MAX}+"),
    }
}
