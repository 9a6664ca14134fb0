//! Gives each request to S3 a timeout that depends on its size. One timeout for all requests would
//! either fail large files on a slow line, or wait for minutes for a server that hangs.

use std::time::Duration;

use async_trait::async_trait;
use futures_util::stream::TryStreamExt;
use object_store::ClientOptions;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
    ReqwestConnector,
};
use tokio::time::timeout;

/// How long the server may send nothing before a request times out.
pub(crate) const SILENCE: Duration = Duration::from_secs(30);
/// Replaces `SILENCE` for requests in which the server copies an object or joins its parts.
const SILENT_WORK: Duration = Duration::from_secs(600);
/// The slowest upload rate that the timeout allows for, in bytes a second. Network buffers hide the
/// progress of an upload, so a stall cannot be detected directly.
const SLOWEST_RATE: u64 = 10_000;

/// Makes HTTP clients with these deadlines.
#[derive(Debug)]
pub(crate) struct Connector;

impl HttpConnector for Connector {
    fn connect(&self, options: &ClientOptions) -> object_store::Result<HttpClient> {
        let options = options.clone().with_timeout_disabled();
        let client = ReqwestConnector::default().connect(&options)?;
        Ok(HttpClient::new(WithDeadlines(client)))
    }
}

#[derive(Debug)]
pub(crate) struct WithDeadlines(pub(crate) HttpClient);

#[async_trait]
impl HttpService for WithDeadlines {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let query = request.uri().query().unwrap_or_default();
        let joins_parts = request.method() == "POST" && query.contains("uploadId=");
        let silence = match joins_parts || request.headers().contains_key("x-amz-copy-source") {
            true => SILENT_WORK,
            false => SILENCE,
        };
        let sending = Duration::from_secs(request.body().content_length() as u64 / SLOWEST_RATE);
        let late = |elapsed| HttpError::new(HttpErrorKind::Timeout, elapsed);
        let response = timeout(sending + silence, self.0.execute(request)).await;
        let (head, body) = response.map_err(late)??.into_parts();
        // Buffering the whole body is safe, because no caller asks for more than one part of a
        // file.
        let (mut pieces, mut bytes) = (body.bytes_stream(), Vec::new());
        while let Some(piece) = timeout(silence, pieces.try_next()).await.map_err(late)?? {
            bytes.extend_from_slice(&piece);
        }
        Ok(HttpResponse::from_parts(head, bytes.into()))
    }
}
