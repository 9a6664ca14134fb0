//! Reads the bytes of a download: from the CDN that the edge offers, for as long as that works, and
//! otherwise from the edge.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use bytes::Bytes;
use reqwest::header::{ACCEPT, CONTENT_TYPE, RANGE};
use reqwest::{Method, Response, StatusCode};
use serde::Deserialize;

use crate::error::{ClientError, Result};
use crate::file_requests::{FileRequests, broken};

const OFFER_TYPE: &str = "application/vnd.folkmoot.cdn+json";

/// The edge's offer to download a file from a CDN.
#[derive(Deserialize)]
struct Offer {
    url: String,
    r#type: String,
    size: u64,
    /// The size in bytes of each part that has its own hash.
    part: u64,
    /// The hashes of the next parts, in order.
    hashes: VecDeque<String>,
}

enum Origin {
    Edge(Box<Response>),
    Cdn(Offer),
}

pub(super) struct Body {
    files: FileRequests,
    path: String,
    origin: Origin,
    /// The number of bytes received from the CDN so far.
    done: u64,
}

fn content_type(response: &Response) -> &str {
    let kind = response.headers().get(CONTENT_TYPE);
    kind.and_then(|kind| kind.to_str().ok()).unwrap_or_default()
}

/// Requests a file from the edge, starting at the offset `from`.
async fn ask(files: &FileRequests, path: &str, from: u64) -> Result<Origin> {
    let takes_offer = files.cdn.is_usable();
    let mut request = files.request(Method::GET, path).await?;
    if takes_offer {
        request = request.header(ACCEPT, format!("{OFFER_TYPE}, */*"));
    }
    if from > 0 {
        request = request.header(RANGE, format!("bytes={from}-"));
    }
    let response = files.send(request).await?;
    let unexpected = |what: &str| ClientError::Protocol(what.to_owned());
    if content_type(&response) == OFFER_TYPE {
        let offer: Offer = response.json().await.map_err(|error| broken(&error))?;
        if !takes_offer || offer.hashes.is_empty() {
            return Err(unexpected("the edge sent an unusable offer for a file"));
        }
        return Ok(Origin::Cdn(offer));
    }
    if from > 0 && response.status() != StatusCode::PARTIAL_CONTENT {
        return Err(unexpected("a proxy ignored `Range`: read the file again"));
    }
    Ok(Origin::Edge(Box::new(response)))
}

impl Body {
    pub(super) async fn open(files: &FileRequests, path: String) -> Result<Self> {
        let origin = ask(files, &path, 0).await?;
        Ok(Self {
            files: files.clone(),
            path,
            origin,
            done: 0,
        })
    }

    /// The content type, as the edge names it.
    pub(super) fn kind(&self) -> &str {
        match &self.origin {
            Origin::Edge(response) => content_type(response),
            Origin::Cdn(offer) => &offer.r#type,
        }
    }

    /// The next bytes; `None` at the end. Dropping the future loses no bytes.
    pub(super) async fn chunk(&mut self) -> Result<Option<Bytes>> {
        loop {
            let offer = match &mut self.origin {
                Origin::Edge(response) => {
                    return response.chunk().await.map_err(|error| broken(&error));
                }
                Origin::Cdn(offer) => offer,
            };
            if self.done >= offer.size {
                return Ok(None);
            }
            let length = offer.part.min(offer.size - self.done);
            let cdn = &self.files.cdn;
            let part = match offer.hashes.front() {
                Some(hash) => cdn.part(&offer.url, self.done, length, hash).await,
                None => None,
            };
            if part.is_some() {
                offer.hashes.pop_front();
                self.done += length;
                return Ok(part);
            }
            offer.hashes.clear();
            self.origin = ask(&self.files, &self.path, self.done).await?;
        }
    }
}
