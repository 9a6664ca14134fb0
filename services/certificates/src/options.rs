//! The settings of a node that decide which certificate it serves.

/// The settings for the certificate. Each field has the name of its configuration key. There is no
/// `Debug`, because `acme_eab_key` is a secret.
#[derive(Clone, Default)]
pub struct Options {
    /// The path of the operator's certificate chain.
    pub certificate: Option<String>,
    /// The path of the private key for `certificate`.
    pub certificate_key: Option<String>,
    /// The host and the port of `url`, if browsers use TLS there.
    pub url: Option<(String, u16)>,
    /// The host of the console, if it has one of its own.
    pub console: Option<String>,
    /// The address of the authority's ACME directory, or `off`.
    pub acme: String,
    /// The path of the certificates by which the node trusts the authority.
    pub acme_ca: Option<String>,
    /// The contact address of the account at the authority.
    pub acme_email: Option<String>,
    /// The key id of the external account binding.
    pub acme_eab_kid: Option<String>,
    /// The secret key of the external account binding, in base64url.
    pub acme_eab_key: String,
}
