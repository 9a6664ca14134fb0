//! The custom emoji and stickers of a group.

use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{AddSticker, GetStickers, RemoveSticker, SetSticker, Sticker, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, limits, stickers};

use super::answer::Reply;
use super::arguments::{group_id, invalid};
use crate::session::Session;
use crate::session::files::FileUse;

pub(super) async fn get(session: &Session, request: &GetStickers) -> Reply {
    let group = group_id(&request.group)?;
    session.member(group).await?;
    let cluster_port = session.port();
    let row = cluster_port.row_at_home(group, RowKey::Stickers).await?;
    Ok(Body::Stickers(stickers::of_row(row)))
}

pub(super) async fn add(session: &Session, request: AddSticker) -> Reply {
    let group = group_id(&request.group)?;
    let mut sticker = request.sticker.unwrap_or_default();
    sticker.by.clear();
    stickers::check(&sticker)?;
    session.member(group).await?;
    let file = FileUse::Names(vec![stickers::attachment(&sticker)]);
    session.prepare_files(group, &file).await?;
    set(session, group, sticker, false).await
}

pub(super) async fn remove(session: &Session, request: RemoveSticker) -> Reply {
    if request.name.len() > limits::EMOJI_MAX {
        return Err(invalid("name: no sticker has such a long one"));
    }
    let sticker = Sticker {
        name: request.name,
        ..Sticker::default()
    };
    set(session, group_id(&request.group)?, sticker, true).await
}

/// Stores a sticker in the group, or with `removed`, deletes the one with its name.
async fn set(session: &Session, group: GroupId, sticker: Sticker, removed: bool) -> Reply {
    let op = command::Op::SetSticker(SetSticker {
        user: session.user.to_bytes(),
        sticker: Some(sticker),
        removed,
        hold_check: None,
    });
    session.change(group, op).await
}

/// Whether a reaction has the form `:name:` and names a custom emoji of the group.
pub(super) async fn is_emoji(session: &Session, group: GroupId, text: &str) -> Result<bool, Fault> {
    let Some(name) = stickers::name_in(text) else {
        return Ok(false);
    };
    session.member(group).await?;
    let cluster_port = session.port();
    let all = stickers::of_row(cluster_port.row_at_home(group, RowKey::Stickers).await?);
    let mut all = all.stickers.iter();
    Ok(all.any(|sticker| sticker.emoji && sticker.name == name))
}
