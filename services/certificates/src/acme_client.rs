//! The connection to an ACME authority, and the account of this node there.

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use axum::body::{Body, to_bytes};
use axum::http::{Request, Response};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use folkmoot_data_folder::Folder;
use folkmoot_outgoing::{ANSWER_MAX, Answer};
use instant_acme::{
    Account, BodyWrapper, BytesResponse, Error, ExternalAccountKey, HttpClient, Key, NewAccount,
};
use parking_lot::Mutex;
use rcgen::KeyPair;
use rustls::pki_types::{PrivateKeyDer, PrivatePkcs8KeyDer};
use zeroize::Zeroizing;

use super::ordered::AcmeCertificate;
use super::plan;
use crate::options::Options;

/// The file in the data folder with the key by which authorities know this node.
const ACCOUNT_KEY: &str = "acme-account.key";
/// Timeout for one request to the authority.
const ANSWER_WAIT: Duration = Duration::from_secs(20);
/// Minimum and maximum interval for asking the authority when to renew.
const ASK_INTERVALS: (Duration, Duration) =
    (Duration::from_secs(3600), Duration::from_secs(24 * 3600));
const NO_ACCOUNT: &str = "urn:ietf:params:acme:error:accountDoesNotExist";

pub(super) struct Authority {
    directory: String,
    ca: Option<String>,
    email: Option<String>,
    /// Ties a new account to a customer of the authority (RFC 8555, 7.3.4).
    binding: Option<ExternalAccountKey>,
    folder: Folder,
    /// The `Retry-After` of the authority's last refusal.
    retry_after: Arc<Mutex<Option<Duration>>>,
}

impl Authority {
    /// Creates the client from the settings. An unusable setting fails here, at the node's start,
    /// while the operator is watching.
    pub(super) fn of(options: &Options, folder: &Folder) -> anyhow::Result<Self> {
        let ca = options.acme_ca.as_deref();
        if ca.is_some() {
            Http::new(ca, Arc::default())?;
        }
        let binding = match options.acme_eab_kid.as_deref() {
            Some(id) => {
                let key = URL_SAFE_NO_PAD.decode(options.acme_eab_key.trim_end_matches('='));
                // Discard the decoder's error, which would reveal a character of the secret.
                let key = key.ok().map(Zeroizing::new);
                let key =
                    key.context("`acme_eab_key` must be in base64url, as the authority gives it")?;
                Some(ExternalAccountKey::new(id.to_owned(), &key))
            }
            None => None,
        };
        Ok(Self {
            directory: options.acme.clone(),
            ca: ca.map(str::to_owned),
            email: options.acme_email.clone(),
            binding,
            folder: folder.clone(),
            retry_after: Arc::default(),
        })
    }

    /// Takes the pause (`Retry-After`) that the authority has demanded since the last call, if any.
    pub(super) fn take_retry_after(&self) -> Option<Duration> {
        self.retry_after.lock().take()
    }

    /// Finds or creates the account of this node, and so accepts the terms of the authority.
    pub(super) async fn account(&self) -> anyhow::Result<Account> {
        let http = Http::new(self.ca.as_deref(), Arc::clone(&self.retry_after))?;
        let builder = || Account::builder_with_http(Box::new(http.clone()));
        let directory = || self.directory.clone();
        let kept = self.folder.read(ACCOUNT_KEY).ok().map(Zeroizing::new);
        if let Some(pair) = kept.and_then(|pem| KeyPair::from_pem(&pem).ok()) {
            let der = PrivatePkcs8KeyDer::from(pair.serialize_der());
            let key = (
                Key::from_pkcs8_der(der.clone_key())?,
                PrivateKeyDer::Pkcs8(der),
            );
            // The library sets a binding and a contact only when it creates an account with a new
            // key. So with either, only look the account up.
            let found = match self.binding.is_some() || self.email.is_some() {
                true => builder().from_key(key, directory()).await,
                false => builder().create_from_key(key, directory()).await,
            };
            match found {
                Ok((account, _)) => return Ok(account),
                Err(Error::Api(problem)) if problem.r#type.as_deref() == Some(NO_ACCOUNT) => {}
                Err(error) => return Err(self.explained(error)),
            }
        }
        let contact = self.email.as_ref().map(|email| format!("mailto:{email}"));
        let contact = Vec::from_iter(contact.as_deref());
        let new = NewAccount {
            contact: &contact,
            terms_of_service_agreed: true,
            only_return_existing: false,
        };
        let created = builder().create(&new, directory(), self.binding.as_ref());
        let (account, credentials) = created.await.map_err(|error| self.explained(error))?;
        let pem = Zeroizing::new(KeyPair::try_from(credentials.private_key())?.serialize_pem());
        self.folder.write(ACCOUNT_KEY, pem.as_bytes())?;
        Ok(account)
    }

    fn explained(&self, error: Error) -> anyhow::Error {
        match error {
            Error::Json(_) => {
                anyhow::anyhow!(
                    "{} does not answer as an ACME directory does",
                    self.directory
                )
            }
            Error::Api(problem)
                if (problem.r#type.as_ref())
                    .is_some_and(|kind| kind.ends_with(":externalAccountRequired")) =>
            {
                anyhow::anyhow!(
                    "the authority demands an external account binding: set `acme_eab_kid` and `acme_eab_key`"
                )
            }
            error => error.into(),
        }
    }

    /// Returns when the authority wants the certificate renewed (ARI, RFC 9773), and how long this
    /// answer is valid. `None` if the authority suggests no time.
    pub(super) async fn suggested_renewal(
        &self,
        acme_certificate: &AcmeCertificate,
    ) -> Option<(Duration, Duration)> {
        let id = acme_certificate.id()?;
        let asked = async { anyhow::Ok(self.account().await?.renewal_info(&id).await?) };
        match asked.await {
            Ok((info, wait)) => {
                let window = [info.suggested_window.start, info.suggested_window.end];
                let [start, end] = window.map(|time| time.unix_timestamp().try_into().unwrap_or(0));
                let window = Duration::from_secs(start)..Duration::from_secs(end);
                let time = plan::time_in(window, acme_certificate.certificate.fingerprint().0[0])?;
                Some((time, wait.clamp(ASK_INTERVALS.0, ASK_INTERVALS.1)))
            }
            Err(error) => {
                let why = format!("{error:#}");
                tracing::debug!(why, "the authority suggests no time for the renewal");
                None
            }
        }
    }
}

/// The connection to an authority, with limits for the time and the size of its answers.
#[derive(Clone)]
struct Http {
    client: reqwest::Client,
    retry_after: Arc<Mutex<Option<Duration>>>,
}

impl Http {
    /// Trusts the certificates in the file `ca`, or else the public authorities.
    fn new(ca: Option<&str>, retry_after: Arc<Mutex<Option<Duration>>>) -> anyhow::Result<Self> {
        let mut builder = reqwest::Client::builder()
            .https_only(true)
            .timeout(ANSWER_WAIT)
            .redirect(reqwest::redirect::Policy::none());
        if let Some(path) = ca {
            let pem = std::fs::read(path).with_context(|| format!("acme_ca: {path}"))?;
            let roots = reqwest::Certificate::from_pem_bundle(&pem).unwrap_or_default();
            if roots.is_empty() {
                bail!("acme_ca: {path} contains no certificate in PEM");
            }
            builder = builder.tls_certs_only(roots);
        }
        let client = builder.build()?;
        Ok(Self {
            client,
            retry_after,
        })
    }

    async fn send(self, request: Request<BodyWrapper<Bytes>>) -> anyhow::Result<BytesResponse> {
        let (head, body) = request.into_parts();
        let body = to_bytes(Body::new(body), ANSWER_MAX).await?;
        let request = self.client.request(head.method, head.uri.to_string());
        let answer = Answer::from(request.headers(head.headers).body(body).send().await?);
        if matches!(answer.status().as_u16(), 429 | 503) {
            *self.retry_after.lock() = answer.retry_after();
        }
        let (mut parts, ()) = Response::new(()).into_parts();
        parts.status = answer.status();
        parts.headers = answer.headers().clone();
        let body = Box::new(answer.whole_body(ANSWER_MAX).await?);
        Ok(BytesResponse { parts, body })
    }
}

impl HttpClient for Http {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, Error>> + Send>> {
        let answer = self.clone().send(request);
        let failed = |error: anyhow::Error| Error::Other(format!("{error:#}").into());
        Box::pin(async move { answer.await.map_err(failed) })
    }
}
