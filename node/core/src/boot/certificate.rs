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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Layers;

    fn options_of(flags: &[(&'static str, &str)]) -> Options {
        let flags = flags.iter().map(|(key, text)| (*key, (*text).to_owned()));
        let config = Config::load(Layers {
            flags: flags.collect(),
            ..Layers::default()
        });
        options(&config.expect("a valid configuration"))
    }

    #[test]
    fn only_an_https_url_names_a_host() {
        assert_eq!(options_of(&[]).url, None);
        assert_eq!(options_of(&[("url", "http://localhost:8080")]).url, None);
        let public = options_of(&[("url", "https://chat.test")]);
        assert_eq!(public.url, Some(("chat.test".to_owned(), 443)));
        assert!(public.certificate.is_none() && public.console.is_none());
    }

    #[test]
    fn each_key_reaches_its_field() {
        let options = options_of(&[
            ("url", "https://chat.test:7443"),
            ("console", "console.test"),
            ("acme", "https://ca.test/directory"),
            ("acme_ca", "/tls/ca.crt"),
            ("acme_email", "ada@chat.test"),
            ("acme_eab_kid", "kid"),
            ("acme_eab_key", "c2VjcmV0"),
        ]);
        assert_eq!(options.url, Some(("chat.test".to_owned(), 7443)));
        assert_eq!(options.console.as_deref(), Some("console.test"));
        assert_eq!(options.acme, "https://ca.test/directory");
        assert_eq!(options.acme_ca.as_deref(), Some("/tls/ca.crt"));
        assert_eq!(options.acme_email.as_deref(), Some("ada@chat.test"));
        assert_eq!(options.acme_eab_kid.as_deref(), Some("kid"));
        assert_eq!(options.acme_eab_key, "c2VjcmV0");

        let files = options_of(&[
            ("certificate", "/tls/a.crt"),
            ("certificate_key", "/tls/a.key"),
        ]);
        assert_eq!(files.certificate.as_deref(), Some("/tls/a.crt"));
        assert_eq!(files.certificate_key.as_deref(), Some("/tls/a.key"));
    }
}
