//! The settings of a group.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{ChangeSettings, GetSettings, Ping, Settings, SettingsChange, row};
use folkmoot_wire::{Code, GroupId, RegionId, Slot, version};

use super::client::{Client, error, hello};
use super::responses::chatting;

async fn settings(client: &mut Client, group: GroupId) -> Body {
    let group = group.to_bytes();
    client
        .call(Request::GetSettings(GetSettings { group }))
        .await
}

pub(super) async fn set(client: &mut Client, group: GroupId, change: SettingsChange) -> Body {
    let change = ChangeSettings {
        group: group.to_bytes(),
        client_msg_id: client.new_id(),
        change: Some(change),
    };
    client.call(Request::ChangeSettings(change)).await
}

#[tokio::test(start_paused = true)]
async fn members_see_the_settings_that_an_admin_changes() {
    let (_world, mut ann, mut bob, group, seq) = chatting().await;
    ann.activate(group, 0, Bytes::new()).await;
    let change = SettingsChange {
        topic: Some("Oolong".into()),
        pin: seq,
        member_cap: Some(900),
        ..SettingsChange::default()
    };
    let refused = set(&mut bob, group, change.clone()).await;
    assert_eq!(error(refused).0, Code::Forbidden);
    let sent = set(&mut ann, group, change).await;
    assert_matches!(sent, Body::Sent(sent) if sent.seq > seq);
    let changed = |push| match push {
        Body::ProfileChanged(profile) => Some(profile),
        _ => None,
    };
    let pushed = ann.push_of(changed).await;
    assert_eq!(
        (&pushed.topic[..], &pushed.pins[..]),
        ("Oolong", &[seq][..])
    );
    let Body::Settings(Settings { value, profile }) = settings(&mut bob, group).await else {
        panic!("a member reads the settings")
    };
    assert_eq!(profile, Some(pushed));
    assert_eq!(value.map(|value| value.member_cap), Some(900));
}

#[tokio::test(start_paused = true)]
async fn outsiders_learn_nothing_about_settings() {
    let (world, _, _, group, _) = chatting().await;
    let mut eve = Client::connect(&world, "eve").await;
    let missing = GroupId::new(RegionId(1), Slot(9), [9; 11]);
    for group in [group, missing] {
        let refused = settings(&mut eve, group).await;
        assert_eq!(error(refused).0, Code::NotFound);
        let refused = set(&mut eve, group, SettingsChange::default()).await;
        assert_eq!(error(refused).0, Code::NotFound);
    }
}

#[tokio::test(start_paused = true)]
async fn a_session_with_faces_gets_the_content_of_the_profile_without_its_document() {
    let (world, mut ann, _, group, _) = chatting().await;
    let mut viewers = Vec::new();
    for has_faces in [false, true] {
        let mut hello = hello("bob");
        hello.features.push(version::CHAT.into());
        if has_faces {
            hello.features.push(version::FACES.into());
        }
        let (mut viewer, _) = Client::hello(&world, hello).await;
        viewer.activate(group, 0, Bytes::new()).await;
        viewers.push((viewer, usize::from(!has_faces)));
    }
    let change = SettingsChange {
        announcement: Some("Tea at five".into()),
        ..SettingsChange::default()
    };
    set(&mut ann, group, change).await;
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    for (mut viewer, wanted) in viewers {
        viewer.call(Request::Ping(Ping {})).await;
        let (mut contents, mut documents) = (0, 0);
        for push in viewer.pushes.drain(..) {
            match push {
                Body::ProfileChanged(_) => contents += 1,
                Body::RowsChanged(changed) => {
                    let values = changed.rows.into_iter().filter_map(|one| one.value);
                    documents += values
                        .filter(|it| matches!(it, row::Value::Profile(_)))
                        .count();
                }
                _ => {}
            }
        }
        assert_eq!((contents, documents), (1, wanted));
    }
}
