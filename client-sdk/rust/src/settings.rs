//! The settings of a group.

use std::fmt::Display;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::app_data::check_size;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    self, Attachment, Callers, ChangeSettings, GetSettings, GroupFeature, GroupKind, GroupRules,
    SetGroupData, SettingsChange,
};
use folkmoot_wire::{Code, Fault, limits};

use crate::app_data::{self, AppData};
use crate::error::Result;
use crate::group::Group;
use crate::open_groups::RowChange;

const MINUTE: Duration = Duration::from_secs(60);
const DAY: Duration = Duration::from_secs(24 * 3600);

/// What members may do. The owner and admins may do all of this at any time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct Rules {
    /// Only admins post. Members answer in threads.
    pub admins_post: bool,
    /// Whether members can add other users too, and not only admins.
    pub members_add: bool,
    /// How long members can edit their own messages. `None`: at any time.
    pub edit_within: Option<Duration>,
    /// How long members can recall their own messages. `None`: at any time.
    pub recall_within: Option<Duration>,
}

impl Rules {
    /// The rules of a new group: all members post, only admins add others, and messages can be
    /// edited and recalled at any time.
    #[must_use]
    pub fn none() -> Self {
        Self::default()
    }

    /// Members add others, edit for 15 minutes and recall for 2 days.
    #[must_use]
    pub fn chat() -> Self {
        Self {
            members_add: true,
            edit_within: Some(15 * MINUTE),
            recall_within: Some(2 * DAY),
            ..Self::default()
        }
    }

    /// Only admins post. Members answer in threads, and edit their answers for 2 days.
    #[must_use]
    pub fn channel() -> Self {
        Self {
            admins_post: true,
            edit_within: Some(2 * DAY),
            ..Self::default()
        }
    }
}

impl From<GroupRules> for Rules {
    fn from(rules: GroupRules) -> Self {
        let time = |ms| (ms > 0).then(|| Duration::from_millis(ms));
        Self {
            admins_post: rules.admins_post,
            members_add: rules.members_add,
            edit_within: time(rules.edit_within_ms),
            recall_within: time(rules.recall_within_ms),
        }
    }
}

impl From<Rules> for GroupRules {
    fn from(rules: Rules) -> Self {
        // At least 1, because 0 would mean "at any time".
        let ms = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX).max(1);
        Self {
            admins_post: rules.admins_post,
            members_add: rules.members_add,
            edit_within_ms: rules.edit_within.map_or(0, ms),
            recall_within_ms: rules.recall_within.map_or(0, ms),
        }
    }
}

/// The current settings of a group.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct GroupSettings {
    /// The name.
    pub name: String,
    /// The topic.
    pub topic: String,
    /// The announcement.
    pub announcement: String,
    /// Seqs of the pinned messages, ascending.
    pub pins: Vec<u64>,
    /// Whether every user can join.
    pub open: bool,
    /// The maximum number of members.
    pub member_cap: u32,
    /// The current number of members.
    pub members: u32,
    /// The number of users who have asked to join:
    /// [`Group::applicants`](crate::Group::applicants).
    pub applicants: u32,
    /// What members may do.
    pub rules: Rules,
    /// The age at which the group deletes messages. The operator's limits take precedence.
    pub keep_for: Option<Duration>,
    /// The group keeps only this many of its newest messages.
    pub keep_messages: Option<u64>,
    /// The picture, for [`Group::download`]. Empty: none.
    pub picture: Bytes,
    /// The key that the application's server has given to the group.
    pub key: Option<String>,
    /// The application's own data: [`Group::set_data`].
    pub data: Option<AppData>,
    /// Whether the group was dissolved. Members can still read it and leave it.
    pub dissolved: bool,
    /// Whether a moderator has frozen the group. Nobody can write or join; members can read, recall
    /// and leave.
    pub frozen: bool,
    /// Whether the group is a direct one, in which both members pin messages.
    pub direct: bool,
    /// Whether replies are unread only for the [followers](Group::follow_thread) of their thread.
    pub threads_apart: bool,
    /// Whether members pin messages, and not only admins.
    pub members_pin: bool,
    /// Whether users can [watch](crate::Client::watch_group) the group while it is open.
    pub watchable: bool,
    /// Whether members may send [values](Group::send_value) even if the group has more than 200
    /// members.
    pub members_send_values: bool,
    /// The members who may start a call.
    pub callers: Callers,
    /// What the application has turned off in this group.
    pub off: Vec<GroupFeature>,
    /// The version of the group's profile when it was read, for [`Settings::since`].
    version: Bytes,
}

/// A change of a group's settings, for [`Group::set`]. Everything that it does not name stays as
/// it is.
///
/// ```no_run
/// # async fn run(group: folkmoot_client::Group) -> folkmoot_client::Result<()> {
/// use folkmoot_client::{Rules, Settings};
///
/// group.set(Settings::new().topic("Oolong").pin(7)).await?;
/// group.set(Settings::new().rules(Rules::channel()).open(true)).await?;
/// println!("{}", group.settings().await?.topic);
/// # Ok(()) }
/// ```
#[derive(Debug, Clone, PartialEq, Default)]
#[must_use]
pub struct Settings {
    change: SettingsChange,
}

/// Methods that build the change. Admins may change the name, topic, announcement and pins, and the
/// owner may change every setting. In a direct group, both members may pin messages.
impl Settings {
    /// Creates an empty change.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the name: 1 to 256 characters.
    pub fn name(mut self, name: impl Into<String>) -> Self {
        self.change.name = Some(name.into());
        self
    }

    /// Sets the topic, with at most 1,024 characters.
    pub fn topic(mut self, topic: impl Into<String>) -> Self {
        self.change.topic = Some(topic.into());
        self
    }

    /// Sets the announcement, with at most 16 KiB.
    pub fn announcement(mut self, announcement: impl Into<String>) -> Self {
        self.change.announcement = Some(announcement.into());
        self
    }

    /// Makes the new announcement an edit of the one in `seen`, the settings that the user had
    /// read. Changes that others have made to the announcement since then are kept.
    pub fn since(mut self, seen: &GroupSettings) -> Self {
        self.change.announcement_version = seen.version.clone();
        self
    }

    /// Sets the picture, which the user has [uploaded](Group::upload) to this group. `None` removes
    /// it.
    pub fn picture(mut self, picture: Option<Attachment>) -> Self {
        self.change.picture = Some(picture.unwrap_or_default());
        self
    }

    /// Pins a message. A group can have 50 pinned messages.
    pub fn pin(mut self, seq: u64) -> Self {
        self.change.pin = seq;
        self
    }

    /// Removes the pin of a message.
    pub fn unpin(mut self, seq: u64) -> Self {
        self.change.unpin = seq;
        self
    }

    /// Deletes messages when they reach this age, including existing ones: 1 second to 100 years.
    /// `None` keeps them. In a direct group, both members can set it.
    pub fn keep_for(mut self, time: Option<Duration>) -> Self {
        let ms = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX).max(1);
        self.change.keep_ms = Some(time.map_or(0, ms));
        self
    }

    /// Keeps only this many of the newest messages. `None` or 0: any number.
    pub fn keep_messages(mut self, messages: Option<u64>) -> Self {
        self.change.keep_messages = Some(messages.unwrap_or(0));
        self
    }

    /// Decides whether every user can join.
    pub fn open(mut self, open: bool) -> Self {
        self.change.open = Some(open);
        self
    }

    /// Sets the maximum number of members. If the group already has more, nobody is removed.
    pub fn member_cap(mut self, members: u32) -> Self {
        self.change.member_cap = Some(members);
        self
    }

    /// From now on, replies are unread only for the followers of their thread. This cannot be undone.
    pub fn threads_apart(mut self) -> Self {
        self.change.threads_apart = true;
        self
    }

    /// Decides whether members pin messages, and not only admins.
    pub fn members_pin(mut self, allowed: bool) -> Self {
        self.change.members_pin = Some(allowed);
        self
    }

    /// Decides whether users and visitors can read the group without joining it, while it is open.
    pub fn watchable(mut self, watchable: bool) -> Self {
        self.change.watchable = Some(watchable);
        self
    }

    /// Decides whether members may send [values](Group::send_value) even if the group has more than
    /// 200 members.
    pub fn members_send_values(mut self, allowed: bool) -> Self {
        self.change.members_send_values = Some(allowed);
        self
    }

    /// Decides who may start a call.
    pub fn callers(mut self, callers: Callers) -> Self {
        self.change.set_callers(callers);
        self
    }

    /// Sets what members may do.
    pub fn rules(mut self, rules: Rules) -> Self {
        self.change.rules = Some(rules.into());
        self
    }
}

impl Group {
    /// The settings of the group.
    ///
    /// # Errors
    /// When the group does not exist for this user, or no edge answered in time.
    pub async fn settings(&self) -> Result<GroupSettings> {
        let group = self.id.to_bytes();
        let request = Request::GetSettings(GetSettings { group });
        let found: proto::Settings = self.client.request(request).await?;
        Ok(self.settings_in(found))
    }

    /// The settings for a screen, cheap enough to call after each change in its
    /// [view](Group::view). They come from pushes, and a request is sent only if the pushes are not
    /// enough. Unlike [`Group::settings`], the result can lack a change that has just been made.
    ///
    /// # Errors
    /// As [`Group::settings`].
    pub async fn shown_settings(&self) -> Result<GroupSettings> {
        let open_groups = &self.client.shared().open_groups;
        let pushed = open_groups.with(self.id, |open| open.settings());
        match pushed.flatten() {
            Some(found) => Ok(self.settings_in(found)),
            None => self.settings().await,
        }
    }

    fn settings_in(&self, found: proto::Settings) -> GroupSettings {
        let value = found.value.unwrap_or_default();
        let mut profile = found.profile.unwrap_or_default();
        if self.id.is_encrypted() {
            // Discard the topic and the announcement: in an encrypted group, only a node can have
            // written them.
            (profile.topic, profile.announcement) = Default::default();
        }
        let direct = value.kind() == GroupKind::Direct;
        GroupSettings {
            off: value.off().collect(),
            callers: value.callers(),
            threads_apart: value.threads_apart,
            members_pin: value.members_pin,
            watchable: value.watchable,
            members_send_values: value.members_send_values,
            name: match profile.name.is_empty() {
                true => value.name,
                false => profile.name,
            },
            topic: profile.topic,
            announcement: profile.announcement,
            pins: profile.pins,
            open: value.open,
            member_cap: value.member_cap,
            members: value.member_count,
            applicants: value.applicants,
            rules: value.rules.unwrap_or_default().into(),
            keep_for: (value.keep_ms > 0).then(|| Duration::from_millis(value.keep_ms)),
            keep_messages: (value.keep_messages > 0).then_some(value.keep_messages),
            direct,
            picture: value.picture,
            key: Some(value.key).filter(|key| !key.is_empty()),
            data: app_data::parse(&value.data),
            dissolved: value.dissolved,
            frozen: value.frozen,
            version: profile.version,
        }
    }

    /// Changes settings of the group. While the home of the group is unreachable, the edge also
    /// accepts a change of name, topic, announcement and pins, and applies it later.
    ///
    /// # Errors
    /// When this user is not allowed to, a value is not valid, or no edge answered in time.
    pub async fn set(&self, settings: Settings) -> Result<()> {
        let text = settings.change.announcement.as_ref();
        let got = text.map_or(0, String::len);
        // The edge would close the session instead of reading a very large request.
        if got > limits::ANNOUNCEMENT_MAX {
            let most = limits::ANNOUNCEMENT_MAX;
            let detail = format!("the announcement has {got} bytes, at most {most} are allowed");
            return Err(Fault::new(Code::TooLarge, detail).into());
        }
        let request = Request::ChangeSettings(ChangeSettings {
            group: self.id.to_bytes(),
            client_msg_id: Bytes::new(), // the engine sets it
            change: Some(settings.change),
        });
        self.request_change(request).await
    }

    /// Replaces the application's own data of the group: a JSON object of at most 1 KiB, as a text
    /// or as a `serde_json::Value`. An empty text removes it.
    ///
    /// # Errors
    /// When this user is no admin, the data is not valid, or no edge answered in time.
    pub async fn set_data(&self, data: impl Display) -> Result<()> {
        let data = data.to_string();
        check_size("data", &data, limits::ROW_DATA_MAX)?;
        let request = Request::SetGroupData(SetGroupData {
            group: self.id.to_bytes(),
            client_msg_id: Bytes::new(), // the engine sets it
            data,
        });
        self.request_change(request).await
    }

    async fn request_change(&self, request: Request) -> Result<()> {
        self.client.request::<proto::Sent>(request).await?;
        self.client.shared().row_changed(RowChange::Other(self.id));
        Ok(())
    }
}
