//! Asks the edge for filtered pages of the user's conversations, and for unread totals.

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{GetUnread, GroupFilter, Groups, ListGroups, MissingGroups, Unread};
use folkmoot_wire::{Code, Fault};

use crate::app_data::{self, AppData};
use crate::client::Client;
use crate::conversations::Conversation;
use crate::error::Result;

/// Selects the conversations for which every field that is set holds.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ConversationFilter {
    /// Whether the conversation has unread messages.
    pub unread: Option<bool>,
    /// Whether the user has muted the conversation. A temporary mute does not count.
    pub muted: Option<bool>,
    /// Whether the user has hidden the conversation.
    pub hidden: Option<bool>,
    /// Whether the user has pinned the conversation.
    pub pinned: Option<bool>,
    /// The group's data has each of these fields with an equal value. `null` also matches a missing
    /// field. At most 1 KiB.
    pub data: Option<AppData>,
}

impl ConversationFilter {
    fn into_wire(self) -> GroupFilter {
        GroupFilter {
            unread: self.unread,
            muted: self.muted,
            hidden: self.hidden,
            pinned: self.pinned,
            data: app_data::to_text(self.data),
        }
    }
}

/// Selects a page for [`Client::query_conversations`].
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ConversationQuery {
    /// The filter, which must be the same for all pages.
    pub filter: ConversationFilter,
    /// Maximum number of conversations in a page, at most 100. 0 selects the default of 100.
    pub limit: u32,
    /// [`ConversationPage::next`] of the previous page.
    pub page: Option<Bytes>,
}

/// The conversations that the edge could not examine, because their home is unreachable. They may
/// match the filter.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct MissingConversations {
    /// The number of these conversations.
    pub count: u32,
    /// The names of their home regions.
    pub regions: Vec<String>,
}

impl MissingConversations {
    fn new(missing: &MissingGroups) -> Self {
        Self {
            count: missing.count,
            regions: missing.regions.clone(),
        }
    }
}

/// One page of conversations. The one with the newest message comes first, pinned or not.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct ConversationPage {
    /// The conversations. There may be fewer than the limit even if more pages follow.
    pub conversations: Vec<Conversation>,
    /// Selects the next page. `None`: this is the last one.
    pub next: Option<Bytes>,
    /// `None`: nothing is missing.
    pub missing: Option<MissingConversations>,
}

/// The sums over all conversations that match a filter.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnreadTotal {
    /// The number of unread messages. [`badge`](crate::badge) formats it.
    pub unread: u64,
    /// How many of them mention this user by name, up to 100 in each conversation.
    pub mentions: u64,
    /// How many of them mention all members.
    pub mentions_all: u64,
    /// The number of conversations with unread messages.
    pub conversations: u32,
    /// `None`: the sums are complete.
    pub missing: Option<MissingConversations>,
}

impl Client {
    /// Asks the edge for a page of the conversations that match a filter. The page is not kept up
    /// to date: [`Client::conversations`] is.
    ///
    /// # Errors
    /// When the filter or the page is not valid, the edge is too old to filter
    /// ([`Code::UnknownRequest`]), or no edge answered in time.
    pub async fn query_conversations(&self, query: ConversationQuery) -> Result<ConversationPage> {
        let request = Request::ListGroups(ListGroups {
            page: query.page.unwrap_or_default(),
            limit: query.limit,
            last_messages: true,
            threads: true,
            unread_mentions: true,
            newest_first: true,
            filter: Some(query.filter.into_wire()),
            ..ListGroups::default()
        });
        let mut answer: Groups = self.request(request).await?;
        // An older edge ignores the order and the filter.
        if !answer.newest_first {
            return Err(Fault::from(Code::UnknownRequest).into());
        }
        self.decrypt_previews(&mut answer.groups).await;
        self.own().restored().await;
        let now_ms = self.expiry().now_ms();
        let own = self.own().lock();
        let mut conversations = Vec::new();
        for summary in &answer.groups {
            if let Some(mut conversation) = Conversation::new(summary, &own) {
                conversation.drop_expired(now_ms);
                conversations.push(conversation);
            }
        }
        Ok(ConversationPage {
            conversations,
            missing: answer.missing.as_deref().map(MissingConversations::new),
            next: Some(answer.next).filter(|next| !next.is_empty()),
        })
    }

    /// Sums up the unread messages of all conversations that match a filter, in one request.
    ///
    /// # Errors
    /// When the filter is not valid, the edge is too old to sum up ([`Code::UnknownRequest`]), or
    /// no edge answered in time.
    pub async fn unread_total(&self, filter: ConversationFilter) -> Result<UnreadTotal> {
        let request = Request::GetUnread(GetUnread {
            total: true,
            filter: Some(filter.into_wire()),
            ..GetUnread::default()
        });
        let answer: Unread = self.request(request).await?;
        let Some(total) = answer.total else {
            return Err(Fault::from(Code::UnknownRequest).into());
        };
        Ok(UnreadTotal {
            unread: total.unread,
            mentions: total.mentions,
            mentions_all: total.at_all,
            conversations: total.groups,
            missing: total.missing.as_ref().map(MissingConversations::new),
        })
    }
}
