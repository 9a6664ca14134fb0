use bytes::Bytes;
use folkmoot_wire::proto::{ChangeSettings, Cipher, ReactTo, Search, UpdateOwn};
use folkmoot_wire::{RegionId, Slot};

use super::*;

fn with_texts(group: GroupId) -> Vec<Request> {
    let group = || group.to_bytes();
    let send = |kind: Kind| {
        Request::Send(Send {
            group: group(),
            kind: kind.into(),
            body: Bytes::from_static(b"secret"),
            // A claim of the caller counts for nothing.
            cipher: Cipher::Mls.into(),
            ..Send::default()
        })
    };
    let topic = SettingsChange {
        topic: Some("secret".into()),
        ..SettingsChange::default()
    };
    vec![
        send(Kind::Message),
        send(Kind::Edit),
        send(Kind::Notice),
        send(Kind::Recall),
        Request::ReactTo(ReactTo {
            group: group(),
            ..ReactTo::default()
        }),
        Request::Schedule(Schedule {
            group: group(),
            message: None,
        }),
        Request::Search(Search {
            group: group(),
            ..Search::default()
        }),
        Request::UpdateOwn(UpdateOwn {
            group: group(),
            draft: Some("secret".into()),
            ..UpdateOwn::default()
        }),
        Request::ChangeSettings(ChangeSettings {
            group: group(),
            change: Some(topic),
            ..ChangeSettings::default()
        }),
    ]
}

#[test]
fn texts_pass_only_for_normal_conversations() {
    for request in with_texts(GroupId::new(RegionId(1), Slot(1), [1; 11])) {
        assert_eq!(check(&request), Ok(()), "{request:?}");
    }
    for request in with_texts(GroupId::new_encrypted(RegionId(1), Slot(1), [1; 11])) {
        let refusal = check(&request).map_err(|fault| fault.code);
        assert_eq!(refusal, Err(Code::Forbidden), "{request:?}");
    }
}

#[test]
fn no_plain_body_carries_the_key_of_a_file() {
    for (key, thumbnail_key, passes) in [("", "", true), ("key", "", false), ("", "key", false)] {
        let file = Attachment {
            key: key.into(),
            thumbnail_key: thumbnail_key.into(),
            ..Attachment::default()
        };
        let content = Content {
            text: "¢\u{b}".repeat(usize::from(passes)),
            attachments: vec![file],
            ..Content::default()
        };
        assert_eq!(check_files(&content.encode_to_vec()).is_ok(), passes);
    }
}
