//! Sends the outbox's messages for encrypted conversations.
//!
//! A queued message keeps its plain body, and is encrypted for each attempt with the current key.
//! The home recognizes a retry by its id. Only this file builds requests from such a message.

use bytes::Bytes;
use folkmoot_wire::proto::{Cipher, Content, EncryptedBody, Kind, Poll, PollRules, Send};
use folkmoot_wire::text::check_length;
use folkmoot_wire::{Code, Fault, GroupId, app_data, limits};
use prost::Message;

/// An encrypted body. `key` is the number of the conversation's key that encrypted it, and
/// `key_check` is that key's check value.
#[derive(Debug)]
pub(crate) struct Encrypted {
    pub(crate) key: u64,
    pub(crate) key_check: u64,
    pub(crate) body: Bytes,
}

/// Whether this entry must be encrypted before it is sent.
pub(crate) fn needs_key(group: GroupId, send: &Send) -> bool {
    group.is_encrypted() && matches!(send.kind(), Kind::Message | Kind::Action | Kind::Edit)
}

/// Runs the checks that an edge runs on a plain message, and copies what nodes need to know (file
/// ids, poll rules) out of the content.
pub(crate) fn prepare(send: &mut Send) -> Result<(), Fault> {
    let invalid = |detail: &str| Fault::new(Code::Invalid, detail);
    let content =
        Content::decode(send.body.clone()).map_err(|_| invalid("the body must be a Content"))?;
    app_data::check_content(&content)?;
    if content.attachments.len() > limits::ATTACHMENTS_MAX {
        let detail = format!("a message has at most {} files", limits::ATTACHMENTS_MAX);
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if content.attachments.iter().any(|file| {
        file.key.is_empty() || (!file.thumbnail.is_empty() && file.thumbnail_key.is_empty())
    }) {
        return Err(invalid(
            "a file is not encrypted: upload it to this conversation",
        ));
    }
    let files = content
        .attachments
        .iter()
        .flat_map(|file| [&file.object, &file.thumbnail]);
    send.files = files.filter(|id| !id.is_empty()).cloned().collect();
    send.poll = content.poll.as_ref().map(rules_of).transpose()?;
    Ok(())
}

fn rules_of(poll: &Poll) -> Result<PollRules, Fault> {
    check_length("question", &poll.question, limits::POLL_QUESTION_MAX)?;
    for option in &poll.options {
        check_length("option", option, limits::POLL_OPTION_MAX)?;
    }
    let mut texts = poll.options.iter().chain([&poll.question]);
    if !limits::POLL_OPTIONS.contains(&poll.options.len())
        || texts.any(|text| text.trim().is_empty())
    {
        return Err(Fault::new(
            Code::Invalid,
            "a poll needs a question and 2 to 12 options, none of them empty",
        ));
    }
    Ok(PollRules {
        options: poll.options.len() as u32,
        several: poll.several,
        anonymous: poll.anonymous,
        closes_at_ms: poll.closes_at_ms,
    })
}

/// Builds the request for the edge, with the encrypted body in place of the plain one.
pub(crate) fn for_edge(send: &Send, encrypted: Encrypted) -> Send {
    Send {
        body: encrypted.body,
        key: encrypted.key,
        key_check: encrypted.key_check,
        cipher: Cipher::Mls.into(),
        ..send.clone()
    }
}

/// Builds a request that only asks for the result of an earlier attempt. It uses a key that no
/// conversation has.
pub(crate) fn inquiry(send: &Send) -> Send {
    let nothing = Bytes::from_static(&[0; 16]);
    let body = EncryptedBody {
        salt: nothing.clone(),
        r#box: nothing,
    };
    for_edge(
        send,
        Encrypted {
            key: u64::MAX,
            key_check: 0,
            body: body.encode_to_vec().into(),
        },
    )
}

/// Whether the home refused a message because it needs another key.
pub(crate) fn is_about_the_key(fault: &Fault) -> bool {
    matches!(fault.code, Code::RekeyFirst | Code::OldKey)
}
