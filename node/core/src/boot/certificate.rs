//! The settings of the certificate for clients.

use folkmoot_certificates::Options;

use crate::config::Config;

pub(super) fn options(config: &Config) -> Options {
    let optional = |key: &str| config.optional(key).map(str::to_owned);
    let url = config.url().ok().flatten().filter(|url| url.is_https());
    Options {
        certificate: optional("certificate"),
        certificate_key: optional("certificate_key"),
        url: url.map(|url| (url.host().to_owned(), url.port())),
        console: config.console_host(),
        acme: config.text("acme").to_owned(),
        acme_ca: optional("acme_ca"),
        acme_email: optional("acme_email"),
        acme_eab_kid: optional("acme_eab_kid"),
        acme_eab_key: config.text("acme_eab_key").to_owned(),
    }
}
