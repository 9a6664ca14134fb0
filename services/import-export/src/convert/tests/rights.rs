//! What limits a person in the source does so in the pack.

use super::*;

fn with_guest() -> Draft {
    let users = json!([{ "id": "U1", "name": "alex" }, { "id": "U2", "name": "alex", "is_restricted": true }]);
    let channels = json!([
        { "id": "C1", "creator": "U2", "members": ["U2"] },
        { "id": "C2", "creator": "U1", "is_archived": true },
        { "id": "C3", "creator": "U2", "is_archived": true },
        { "id": "C4", "creator": "U1", "is_archived": true, "is_private": true },
    ]);
    draft(
        Origin::Slack,
        &[("users.json", users), ("channels.json", channels)],
    )
}

#[test]
fn guests_meet_open_groups_only_if_they_are_promoted() {
    for (decision, guests, open) in [
        (Guests::Keep, 1, false),
        (Guests::Disable, 0, true),
        (Guests::Promote, 1, true),
    ] {
        let mut draft = with_guest();
        draft.decide(decision);
        assert_eq!(draft.totals().guests, guests);
        assert_eq!(draft.groups[0].0.rules.members_add, open);
        assert_eq!(draft.groups[1].0.open, open);
    }
}

#[test]
fn an_archived_channel_gets_a_creator_who_could_read_it() {
    let groups = with_guest().groups;
    assert_eq!(groups[1].1, [Member::new("U1", Role::Owner)]);
    assert!(groups[2].1.is_empty() && groups[3].1.is_empty());
    assert!(groups[3].0.partial_members);
}

#[test]
fn a_line_of_the_map_must_fit_one_person() {
    let map = tempfile::NamedTempFile::new().unwrap();
    for (lines, is_ok) in [("alex,sub:1", false), ("alex,sub:1\nU2,sub:2", true)] {
        fs::write(map.path(), lines).unwrap();
        assert_eq!(with_guest().map(map.path()).is_ok(), is_ok);
    }
}

#[test]
fn a_channel_of_mattermost_is_open_if_everybody_could_enter_its_team() {
    for (kind, open_invite, team_of_bo, open) in [
        ("O", true, "other", true),
        ("O", false, "t", true),
        ("O", false, "other", false),
        ("I", false, "t", false),
    ] {
        let lines = [
            json!({ "type": "team", "team": { "name": "t", "type": kind, "allow_open_invite": open_invite } }),
            json!({ "type": "channel", "channel": { "team": "t", "name": "c", "type": "O" } }),
            json!({ "type": "user", "user": { "username": "bo", "teams": [{ "name": team_of_bo }] } }),
            json!({ "type": "user", "user": { "username": "gus", "roles": "system_guest" } }),
        ];
        let lines = lines.map(|line| line.to_string()).join("\n");
        let draft = draft(Origin::Mattermost, &[("a.jsonl", lines.into())]);
        assert_eq!((draft.groups[0].0.open, draft.totals().guests), (open, 1));
    }
}

#[test]
fn matrix_knows_the_creator_the_muted_and_those_who_left() {
    let member = |id: &str, name: &str, membership: &str| json!({ "type": "m.room.member", "room_id": "!r", "state_key": id, "content": { "membership": membership, "displayname": name } });
    let events = [
        member("@a", "Ada", "join"),
        member("@b", "Bo", "leave"),
        member("@z", "Zoe", "join"),
        json!({ "type": "m.room.power_levels", "state_key": "", "content": { "users": { "@a": -1 } } }),
    ];
    let export = json!({ "room_creator": "Zoe", "messages": events });
    let (room, members) = &draft(Origin::Matrix, &[("export.json", export)]).groups[0];
    assert_eq!(
        members,
        &[
            Member::new("@a", Role::ReadOnly),
            Member::new("@z", Role::Owner)
        ]
    );
    assert_eq!(room.left, ["@b"]);
    assert!(room.unknown_open && !room.unknown_roles);
}

fn guests_among(path: &str, users: Value) -> Vec<String> {
    let contents = files(&[(path, users), ("channels.json", json!([]))]);
    let pack = convert_bytes(Origin::Slack, &zipped(&contents)).unwrap();
    let guests = pack.people.into_iter().filter(|person| person.guest);
    guests.map(|person| person.id).collect()
}

#[test]
fn people_of_another_team_are_guests() {
    let user = |id: &str, team: &str| json!({ "id": id, "team_id": team });
    let owner = json!({ "id": "U1", "team_id": "T1", "is_primary_owner": true });
    let (bot, partner) = (user("USLACKBOT", "T0"), user("X1", "T9"));
    for (users, guests) in [
        (
            json!([user("U1", "T1"), user("U2", "T1"), partner, bot]),
            vec!["X1"],
        ),
        (json!([owner, partner, user("X2", "T9")]), vec!["X1", "X2"]),
        (json!([user("U1", "T1"), partner]), vec!["U1", "X1"]),
        (json!([user("U1", "T1"), bot]), vec![]),
    ] {
        assert_eq!(guests_among("users.json", users), guests);
    }
    let remote = json!({ "type": "user", "user": { "username": "bo:partner" } });
    assert_eq!(
        draft(Origin::Mattermost, &[("a.jsonl", remote)])
            .totals()
            .guests,
        1
    );
}

#[test]
fn people_of_a_sibling_workspace_are_guests_unless_the_organization_is_exported() {
    let user = |id: &str, organization: &str, teams: &[&str]| json!({ "id": id, "team_id": teams[0], "enterprise_user": { "enterprise_id": organization, "teams": teams } });
    let users = json!([
        user("U1", "E1", &["T1"]),
        user("U2", "E1", &["T1"]),
        user("U3", "E1", &["T2", "T1"]),
        user("U4", "E1", &["T2"]),
        user("X1", "E9", &["T9"]),
        { "id": "X2", "team_id": "T8" },
    ]);
    assert_eq!(
        guests_among("users.json", users.clone()),
        ["U4", "X1", "X2"]
    );
    assert_eq!(guests_among("org_users.json", users), ["X1", "X2"]);
}

#[test]
fn additional_creators_are_admins_only_where_the_version_has_them() {
    for (version, role) in [("12", Role::Admin), ("11", Role::ReadOnly)] {
        let content = json!({ "room_version": version, "additional_creators": ["@b", "@absent"] });
        let events = json!([
            { "type": "m.room.create", "state_key": "", "room_id": "!r", "sender": "@a", "content": content },
            { "type": "m.room.power_levels", "state_key": "", "content": { "events_default": 50 } },
            { "type": "m.room.member", "state_key": "@b", "content": { "membership": "join" } },
        ]);
        let export = json!({ "messages": events });
        let (_, members) = &draft(Origin::Matrix, &[("export.json", export)]).groups[0];
        assert_eq!(
            members,
            &[Member::new("@a", Role::Owner), Member::new("@b", role)]
        );
    }
}

#[test]
fn only_state_events_change_a_room_of_matrix() {
    for (key, is_state) in [
        (json!(""), true),
        (json!("@a"), false),
        (Value::Null, false),
    ] {
        let event = |kind: &str, content: Value| json!({ "type": kind, "room_id": "!r", "sender": "@a", "state_key": key, "content": content });
        let events = [
            event("m.room.create", json!({})),
            event("m.room.join_rules", json!({ "join_rule": "public" })),
            event("m.room.power_levels", json!({ "users": { "@a": 100 } })),
            json!({ "type": "m.room.message", "event_id": "$1", "origin_server_ts": 1, "sender": "@a", "content": { "body": "hi" } }),
        ];
        let export = json!({ "messages": events });
        let (room, members) = &draft(Origin::Matrix, &[("export.json", export)]).groups[0];
        assert_eq!(room.open, is_state, "{key}");
        assert_eq!(room.unknown_roles, !is_state, "{key}");
        assert_eq!(room.history_from_join, !is_state, "{key}");
        assert_eq!(members[0].role == Role::Owner, is_state, "{key}");
    }
}
