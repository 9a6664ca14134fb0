//! The settings of a group: who may do what, and the content of the profile document.

use std::sync::Arc;

use folkmoot_actions::profile::profile_content;
use folkmoot_actions::watching::group_of;
use folkmoot_wire::entry::APPEND_GROUP_DATA;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    ChangeSettings, Content, GroupDataBody, ProfileBody, SetGroupData, Settings,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::clean_name;
use folkmoot_wire::{Code, app_data, limits};

use super::answer::Reply;
use super::arguments::{check_json, group_id};
use super::files::check_form;
use super::send::change_profile;
use crate::session::files::FileUse;
use crate::session::{PendingRequest, Session};

pub(super) async fn get_settings(session: &Session, group: &[u8]) -> Reply {
    let group = group_id(group)?;
    let viewer = session.viewer(group).await?;
    let cluster_port = session.port();
    let row = cluster_port.row(group, RowKey::Group).await?;
    let value = group_of(row).ok_or(Code::NotFound)?;
    let row = cluster_port.row(group, RowKey::Profile).await?;
    let profile = row.and_then(|row| profile_content(&group, &row));
    Ok(Body::Settings(Settings {
        value: Some(viewer.shown(value)),
        // Self groups have no profile.
        profile: Some(profile.unwrap_or_default()),
    }))
}

/// Queues a change of a group's settings. Like a message, it keeps its place in the order of the
/// session's commands.
pub(super) async fn change(session: &Arc<Session>, request: PendingRequest, asked: ChangeSettings) {
    let mut change = asked.change.unwrap_or_default();
    change.name = change.name.as_deref().map(clean_name);
    let picture = change.picture.iter().filter(|one| !one.object.is_empty());
    let files = Content {
        attachments: picture.cloned().collect(),
        ..Content::default()
    };
    if let Err(fault) = check_form(&files) {
        return request.reply_first(Err(fault)).await;
    }
    let files = match files.attachments.is_empty() {
        true => FileUse::None,
        false => FileUse::Names(files.attachments),
    };
    let kind = change.append_kind();
    let body = ProfileBody {
        changes: Vec::new(),
        settings: Some(change),
    };
    let (group, id) = (&asked.group, asked.client_msg_id);
    change_profile(session, request, group, id, kind, &body, files).await;
}

/// Queues a change of the application's data.
pub(super) async fn set_data(session: &Arc<Session>, request: PendingRequest, set: SetGroupData) {
    let size = app_data::check_size("data", &set.data, limits::ROW_DATA_MAX);
    if let Err(fault) = size.and_then(|()| check_json(&set.data)) {
        return request.reply_first(Err(fault)).await;
    }
    let body = GroupDataBody {
        data: Some(set.data),
    };
    let (group, id, files) = (&set.group, set.client_msg_id, FileUse::None);
    change_profile(session, request, group, id, APPEND_GROUP_DATA, &body, files).await;
}
