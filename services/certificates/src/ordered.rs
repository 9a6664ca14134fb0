//! A certificate from an authority, and its file in the data folder.

use std::time::Duration;

use folkmoot_data_folder::Folder;
use folkmoot_transport::EdgeCertificate;
use instant_acme::CertificateIdentifier;
use serde::{Deserialize, Serialize};
use x509_parser::parse_x509_certificate;
use zeroize::Zeroizing;

use super::order::Issued;
use super::plan::{Plan, Validity};

/// The file with the certificate. It has the key too, so that a crash cannot separate the two.
const FILE: &str = "acme-certificate.json";

/// The content of [`FILE`].
#[derive(Serialize, Deserialize)]
struct Stored {
    directory: String,
    /// The names that the node wanted. The certificate may have only the first.
    names: Vec<String>,
    chain: String,
    key: String,
}

pub(super) struct AcmeCertificate {
    pub(super) certificate: EdgeCertificate,
    pub(super) validity: Validity,
    plan: Plan,
}

impl AcmeCertificate {
    /// The certificate in the data folder, if it is for `host` and has not expired.
    pub(super) fn load(folder: &Folder, host: &str, now: Duration) -> Option<Self> {
        let text = Zeroizing::new(folder.read(FILE).ok()?);
        let acme_certificate = Self::parse(&text).ok()?;
        let is_for_host = acme_certificate.plan.names.first()? == host;
        (is_for_host && acme_certificate.validity.ends > now).then_some(acme_certificate)
    }

    /// Replaces the certificate in the data folder.
    pub(super) fn keep(folder: &Folder, plan: &Plan, issued: Issued) -> anyhow::Result<Self> {
        let text = Zeroizing::new(serde_json::to_string_pretty(&Stored {
            directory: plan.directory.clone(),
            names: plan.names.clone(),
            chain: issued.chain,
            key: issued.key.to_string(),
        })?);
        let acme_certificate = Self::parse(&text)?;
        folder.write(FILE, text.as_bytes())?;
        Ok(acme_certificate)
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
            validity: Validity { begins, ends },
            plan: Plan {
                directory: stored.directory,
                names: stored.names,
            },
        })
    }

    /// Whether the authority of `plan` has issued this certificate.
    pub(super) fn is_from(&self, plan: &Plan) -> bool {
        self.plan.directory == plan.directory
    }

    /// The identifier by which the authority knows this certificate (RFC 9773).
    pub(super) fn id(&self) -> Option<CertificateIdentifier<'static>> {
        let der = self.certificate.certificate();
        let id = CertificateIdentifier::try_from(&der).ok()?;
        Some(id.into_owned())
    }

    /// Returns those of `names` for which this certificate is not valid.
    pub(super) fn missing(&self, names: &[String]) -> Vec<String> {
        let is_missing = |name: &&String| !super::is_valid_for(&self.certificate, name);
        names.iter().filter(is_missing).cloned().collect()
    }

    /// Whether to replace this certificate by one that has only `names`, a subset of the plan's
    /// names. Always true in this certificate's last days. Before that, the new one must keep every
    /// planned name that this one has. It must also add a name, unless the renewal `is_due`.
    pub(super) fn should_yield_to(
        &self,
        names: &[String],
        plan: &Plan,
        is_due: bool,
        now: Duration,
    ) -> bool {
        let has = |name: &String| super::is_valid_for(&self.certificate, name);
        let loses = (plan.names.iter()).any(|name| has(name) && !names.contains(name));
        let gains = !names.iter().all(has);
        now >= self.validity.last_days() || (!loses && (is_due || gains))
    }
}

#[cfg(test)]
mod tests;
