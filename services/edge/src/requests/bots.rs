//! Webhooks that post into a group, and the bots that serve it.

use folkmoot_ports::bots::{bots_of, serving, webhook_hash, webhook_path};
use folkmoot_wire::limits;
use folkmoot_wire::proto::change_bots::Change;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    ChangeBots, CreateWebhook, GetBots, GroupBots, IncomingWebhook, NewWebhook, RevokeWebhook,
    command,
};
use folkmoot_wire::row::RowKey;

use super::answer::Reply;
use super::applicants::is_admin;
use super::arguments::{group_id, invalid};
use super::contacts::text_line;
use crate::session::Session;

pub(super) async fn get(session: &Session, request: &GetBots) -> Reply {
    let group = group_id(&request.group)?;
    let is_admin = is_admin(session, group).await?;
    let cluster_port = session.port();
    let value = bots_of(cluster_port.row_at_home(group, RowKey::Bots).await?);
    let placement = cluster_port.placement();
    let bots = serving(&value, placement.state());
    Ok(Body::GroupBots(GroupBots {
        bots: bots.filter_map(|record| record.bot.clone()).collect(),
        webhooks: if is_admin { value.webhooks } else { Vec::new() },
    }))
}

pub(super) async fn create_webhook(session: &Session, request: CreateWebhook) -> Reply {
    let group = group_id(&request.group)?;
    let name = text_line("name", &request.name)?;
    if name.is_empty() {
        return Err(invalid("name: a webhook needs one"));
    }
    if request.secret.len() != limits::SECRET_LEN {
        let length = limits::SECRET_LEN;
        return Err(invalid(format!("secret: {length} bytes are needed")));
    }
    let new = IncomingWebhook {
        hash: webhook_hash(&request.secret),
        name,
        by: session.user.to_bytes(),
        created_ms: session.port().wall_ms(),
        ..IncomingWebhook::default()
    };
    let change = command::Op::ChangeBots(ChangeBots {
        user: session.user.to_bytes(),
        change: Some(Change::AddWebhook(new)),
    });
    session.change(group, change).await?;
    let path = webhook_path(group, &request.secret);
    Ok(Body::NewWebhook(NewWebhook { path }))
}

pub(super) async fn revoke_webhook(session: &Session, request: RevokeWebhook) -> Reply {
    let group = group_id(&request.group)?;
    let change = command::Op::ChangeBots(ChangeBots {
        user: session.user.to_bytes(),
        change: Some(Change::RevokeWebhook(request.hash)),
    });
    session.change(group, change).await
}
