//! Counts the fields of a record that its converter does not know. A field that a source adds later
//! thus shows in the report, and only a field that is listed as known can be dropped silently.

use serde_json::Value;

use crate::report::Skipped;

/// The known fields of a record: those that the pack gets, and those that people would not miss.
pub(super) struct Fields {
    /// Field names, separated by spaces. `NAME=TEXT` is known only with this value, and `START*`
    /// matches all names with this prefix.
    pub(super) known: &'static str,
    /// The fields that contain a record or a list of records, each with its own known fields.
    pub(super) inner: &'static [(&'static str, Self)],
}

impl Fields {
    pub(super) const fn flat(known: &'static str) -> Self {
        Self { known, inner: &[] }
    }

    /// Counts in `unused` each unknown field that is set. `owner` says what the record is, such as
    /// "a post". The report gets no value that could be a secret.
    pub(super) fn count_others(&self, record: &Value, owner: &str, unused: &mut Skipped) {
        self.count_below("", record, owner, unused);
    }

    fn count_below(&self, path: &str, record: &Value, owner: &str, unused: &mut Skipped) {
        for item in record.as_array().into_iter().flatten() {
            self.count_below(path, item, owner, unused);
        }
        for (name, value) in record.as_object().into_iter().flatten() {
            if is_unset(value) || self.knows(name, value) {
                continue;
            }
            match self.inner.iter().find(|(inner, _)| *inner == name.as_str()) {
                Some((_, fields)) if value.is_object() || value.is_array() => {
                    fields.count_below(&format!("{path}{name}."), value, owner, unused);
                }
                _ => {
                    let is_choice = self.known.contains(&format!(" {name}="));
                    let example = value.as_str().filter(|_| is_choice).unwrap_or_default();
                    unused.add(&format!("field `{path}{name}` of {owner}"), example);
                }
            }
        }
    }

    fn knows(&self, name: &str, value: &Value) -> bool {
        self.known.split_ascii_whitespace().any(|known| {
            match (known.strip_prefix(name), known.strip_suffix('*')) {
                (Some(""), _) => true,
                (_, Some(start)) => name.starts_with(start),
                (Some(rest), None) => rest.strip_prefix('=').is_some_and(|text| *value == *text),
                (None, None) => false,
            }
        })
    }
}

/// Whether a value is empty or a default. The recursion is safe, because the parser has limited the
/// depth.
fn is_unset(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(is_set) => !is_set,
        Value::Number(number) => number.as_u64() == Some(0),
        Value::String(text) => matches!(text.as_str(), "" | "false" | "default"),
        Value::Array(items) => items.iter().all(is_unset),
        Value::Object(fields) => fields.values().all(is_unset),
    }
}

const SLACK_SETTING: Fields = Fields::flat("value creator last_set");

pub(super) const SLACK_PERSON: Fields = Fields {
    known: "id team_id name real_name deleted is_bot is_app_user is_restricted is_ultra_restricted \
        is_stranger is_admin is_owner is_primary_owner is_email_confirmed color updated tz_label \
        tz_offset who_can_share_contact_card=EVERYONE",
    inner: &[(
        "profile",
        Fields::flat(
            "email real_name real_name_normalized display_name_normalized first_name last_name \
            team avatar_hash is_custom_image image_1* image_2* image_3* image_4* image_5* image_7* \
            status_text_canonical status_emoji_display_info status_expiration",
        ),
    )],
};

pub(super) const SLACK_CONVERSATION: Fields = Fields {
    known: "id name name_normalized created updated creator members num_members is_private \
        is_archived is_read_only is_general is_channel is_group is_im is_mpim is_member",
    inner: &[
        ("topic", SLACK_SETTING),
        ("purpose", SLACK_SETTING),
        ("pins", Fields::flat("id type created user owner")),
        (
            "properties",
            Fields {
                known: "",
                inner: &[("posting_restricted_to", Fields::flat("type"))],
            },
        ),
    ],
};

const SLACK_FILE: Fields = Fields::flat(
    "id name title mimetype filetype pretty_type size mode created timestamp user user_team \
    username is_external external_* url_* permalink* thumb_* original_* image_exif_rotation \
    preview* lines lines_more edit_link editable is_public public_url_shared display_as_bot \
    file_access has_rich_preview media_display_type channels groups ims comments_count",
);

pub(super) const SLACK_MESSAGE: Fields = Fields {
    known: "type ts user text blocks attachments edited thread_ts pinned_to pinned_info reactions \
        username bot_id bot_profile app_id user_profile client_msg_id team user_team \
        source_team parent_user_id replies reply_count reply_users reply_users_count latest_reply \
        root is_thread_broadcast upload display_as_bot is_intro mrkdwn subtype=bot_message \
        subtype=me_message subtype=file_share subtype=file_comment subtype=thread_broadcast",
    inner: &[
        ("files", SLACK_FILE),
        ("file", SLACK_FILE),
        (
            "comment",
            Fields::flat("id created timestamp user is_intro comment reactions"),
        ),
    ],
};

const SLACK_INLINE: &str = "type text url unsafe name unicode skin_tone range user_id usergroup_id \
    channel_id team_id value timestamp format fallback";
const SLACK_STYLE: (&str, Fields) = ("style", Fields::flat("bold italic strike code"));

/// A section, list, quote or code block in a rich text. The items of a list are sections.
pub(super) const SLACK_RICH_TEXT: Fields = Fields {
    known: "type style indent offset border",
    inner: &[(
        "elements",
        Fields {
            known: SLACK_INLINE,
            inner: &[
                SLACK_STYLE,
                (
                    "elements",
                    Fields {
                        known: SLACK_INLINE,
                        inner: &[SLACK_STYLE],
                    },
                ),
            ],
        },
    )],
};

pub(super) const MATTERMOST_TEAM: Fields = Fields::flat("name type allow_open_invite");

pub(super) const MATTERMOST_CHANNEL: Fields =
    Fields::flat("team name display_name type header purpose deleted_at");

pub(super) const MATTERMOST_DIRECT: Fields = Fields {
    // `header` counts as known because the report has a separate line for it.
    known: "members header",
    inner: &[("participants", MATTERMOST_MEMBER)],
};

const MATTERMOST_MEMBER: Fields = Fields {
    known: "name username roles scheme_user scheme_admin scheme_guest msg_count* mention_count* \
        urgend_mention_count last_viewed_at",
    inner: &[(
        "notify_props",
        Fields::flat("desktop=default mobile=default mark_unread=all"),
    )],
};

pub(super) const MATTERMOST_USER: Fields = Fields {
    known: "username email first_name last_name display_name roles delete_at",
    inner: &[(
        "teams",
        Fields {
            known: "name roles",
            inner: &[("channels", MATTERMOST_MEMBER)],
        },
    )],
};

/// The known fields of a Mattermost post or reply.
pub(super) const MATTERMOST_POST: Fields = Fields {
    known: "team channel channel_members user message create_at edit_at is_pinned replies type=me \
        type=slack_attachment type=custom_matterpoll",
    inner: &[
        ("reactions", Fields::flat("user emoji_name create_at")),
        ("attachments", Fields::flat("path")),
        (
            "props",
            Fields::flat("attachments from_webhook from_bot override_username poll_id"),
        ),
    ],
};

pub(super) const MATRIX_MESSAGE: Fields =
    Fields::flat("type sender room_id event_id origin_server_ts content unsigned age user_id");

/// The content of a message, in its last version.
pub(super) const MATRIX_CONTENT: Fields = Fields {
    known: "msgtype body format formatted_body filename url file m.relates_to m.new_content \
        org.matrix.msc1767.*",
    inner: &[
        ("m.mentions", Fields::flat("user_ids")),
        (
            "info",
            Fields::flat("mimetype size w h duration thumbnail_* xyz.amorgan.blurhash"),
        ),
    ],
};
