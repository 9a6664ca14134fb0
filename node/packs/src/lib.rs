//! Groups and people as files: export, and import from other chats.
