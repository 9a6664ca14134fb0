//! Signs in at Keycloak in two steps.
//!
//! From version 26.1 on, Keycloak deletes the browser's session if its first request asks for the
//! scope `offline_access`. The person would then need their password again at the next application.
//! So a first request only signs the person in, and a second one asks for the refresh token.

use folkmoot_outgoing::reqwest::Url;

use super::Callback;

/// Only Keycloak's authorization endpoint ends like this.
const ENDPOINT: &str = "/protocol/openid-connect/auth";

/// Splits a sign-in URL into the URL of the first step, which still needs a `state`, and that of
/// the second. Returns `None` if one step is enough.
pub(crate) fn steps(url: &str) -> Option<(Url, Url)> {
    let url: Url = url.parse().ok()?;
    let is_offline = |scope: &str| scope == "offline_access";
    if !url.path().ends_with(ENDPOINT) || !parameter(&url, "scope")?.split(' ').any(is_offline) {
        return None;
    }
    let (mut first, mut second) = (url.clone(), url.clone());
    first.set_query(None);
    second.set_query(None);
    for (name, value) in url.query_pairs() {
        let (in_first, in_second) = match &*name {
            "state" => (String::new(), value.to_string()),
            "scope" => (without(&value, "offline_access"), value.to_string()),
            "prompt" => (without(&value, "consent"), without(&value, "login")),
            _ => (value.to_string(), value.to_string()),
        };
        for (step, value) in [(&mut first, in_first), (&mut second, in_second)] {
            if !value.is_empty() {
                step.query_pairs_mut().append_pair(&name, &value);
            }
        }
    }
    Some((first, second))
}

/// Returns `second`, the URL of the second step, if the first step has succeeded. Otherwise returns
/// `None`, and gives `callback` the `state` of the whole sign-in, so that the page shows its error.
pub(crate) fn after_first_step(callback: &mut Callback, second: Url) -> Option<Url> {
    if callback.error.is_none() {
        return Some(second);
    }
    callback.state = parameter(&second, "state")?;
    None
}

fn parameter(url: &Url, name: &str) -> Option<String> {
    let found = url.query_pairs().find(|(key, _)| key == name);
    found.map(|(_, value)| value.into_owned())
}

fn without(words: &str, unwanted: &str) -> String {
    let kept: Vec<&str> = words.split(' ').filter(|word| *word != unwanted).collect();
    kept.join(" ")
}

#[cfg(test)]
mod tests;
