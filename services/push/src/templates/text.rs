//! The texts of notifications that a template can define.

/// A text of notifications.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Text {
    /// The name under which operators set its template.
    pub name: &'static str,
    /// The placeholders that its template may use, in the order in which callers pass their values.
    pub placeholders: &'static [&'static str],
}

impl Text {
    /// Stands in for a missing name or text. Push services see it even if the device has a key, so
    /// it must have no placeholders.
    pub const NEW_MESSAGE: Self = Self::new("new_message", &[]);
    pub const DIRECT_TITLE: Self = Self::new("direct_title", &["sender"]);
    pub const GROUP_TITLE: Self = Self::new("group_title", &["sender", "group"]);
    pub const MESSAGE_BODY: Self = Self::new("message_body", &["sender", "text"]);
    pub const MESSAGES: Self = Self::new("messages", &["count"]);
    pub const CONVERSATIONS: Self = Self::new("conversations", &["count"]);
    pub const SUMMARY_TITLE: Self = Self::new("summary_title", &["messages", "conversations"]);
    pub const SEPARATOR: Self = Self::new("separator", &[]);
    pub const DELETED: Self = Self::new("deleted", &[]);
    pub const VOICE_CALL: Self = Self::new("voice_call", &[]);
    pub const VIDEO_CALL: Self = Self::new("video_call", &[]);
    pub const TEST_TITLE: Self = Self::new("test_title", &[]);
    pub const TEST_BODY: Self = Self::new("test_body", &[]);

    pub const ALL: [Self; 13] = [
        Self::NEW_MESSAGE,
        Self::DIRECT_TITLE,
        Self::GROUP_TITLE,
        Self::MESSAGE_BODY,
        Self::MESSAGES,
        Self::CONVERSATIONS,
        Self::SUMMARY_TITLE,
        Self::SEPARATOR,
        Self::DELETED,
        Self::VOICE_CALL,
        Self::VIDEO_CALL,
        Self::TEST_TITLE,
        Self::TEST_BODY,
    ];

    const fn new(name: &'static str, placeholders: &'static [&'static str]) -> Self {
        Self { name, placeholders }
    }

    /// Whether its template may have plural forms.
    pub fn is_counted(self) -> bool {
        self.placeholders.contains(&"count")
    }
}
