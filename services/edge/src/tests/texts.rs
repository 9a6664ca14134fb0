//! Names and messages in any script, and those that would mislead readers.

use std::assert_matches;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    GetContacts, GetGroup, GetMembers, Kind, RenameBody, SetCard, SettingsChange, UpdateContact,
};
use folkmoot_wire::{Code, GroupId, limits};
use prost::Message;

use super::client::{Client, error, text};
use super::contacts::ann_and_bob;
use super::settings::set;

async fn nicks(client: &mut Client, group: GroupId) -> Vec<String> {
    let ask = GetMembers {
        group: group.to_bytes(),
        ..GetMembers::default()
    };
    let Body::Members(page) = client.call(Request::GetMembers(ask)).await else {
        panic!("no members");
    };
    let own = page.members.into_iter().filter_map(|m| m.value?.self_);
    let mut nicks: Vec<String> = own.map(|own| own.nick).collect();
    nicks.sort();
    nicks
}

async fn name(client: &mut Client, group: GroupId) -> String {
    let group = group.to_bytes();
    match client.call(Request::GetGroup(GetGroup { group })).await {
        Body::Group(info) => info.value.unwrap().name,
        other => panic!("no group: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn limits_count_characters() {
    let (_world, mut ann, mut bob) = ann_and_bob().await;
    let tamil = |count| "த".repeat(count);
    let group = ann.create(&tamil(limits::NAME_MAX), |_| {}).await;
    let nick = tamil(limits::NICK_MAX);
    bob.join(group, &nick).await;
    assert_eq!(nicks(&mut ann, group).await, ["owner", &nick]);
    let card = SetCard {
        name: nick.clone(),
        ..SetCard::default()
    };
    assert_matches!(bob.call(Request::SetCard(card)).await, Body::Ok(_));
    for (count, fits) in [
        (limits::GREETING_MAX + 1, false),
        (limits::GREETING_MAX, true),
    ] {
        let ask = UpdateContact {
            user: ann.user(),
            friend: Some(true),
            text: tamil(count),
            ..UpdateContact::default()
        };
        let answer = bob.call(Request::UpdateContact(ask)).await;
        assert_eq!(matches!(answer, Body::Contacts(_)), fits);
    }
}

#[tokio::test(start_paused = true)]
async fn contacts_with_long_texts_come_in_pages_that_fit_into_a_frame() {
    let (world, mut ann, _bob) = ann_and_bob().await;
    let wide = |count| "𠮷".repeat(count);
    for n in 0..250 {
        let mut other = Client::connect(&world, &format!("user {n}")).await;
        let card = SetCard {
            name: wide(limits::NICK_MAX),
            ..SetCard::default()
        };
        other.call(Request::SetCard(card)).await;
        let ask = UpdateContact {
            user: ann.user(),
            friend: Some(true),
            text: wide(limits::GREETING_MAX),
            ..UpdateContact::default()
        };
        other.call(Request::UpdateContact(ask)).await;
    }
    let (mut ask, mut count) = (GetContacts::default(), 0);
    loop {
        let Body::Contacts(page) = ann.call(Request::GetContacts(ask.clone())).await else {
            panic!("no contacts");
        };
        count += page.contacts.len();
        ask.page = page.next;
        if ask.page.is_empty() {
            break;
        }
    }
    assert_eq!(count, 250);
}

#[tokio::test(start_paused = true)]
async fn names_lose_line_breaks_and_direction_overrides() {
    let (_world, mut ann, mut bob) = ann_and_bob().await;
    let group = ann.create("green\ntea\u{7}", |_| {}).await;
    assert_eq!(name(&mut ann, group).await, "green tea");
    let change = SettingsChange {
        name: Some("\u{202e}black".into()),
        ..SettingsChange::default()
    };
    set(&mut ann, group, change).await;
    assert_eq!(name(&mut ann, group).await, "black");
    bob.join(group, "b\u{202e}ob").await;
    let rename = RenameBody {
        from: "owner".into(),
        to: "ann\r\n".into(),
    };
    let rename = ann.entry(group, Kind::Rename, rename.encode_to_vec().into());
    ann.send(rename).await;
    assert_eq!(nicks(&mut ann, group).await, ["ann", "bob"]);
}

#[tokio::test(start_paused = true)]
async fn a_blank_message_is_refused() {
    let (_world, mut ann, _bob) = ann_and_bob().await;
    let group = ann.create("tea", |_| {}).await;
    for kind in [Kind::Message, Kind::Action, Kind::Notice] {
        for blank in ["", " \n\u{3000}"] {
            let send = Request::Send(ann.entry(group, kind, text(blank)));
            assert_eq!(error(ann.call(send).await).0, Code::Invalid);
        }
    }
    // A newer client sends only field 15, which this node does not know.
    let newer = ann.entry(group, Kind::Message, vec![15 << 3, 1].into());
    ann.send(newer).await;
}
