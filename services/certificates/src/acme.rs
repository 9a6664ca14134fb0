//! Orders the certificate for `url` from an ACME authority, and renews it. Until the first order
//! succeeds, the node serves its self-signed certificate.

use std::time::Duration;

use anyhow::ensure;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::environment::{Random, SystemRandom};
use folkmoot_data_folder::Folder;
use folkmoot_transport::EdgeCertificate;
use parking_lot::Mutex;
use tokio::time::{sleep, timeout};

use super::acme_client::Authority;
use super::order::{self, CheckFailed};
use super::ordered::AcmeCertificate;
use super::plan::{self, Decision, Plan};
use crate::options::Options;

/// Maximum interval between two checks of whether the renewal is due.
const POLL_EVERY: Duration = Duration::from_secs(3600);
/// Timeout for an order, including the wait for other nodes.
const ORDER_WAIT: Duration = Duration::from_secs(1800);
/// Interval for asking the authority when to renew, unless it names another interval.
const ASK_EVERY: Duration = Duration::from_secs(6 * 3600);

/// Why the node lacks the certificate that it wants.
#[derive(Debug, Clone)]
pub struct OrderProblem {
    pub why: String,
    /// The wanted names that the node's certificate lacks, if that certificate is from an
    /// authority.
    pub missing_names: Vec<String>,
}

/// Orders and renews the certificate of this node.
pub struct Acme {
    decision: Decision,
    authority: Authority,
    folder: Folder,
    served: EdgeCertificate,
    problem: Mutex<Option<OrderProblem>>,
}

impl Acme {
    /// Prepares the orders of a node that advertises this host and port.
    ///
    /// # Errors
    /// When a setting for the authority is unusable.
    pub fn new(
        options: &Options,
        folder: &Folder,
        served: &EdgeCertificate,
        (host, port): (&str, u16),
    ) -> anyhow::Result<Self> {
        Ok(Self {
            decision: plan::decide(options, host, port),
            authority: Authority::of(options, folder)?,
            folder: folder.clone(),
            served: served.clone(),
            problem: Mutex::default(),
        })
    }

    /// Why the node could not get a new certificate from the authority, or got one that lacks a
    /// name.
    pub fn problem(&self) -> Option<OrderProblem> {
        self.problem.lock().clone()
    }

    /// Orders and renews the certificate. Returns at once if there is nothing to order.
    pub async fn run(&self, cluster: &Cluster, now: fn() -> Duration) {
        let plan = match &self.decision {
            Decision::NotWanted => return,
            Decision::Impossible(why) => {
                let advice = "Set `certificate`, or `acme` to an authority of yours";
                self.report(why.clone(), Vec::new(), advice);
                return;
            }
            Decision::Order(plan) => plan,
        };
        // The time that the authority suggests for the renewal, and when to ask for it again.
        let (mut suggested, mut ask_at) = (None, Duration::ZERO);
        let mut failures = 0;
        loop {
            let kept = AcmeCertificate::load(&self.folder, &plan.names[0], now());
            let mut renewal = Duration::ZERO;
            if let Some(kept) = kept.as_ref().filter(|kept| kept.is_from(plan)) {
                if now() >= ask_at {
                    let answer = self.authority.suggested_renewal(kept).await;
                    ask_at = now() + answer.map_or(ASK_EVERY, |(_, wait)| wait);
                    suggested = answer.map(|(time, _)| time).or(suggested);
                }
                renewal = kept.validity.renewal(suggested);
                if now() < renewal && kept.missing(&plan.names).is_empty() {
                    (*self.problem.lock(), failures) = (None, 0);
                    let left = renewal.saturating_sub(now());
                    sleep(left.min(POLL_EVERY) + Duration::from_millis(1)).await;
                    continue;
                }
            }
            let is_due = now() >= renewal;
            let ordering = Box::pin(self.order(cluster, plan, kept.as_ref(), is_due, now));
            let result = timeout(ORDER_WAIT, ordering).await;
            let result = result.unwrap_or_else(|late| Err(late.into()));
            let held = AcmeCertificate::load(&self.folder, &plan.names[0], now());
            let fingerprint =
                |acme_certificate: &AcmeCertificate| acme_certificate.certificate.fingerprint();
            if held.as_ref().map(fingerprint) != kept.as_ref().map(fingerprint) {
                // Do not ask about the new certificate at once: an authority that always says
                // "renew now" would get one order after the other.
                (suggested, ask_at) = (None, now() + ASK_EVERY);
            }
            if let Err(error) = result {
                failures += 1;
                let left = (held.as_ref()).map(|held| held.validity.ends.saturating_sub(now()));
                let pause = plan::pause(failures, left, self.authority.take_retry_after());
                let advice = format!(
                    "The node tries again in {} minutes. It must reach {}, which must reach {} over TCP. \
                     Behind a proxy that has the certificate, set `acme` to \"off\"",
                    pause.as_secs() / 60,
                    plan.directory,
                    plan.names.join(" and "),
                );
                let missing = held.map(|held| held.missing(&plan.names));
                self.report(format!("{error:#}"), missing.unwrap_or_default(), &advice);
                sleep(pause + Duration::from_millis(SystemRandom.number() % 20_000)).await;
            }
        }
    }

    /// Orders a certificate and serves it. `kept` is the stored certificate, and `is_due` says
    /// whether its renewal is due. Fails if a name had to be left out, even if the node then has a
    /// new certificate for the other names.
    async fn order(
        &self,
        cluster: &Cluster,
        plan: &Plan,
        kept: Option<&AcmeCertificate>,
        is_due: bool,
        now: fn() -> Duration,
    ) -> anyhow::Result<()> {
        tracing::info!(
            names = plan.names.join(", "),
            directory = plan.directory,
            "ordering a certificate, under the terms of this authority"
        );
        // Discard the `Retry-After` of an earlier response: that pause is over.
        self.authority.take_retry_after();
        let account = self.authority.account().await?;
        let replaced = kept
            .filter(|kept| kept.is_from(plan))
            .and_then(AcmeCertificate::id);
        let (mut names, mut left_out) = (plan.names.clone(), None);
        let issued = loop {
            let error = match order::order(cluster, &account, &names, replaced.clone()).await {
                Ok(issued) => break issued,
                Err(error) => error,
            };
            // A name whose check failed is left out, unless it is the first, which is required.
            let failed = error.downcast_ref::<CheckFailed>();
            let failed =
                failed.and_then(|failed| names.iter().position(|name| *name == failed.name));
            let Some(index @ 1..) = failed else {
                return Err(error);
            };
            names.remove(index);
            if kept.is_some_and(|kept| !kept.should_yield_to(&names, plan, is_due, now())) {
                return Err(error);
            }
            left_out = left_out.or(Some(error));
        };
        let acme_certificate = AcmeCertificate::keep(&self.folder, plan, issued)?;
        self.served.replace(&acme_certificate.certificate);
        // If either of these two cases counted as a success, the node would order again at once,
        // for ever.
        let renewal = acme_certificate
            .validity
            .renewal(None)
            .saturating_sub(now());
        ensure!(
            !renewal.is_zero(),
            "the new certificate seems old already: check the clock of this machine"
        );
        ensure!(
            acme_certificate.missing(&names).is_empty(),
            "the authority has left a name out of the certificate"
        );
        tracing::info!(
            fingerprint = %acme_certificate.certificate.fingerprint(),
            renewal_in_days = renewal.as_secs() / (24 * 3600),
            "using a new certificate from the authority"
        );
        left_out.map_or(Ok(()), Err)
    }

    /// Logs and records why the wanted certificate is missing, and what that means for users.
    fn report(&self, why: String, missing_names: Vec<String>, advice: &str) {
        if super::is_self_signed(&self.served) {
            tracing::warn!(
                why,
                fingerprint = %self.served.fingerprint(),
                "this node uses a certificate of its own. Browsers will say that the connection is not private, and ask \
                 whether to continue: choose \"Advanced\", compare the SHA-256 fingerprint, and continue. Passkeys and \
                 notifications need a certificate that they trust. {advice}"
            );
        } else if missing_names.is_empty() {
            tracing::warn!(why, "cannot renew the certificate for clients. {advice}");
        } else {
            tracing::warn!(
                why,
                names = missing_names.join(", "),
                "the certificate lacks names: clients do not trust this node under them. {advice}"
            );
        }
        *self.problem.lock() = Some(OrderProblem { why, missing_names });
    }
}
