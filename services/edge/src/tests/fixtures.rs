//! The placement of the test cluster, and tokens for its users.

use std::sync::Arc;

use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{
    Bot, BotCommand, BotRecord, Creator, DirectoryRange, MetaState, RegionRecord, RoleRecord,
    ShardRecord,
};

use crate::{Grant, SigningKey, issue_with_creator};

pub(super) const EPOCH_MS: u64 = 1_700_000_000_000;
pub(super) const SECRET: [u8; 32] = [5; 32];
const CREATOR: &str = "olga";

pub(super) fn placement() -> Placement {
    Placement::new(Arc::new(MetaState {
        regions: vec![RegionRecord {
            id: 1,
            name: "here".into(),
            shards: 1,
            voters: 1,
            made: true,
            ..RegionRecord::default()
        }],
        shards: vec![ShardRecord {
            id: 1,
            region: 1,
            slot_from: 0,
            slot_to: 65_535,
            voters: vec![1],
            generation: 1,
            ..ShardRecord::default()
        }],
        directory: vec![DirectoryRange {
            from: 0,
            to: 255,
            shard: 1,
        }],
        bots: vec![BotRecord {
            bot: Some(Bot {
                name: "dice".into(),
                commands: vec![BotCommand {
                    name: "roll".into(),
                    hint: String::new(),
                }],
            }),
            ..BotRecord::default()
        }],
        ..MetaState::default()
    }))
}

/// The placement in which the creator of [`token_from_admin_api`] has this role.
pub(super) fn with_creator_as(role: &str) -> Arc<Placement> {
    let mut state = MetaState::clone(placement().state());
    state.roles.push(RoleRecord {
        user: CREATOR.into(),
        role: role.into(),
        ..RoleRecord::default()
    });
    Arc::new(Placement::new(Arc::new(state)))
}

pub(super) fn token_from_admin_api(subject: &str) -> String {
    let creator = Creator {
        user: CREATOR.into(),
        ..Creator::default()
    };
    token_with(subject, None, Some(&creator))
}

pub(super) fn token(subject: &str) -> String {
    token_with(subject, None, None)
}

pub(super) fn token_with_name(subject: &str, name: &str) -> String {
    token_with(subject, Some(name), None)
}

fn token_with(subject: &str, nick: Option<&str>, creator: Option<&Creator>) -> String {
    let grant = Grant {
        subject,
        issuer: "app",
        audience: "folkmoot",
        expires_ms: EPOCH_MS + 3_600_000,
        issued_ms: None,
        not_before_ms: None,
        nick,
    };
    let key = SigningKey::Hs256(SECRET.to_vec());
    issue_with_creator(&key, "k", &grant, None, creator).unwrap()
}
