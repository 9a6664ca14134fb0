//! Orders the certificate for `url` from an ACME authority, and renews it. Until the first order
//! succeeds, the node serves its self-signed certificate.

use std::time::Duration;

use anyhow::bail;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::environment::{Random, SystemRandom};
use folkmoot_ops::Folder;
use folkmoot_transport::EdgeCertificate;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};
use x509_parser::parse_x509_certificate;
use zeroize::Zeroizing;

use super::order::{self, CheckFailed, Http};
use super::plan::{self, Decision, Plan};
use crate::config::Config;

/// The file in the data folder with the certificate. It has the key too, so that a crash cannot
/// separate them.
const FILE: &str = "acme-certificate.json";
/// The pause after a failed order. It doubles with each further failure, so that the node stays
/// within the five failed checks that Let's Encrypt allows in an hour.
const FIRST_PAUSE: Duration = Duration::from_secs(120);
/// The longest pause after a failure, and between two looks at the clock.
const LONGEST_PAUSE: Duration = Duration::from_secs(3600);
/// The longest time for an order, with the wait for other nodes.
const ORDER_WAIT: Duration = Duration::from_secs(1800);

/// The content of [`FILE`].
#[derive(Serialize, Deserialize)]
struct Stored {
    directory: String,
    /// The names that the node wanted. The certificate may have only the first.
    names: Vec<String>,
    chain: String,
    key: String,
}

/// A certificate from an authority.
pub(super) struct Ordered {
    pub(super) certificate: EdgeCertificate,
    plan: Plan,
    renewal: Duration,
    ends: Duration,
}

impl Ordered {
    /// The certificate in the data folder, if it is for `host` and has not expired.
    pub(super) fn kept(folder: &Folder, host: &str, now: Duration) -> Option<Self> {
        let text = Zeroizing::new(folder.read(FILE).ok()?);
        let ordered = Self::parse(&text).ok()?;
        let is_for_host = ordered.plan.names.first().is_some_and(|name| name == host);
        (is_for_host && ordered.ends > now).then_some(ordered)
    }

    fn parse(text: &str) -> anyhow::Result<Self> {
        let stored: Stored = serde_json::from_str(text)?;
        let certificate = EdgeCertificate::from_pem(&stored.chain, &Zeroizing::new(stored.key))?;
        let der = certificate.certificate();
        let begins = parse_x509_certificate(&der)?.1.validity().not_before;
        let begins = Duration::from_secs(begins.timestamp().try_into()?);
        let ends = certificate.ends()?;
        Ok(Self {
            certificate,
            plan: Plan {
                directory: stored.directory,
                names: stored.names,
            },
            renewal: plan::renewal(begins, ends),
            ends,
        })
    }
}

/// The orders of this node.
pub(in crate::boot) struct Acme {
    decision: Decision,
    ca: Option<String>,
    folder: Folder,
    served: EdgeCertificate,
    problem: Mutex<Option<String>>,
}

impl Acme {
    /// Prepares the orders of a node that advertises this host and port.
    ///
    /// # Errors
    /// When the file of `acme_ca` is unusable.
    pub(in crate::boot) fn new(
        config: &Config,
        folder: &Folder,
        served: &EdgeCertificate,
        (host, port): (&str, u16),
    ) -> anyhow::Result<Self> {
        let ca = config.optional("acme_ca");
        if ca.is_some() {
            // An unusable file stops the start, while the operator is watching.
            Http::new(ca)?;
        }
        Ok(Self {
            decision: plan::decide(config, host, port),
            ca: ca.map(str::to_owned),
            folder: folder.clone(),
            served: served.clone(),
            problem: Mutex::default(),
        })
    }

    /// Why the node has no new certificate from the authority.
    pub(in crate::boot) fn problem(&self) -> Option<String> {
        self.problem.lock().clone()
    }

    /// Orders and renews the certificate. Returns at once if there is nothing to order.
    pub(in crate::boot) async fn run(&self, cluster: &Cluster, now: fn() -> Duration) {
        let plan = match &self.decision {
            Decision::NotWanted => return,
            Decision::Impossible(why) => {
                self.report(
                    why.clone(),
                    "Set `certificate`, or `acme` to an authority of yours",
                );
                return;
            }
            Decision::Order(plan) => plan,
        };
        let mut pause = FIRST_PAUSE;
        loop {
            let kept = Ordered::kept(&self.folder, &plan.names[0], now());
            let kept = kept.filter(|kept| kept.plan == *plan);
            if let Some(left) = kept.and_then(|kept| kept.renewal.checked_sub(now())) {
                sleep(left.min(LONGEST_PAUSE) + Duration::from_millis(1)).await;
                continue;
            }
            let ordering = timeout(ORDER_WAIT, Box::pin(self.order(cluster, plan, now)));
            match ordering.await.unwrap_or_else(|late| Err(late.into())) {
                Ok(()) => {
                    *self.problem.lock() = None;
                    pause = FIRST_PAUSE;
                }
                Err(error) => {
                    let advice = format!(
                        "The node tries again in {} minutes. It must reach {}, which must reach {} over TCP. \
                         Behind a proxy that has the certificate, set `acme` to \"off\"",
                        pause.as_secs() / 60,
                        plan.directory,
                        plan.names[0],
                    );
                    self.report(format!("{error:#}"), &advice);
                    sleep(pause + Duration::from_millis(SystemRandom.number() % 20_000)).await;
                    pause = LONGEST_PAUSE.min(pause * 2);
                }
            }
        }
    }

    async fn order(
        &self,
        cluster: &Cluster,
        plan: &Plan,
        now: fn() -> Duration,
    ) -> anyhow::Result<()> {
        let Plan { directory, names } = plan;
        tracing::info!(
            names = names.join(", "),
            directory,
            "ordering a certificate, under the terms of this authority"
        );
        let http = Http::new(self.ca.as_deref())?;
        let account = order::account(&self.folder, &http, directory).await?;
        let mut remaining = names.clone();
        let issued = loop {
            let error = match order::order(cluster, &account, &remaining).await {
                Ok(issued) => break issued,
                Err(error) => error,
            };
            // Only the first name is indispensable.
            let failed = error.downcast_ref::<CheckFailed>();
            let failed =
                failed.and_then(|failed| remaining.iter().position(|name| *name == failed.name));
            let Some(index @ 1..) = failed else {
                return Err(error);
            };
            let name = remaining.remove(index);
            tracing::warn!(
                name,
                why = error.to_string(),
                "leaving a name out of the certificate until its renewal: clients do not trust this node under it"
            );
        };
        let text = Zeroizing::new(serde_json::to_string_pretty(&Stored {
            directory: directory.clone(),
            names: names.clone(),
            chain: issued.chain,
            key: issued.key.to_string(),
        })?);
        let ordered = Ordered::parse(&text)?;
        self.folder.write(FILE, text.as_bytes())?;
        self.served.replace(&ordered.certificate);
        let Some(renewal) = ordered.renewal.checked_sub(now()) else {
            // As a success, this would make the node order again at once, for ever.
            bail!("the new certificate seems old already: check the clock of this machine");
        };
        tracing::info!(
            fingerprint = %ordered.certificate.fingerprint(),
            renewal_in_days = renewal.as_secs() / (24 * 3600),
            "using a new certificate from the authority"
        );
        Ok(())
    }

    /// Says why there is no certificate, and what that means for people.
    fn report(&self, why: String, advice: &str) {
        if super::is_self_signed(&self.served) {
            tracing::warn!(
                why,
                fingerprint = %self.served.fingerprint(),
                "this node uses a certificate of its own. Browsers will say that the connection is not private, and ask \
                 whether to continue: choose \"Advanced\", compare the SHA-256 fingerprint, and continue. Passkeys and \
                 notifications need a certificate that they trust. {advice}"
            );
        } else {
            tracing::warn!(why, "cannot renew the certificate for clients. {advice}");
        }
        *self.problem.lock() = Some(why);
    }
}
