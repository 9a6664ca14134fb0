//! Reads the environment variables that begin with `FOLKMOOT_`. Other programs set such variables
//! too: Kubernetes does for each service whose name begins with `folkmoot`.

use std::ffi::OsString;

use super::{ConfigError, KEYS, nearest};

const PREFIX: &str = "FOLKMOOT_";
/// Variables that stand for a command-line flag instead of a configuration key.
const FLAGS: [&str; 4] = ["config", "at_admin", "key", "fingerprint"];

/// Returns the configuration keys that the variables set, with their values. Adds a note to `notes`
/// for each variable that matches no key.
pub(super) fn entries(
    variables: Vec<(OsString, OsString)>,
    notes: &mut Vec<String>,
) -> Result<Vec<(String, String)>, ConfigError> {
    let mut entries = Vec::new();
    for (name, text) in variables {
        let name = name.to_str().and_then(|name| name.strip_prefix(PREFIX));
        let Some(name) = name.map(str::to_lowercase) else {
            continue;
        };
        if text.is_empty() || FLAGS.contains(&name.as_str()) {
            continue;
        }
        let origin = origin(&name);
        if !is_key(&name) {
            if is_of_a_service(&name, &text.to_string_lossy()) {
                continue;
            }
            let unknown = ConfigError::Unknown {
                origin,
                nearest: nearest(&name),
                key: name.clone(),
            };
            if is_misspelt(&name) {
                return Err(unknown);
            }
            notes.push(format!("{unknown}. This variable has no effect"));
            continue;
        }
        let Ok(text) = text.into_string() else {
            return Err(ConfigError::Encoding { origin });
        };
        let plain = plain(&text);
        if plain.is_empty() {
            continue;
        }
        // Keep quotes and spaces, because programs that sign tokens may read the same variable
        // verbatim.
        if name == "jwt_secret" {
            if plain != text {
                notes.push(format!(
                    "{origin} begins or ends with quotes or spaces: they are a part of the secret"
                ));
            }
            entries.push((name, text));
        } else {
            entries.push((name, plain.to_owned()));
        }
    }
    Ok(entries)
}

/// The name of the environment variable for the key `name`.
pub(super) fn origin(name: &str) -> String {
    format!("{PREFIX}{}", name.to_uppercase())
}

fn is_key(name: &str) -> bool {
    let file = name.strip_suffix("_file");
    KEYS.iter()
        .any(|key| key.name == name || (key.secret && Some(key.name) == file))
}

/// Whether this looks like a key with a typing error. Other unknown variables do not stop the
/// node, because another program may need them.
fn is_misspelt(name: &str) -> bool {
    KEYS.iter().any(|key| {
        let allowed = match key.name.len() {
            // Short keys allow no typo: `FOLKMOOT_API` is not a misspelt `app`.
            ..=3 => 0,
            4 => 1,
            _ => 2,
        };
        strsim::osa_distance(name, key.name) <= allowed
    })
}

/// Whether Kubernetes sets this variable for a service, such as `FOLKMOOT_PORT_7443_TCP_ADDR`.
fn is_of_a_service(name: &str, text: &str) -> bool {
    // The variables of a service `folkmoot-web` begin with `FOLKMOOT_WEB_`.
    let name = format!("_{name}_");
    let parts: Vec<&str> = name.split('_').collect();
    let is_protocol = |part: &str| matches!(part, "tcp" | "udp" | "sctp");
    (name.ends_with("_port_") && text.contains("://"))
        || name.ends_with("_service_host_")
        || name.contains("_service_port_")
        || parts.windows(3).any(|parts| {
            parts[0] == "port" && parts[1].parse::<u16>().is_ok() && is_protocol(parts[2])
        })
}

/// The value without the quotes that `docker run --env-file` leaves, and without the line end of
/// a file from Windows.
fn plain(text: &str) -> &str {
    let text = text.trim();
    let unquoted = ['"', '\'']
        .iter()
        .find_map(|&quote| text.strip_circumfix(quote, quote));
    unquoted.map_or(text, str::trim)
}
