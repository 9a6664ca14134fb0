//! Sends files to the members and watchers of their group, and the pictures of users to all.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Extension, Path, Query, State};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use folkmoot_actions::watching::{TokenHolder, Visitor, Watching, watching};
use folkmoot_ports::media::{FileBytes, MediaService};
use folkmoot_ports::{member_at_home, member_of};
use folkmoot_wire::keys::WAITING;
use folkmoot_wire::proto::Attachment;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId, id_text, limits};
use futures_util::stream::{self, StreamExt};
use serde::Deserialize;

use crate::Media;
use crate::answer::{Refusal, refuse};
use crate::cdn::{ADDRESS_MS, OFFER_TYPE};
use crate::content::kind;
use crate::history::visible_from;
use crate::objects::missing;
use crate::user_pictures::PICTURE_BYTES;

/// The Content Security Policy for downloads: a file that a browser opens as a page may do nothing.
const POLICY: &str =
    "default-src 'none'; style-src 'unsafe-inline'; media-src 'self'; img-src 'self'; sandbox";
/// `Cache-Control` for files. A browser's HTTP cache would keep them after a recall and after a
/// sign-out, and show them to its next user. The app keeps previews in a cache that it can delete.
const CACHING: &str = "private, no-store";
/// `Cache-Control` for the pictures of users. Clients stop showing a picture once it is replaced or
/// removed, so they never have to ask again.
const USER_PICTURE_CACHING: &str = "private, max-age=31536000, immutable";
/// The value of `No-Vary-Search`. It lets a browser use a cached picture although the `key` in its
/// URL has changed.
const ANY_KEY: &str = r#"params=("key")"#;

/// The byte range of a file that a request asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Part {
    All,
    /// The offsets of the first and the last byte, both inclusive.
    Some(u64, u64),
    /// The range cannot be satisfied: the file has no such bytes.
    None,
}

/// Reads `Range`. As HTTP allows, ignores what this service does not support: several ranges and
/// other units.
pub(crate) fn part(range: Option<&str>, size: u64) -> Part {
    let Some((from, to)) = range.and_then(|range| range.strip_prefix("bytes=")?.split_once('-'))
    else {
        return Part::All;
    };
    let last = size.saturating_sub(1);
    match (from.trim().parse::<u64>(), to.trim().parse::<u64>()) {
        (Ok(from), _) if from > last || size == 0 => Part::None,
        (Ok(from), Ok(to)) if from <= to => Part::Some(from, to.min(last)),
        (Ok(from), Err(_)) if to.trim().is_empty() => Part::Some(from, last),
        (Err(_), Ok(0)) if from.trim().is_empty() => Part::None,
        (Err(_), Ok(count)) if from.trim().is_empty() && size > 0 => {
            Part::Some(size.saturating_sub(count), last)
        }
        _ => Part::All,
    }
}

/// Builds `Content-Disposition`, with the name for old and for new browsers (RFC 6266). With
/// `is_shown` the browser displays the file, and otherwise it saves it.
fn disposition(is_shown: bool, name: &str) -> String {
    let plain = |c: char| {
        if c.is_ascii_graphic() && !"\"\\%".contains(c) || c == ' ' {
            c
        } else {
            '_'
        }
    };
    let old: String = name.chars().map(plain).collect();
    let encoded = name.bytes().map(|byte| match byte {
        b'0'..=b'9' | b'a'..=b'z' | b'A'..=b'Z' | b'.' | b'-' | b'_' => {
            char::from(byte).to_string()
        }
        _ => format!("%{byte:02X}"),
    });
    let new: String = encoded.collect();
    let how = if is_shown { "inline" } else { "attachment" };
    format!("{how}; filename=\"{old}\"; filename*=UTF-8''{new}")
}

/// The file's content type if browsers may display it; `None` if they may only save it.
fn shown_type(about: &Attachment) -> Option<&str> {
    // A picture without a width is damaged or too large to show.
    let is_picture = about.r#type.starts_with("image/");
    let is_shown = kind::is_shown(&about.r#type) && (!is_picture || about.width > 0);
    is_shown.then_some(about.r#type.as_str())
}

fn headers_of(file: ObjectId, about: &Attachment) -> HeaderMap {
    let shown = shown_type(about);
    let mut headers = HeaderMap::new();
    let mut set = |name, value: &str| {
        if let Ok(value) = HeaderValue::from_str(value) {
            headers.insert(name, value);
        }
    };
    set(header::CONTENT_TYPE, shown.unwrap_or(kind::UNKNOWN));
    set(
        header::CONTENT_DISPOSITION,
        &disposition(shown.is_some(), &about.name),
    );
    set(header::CONTENT_SECURITY_POLICY, POLICY);
    set(header::X_CONTENT_TYPE_OPTIONS, "nosniff");
    set(header::REFERRER_POLICY, "no-referrer");
    set(header::CACHE_CONTROL, CACHING);
    set(header::ACCEPT_RANGES, "bytes");
    set(header::ETAG, &format!("\"{file}\""));
    headers
}

/// The query parameters of a download.
#[derive(Deserialize)]
pub(crate) struct DownloadQuery {
    /// The secret of an invitation link, as text. It lets users see the group's picture before they
    /// join.
    #[serde(default)]
    invite: String,
}

/// The start of a reader's visible history. The reader may download the files from there on.
enum HistoryStart {
    At(u64),
    /// The reader is a watcher, whose history begins when they began to watch.
    AtArrival,
}

impl HistoryStart {
    fn of_watcher(found: &Watching) -> Self {
        match found.group.history_from_join {
            true => Self::AtArrival,
            false => Self::At(1),
        }
    }
}

pub(crate) async fn download(
    State(media): State<Arc<Media>>,
    Extension(holder): Extension<TokenHolder>,
    Path((group, file)): Path<(String, String)>,
    Query(pass): Query<DownloadQuery>,
    method: Method,
    request: HeaderMap,
) -> Result<Response, Refusal> {
    let group: GroupId = group.parse().map_err(|_| missing())?;
    let file: ObjectId = file.parse().map_err(|_| missing())?;
    let is_of_other_user =
        (group.self_user()).is_some_and(|owner| holder != TokenHolder::User(owner));
    let is_user_picture = is_of_other_user && media.is_user_picture(group, file).await;
    let (mut may_use_cdn, mut start) = (true, HistoryStart::At(1));
    match &holder {
        _ if is_user_picture => {}
        TokenHolder::User(user) => match media.check_viewer(group, *user).await {
            Ok(found) => start = found,
            Err(fault) => {
                if !media.is_picture(group, file, *user, &pass.invite).await {
                    return Err(fault.into());
                }
            }
        },
        TokenHolder::Visitor(visitor) => {
            start = media.check_visitor(group, visitor).await?;
            // A CDN URL cannot be revoked, so it must not outlast the visitor's access.
            may_use_cdn = media.cluster_port.wall_ms() + ADDRESS_MS <= visitor.ends_ms;
        }
    }
    let record = media.record_in(group, &file).await?;
    let is_readable = match start {
        HistoryStart::At(from) => {
            let reader = (holder.user(), from);
            media.is_in_history(group, file, &record, reader).await?
        }
        HistoryStart::AtArrival => {
            Box::pin(media.is_after_arrival(group, file, &record, &holder)).await?
        }
    };
    if !is_readable {
        return Err(missing().into());
    }
    let about = record.attachment.clone().unwrap_or_default();
    if method == Method::GET
        && may_use_cdn
        && let Some(from) = start_of_offer(&request, about.size)
    {
        let kind = shown_type(&about).unwrap_or(kind::UNKNOWN);
        if let Some(offer) = media.offer(group, file, kind, about.size, from).await {
            let headers = [
                (header::CONTENT_TYPE, OFFER_TYPE),
                (header::CACHE_CONTROL, "no-store"),
            ];
            return Ok((headers, offer.to_string()).into_response());
        }
    }
    send(&media, file, &about, is_user_picture, method, &request).await
}

/// Returns the offset of the first requested byte, if the client accepts a CDN offer in place of
/// the content.
fn start_of_offer(request: &HeaderMap, size: u64) -> Option<u64> {
    let accepted = request.get(header::ACCEPT)?.to_str().ok()?;
    let range = request.get(header::RANGE);
    let from = match part(range.and_then(|range| range.to_str().ok()), size) {
        Part::All => 0,
        Part::Some(from, _) => from,
        Part::None => return None,
    };
    accepted.contains(OFFER_TYPE).then_some(from)
}

/// Sends a file to the CDN. The signed URL replaces the check of the reader's rights.
pub(crate) async fn download_for_cdn(
    State(media): State<Arc<Media>>,
    uri: Uri,
    method: Method,
    request: HeaderMap,
) -> Result<Response, Refusal> {
    let cdn = media.cdn.as_ref().ok_or_else(missing)?;
    let (group, file, seconds) = cdn.check(uri.path(), media.cluster_port.wall_ms())?;
    let record = media.record_in(group, &file).await?;
    // The URL may be older than the group's jurisdiction.
    media.cdn_for(group).ok_or_else(missing)?;
    let about = record.attachment.clone().unwrap_or_default();
    let mut response = send(&media, file, &about, false, method, &request).await?;
    // CloudFront ignores `must-revalidate` while the nodes fail.
    let caching = format!(
        "public, max-age={seconds}, must-revalidate, stale-if-error=0, no-transform, immutable"
    );
    if let Ok(value) = HeaderValue::from_str(&caching) {
        response.headers_mut().insert(header::CACHE_CONTROL, value);
    }
    Ok(response)
}

/// Answers a request that is already authorized, honouring its conditional headers and `Range`.
async fn send(
    media: &Arc<Media>,
    file: ObjectId,
    about: &Attachment,
    is_user_picture: bool,
    method: Method,
    request: &HeaderMap,
) -> Result<Response, Refusal> {
    let mut headers = headers_of(file, about);
    if is_user_picture {
        let caching = HeaderValue::from_static(USER_PICTURE_CACHING);
        headers.insert(header::CACHE_CONTROL, caching);
        headers.insert("no-vary-search", HeaderValue::from_static(ANY_KEY));
    }
    let text = |name| {
        request
            .get(name)
            .and_then(|value: &HeaderValue| value.to_str().ok())
    };
    let tag = format!("\"{file}\"");
    let matches = |known: &str| known.trim() == "*" || known.contains(&tag);
    if !text(header::IF_MATCH).is_none_or(matches) {
        let fault = Fault::new(Code::Invalid, "`If-Match` names another file");
        return Ok(refuse(StatusCode::PRECONDITION_FAILED, &fault));
    }
    if text(header::IF_NONE_MATCH).is_some_and(matches) {
        return Ok((StatusCode::NOT_MODIFIED, headers).into_response());
    }
    let is_same = text(header::IF_RANGE).is_none_or(|known| known == tag);
    // HTTP defines ranges only for GET.
    let range = text(header::RANGE).filter(|_| is_same && method == Method::GET);
    let size = about.size;
    let mut range_header = |range: String| {
        if let Ok(value) = HeaderValue::from_str(&range) {
            headers.insert(header::CONTENT_RANGE, value);
        }
    };
    let (status, from, end) = match part(range, size) {
        Part::All => (StatusCode::OK, 0, size),
        Part::Some(from, last) => {
            range_header(format!("bytes {from}-{last}/{size}"));
            (StatusCode::PARTIAL_CONTENT, from, last + 1)
        }
        Part::None => {
            range_header(format!("bytes */{size}"));
            return Ok((StatusCode::RANGE_NOT_SATISFIABLE, headers).into_response());
        }
    };
    headers.insert(header::CONTENT_LENGTH, HeaderValue::from(end - from));
    let body = match method == Method::HEAD {
        true => Body::empty(),
        false if is_user_picture && status == StatusCode::OK && size <= PICTURE_BYTES => {
            Body::from(media.user_picture(file).await?)
        }
        false => Body::from_stream(media.read(file, from, end).await?),
    };
    Ok((status, headers, body).into_response())
}

impl Media {
    /// A whole file of this group, with the headers that make it harmless in a browser. The caller
    /// checks who may read it.
    ///
    /// # Errors
    /// `not_found` if the group has no such file. A temporary code when no replica can be reached.
    pub async fn response(&self, group: GroupId, file: ObjectId) -> Result<Response, Fault> {
        let (about, bytes) = self.download(group, file).await?;
        let mut headers = headers_of(file, &about);
        headers.remove(header::ACCEPT_RANGES);
        headers.insert(header::CONTENT_LENGTH, HeaderValue::from(about.size));
        Ok((headers, Body::from_stream(bytes)).into_response())
    }

    /// Checks that the user is a member of the group, or may watch it. Asks the group's home only
    /// if the nearest replica shows the user as neither, or as still waiting to be let in.
    async fn check_viewer(&self, group: GroupId, user: UserId) -> Result<HistoryStart, Fault> {
        let cluster_port = &*self.cluster_port;
        let own = cluster_port.row(group, RowKey::Member(user)).await?;
        if let Ok(member) = member_of(own) {
            if visible_from(&member) != WAITING {
                return Ok(HistoryStart::At(visible_from(&member)));
            }
            // The home may have let them in a moment ago.
            let newest = member_at_home(cluster_port, group, user).await;
            return Ok(HistoryStart::At(visible_from(&newest.unwrap_or(member))));
        }
        if let Ok(found) = watching(cluster_port, group, Some(user)).await {
            return Ok(HistoryStart::of_watcher(&found));
        }
        let member = member_at_home(cluster_port, group, user).await?;
        Ok(HistoryStart::At(visible_from(&member)))
    }

    async fn check_visitor(
        &self,
        group: GroupId,
        visitor: &Visitor,
    ) -> Result<HistoryStart, Fault> {
        let cluster_port = &*self.cluster_port;
        let find = |key: String| async move { cluster_port.group_by_key(&key).await };
        visitor.require(group, find).await?;
        Ok(HistoryStart::of_watcher(
            &watching(cluster_port, group, None).await?,
        ))
    }

    /// Whether the file is the picture of a group that this user may join.
    async fn is_picture(&self, group: GroupId, file: ObjectId, user: UserId, secret: &str) -> bool {
        if group.self_user().is_some() {
            return false;
        }
        // A user whom a member has invited has no secret.
        let secret = id_text::decode::<{ limits::SECRET_LEN }>(secret);
        let secret = secret.as_ref().map_or(&[][..], |secret| &secret[..]);
        let found = folkmoot_actions::entrance(&*self.cluster_port, group, user, secret).await;
        found.is_ok_and(|found| found.group.picture == file.to_bytes())
    }

    /// Streams the bytes `from..end` of a file. Waits for the first part before it returns, so that
    /// a failing store gives the user a proper error.
    pub(crate) async fn read(
        self: &Arc<Self>,
        file: ObjectId,
        from: u64,
        end: u64,
    ) -> Result<FileBytes, Fault> {
        let length = limits::MEDIA_PART as u64;
        let media = Arc::clone(self);
        let parts = (from / length)..end.div_ceil(length);
        let mut read = stream::iter(parts).map(move |number| {
            let media = Arc::clone(&media);
            async move {
                let bytes = media.part(file, number).await?;
                let start = number * length;
                let have = bytes.len() as u64;
                let cut = |at: u64| at.saturating_sub(start).min(have) as usize;
                Ok::<_, Fault>(bytes.slice(cut(from)..cut(end)))
            }
        });
        // Fetch the first part alone, so that the others do not delay it.
        let first = match read.next().await {
            Some(first) => Some(first.await?),
            None => None,
        };
        let rest = read.buffered(limits::MEDIA_PARTS_AHEAD);
        Ok(stream::iter(first.map(Ok)).chain(rest).boxed())
    }
}
