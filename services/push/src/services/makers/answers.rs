//! Interprets the responses of phone makers' push services. Most errors come with the status 200
//! and a code. Their texts are never passed on, because they can quote tokens.

use std::time::Duration;

use folkmoot_outgoing::reqwest::StatusCode;
use serde_json::Value;

use super::Brand::{self, Honor, Huawei, Oppo, Vivo, Xiaomi};
use crate::services::{JsonReply, Sent, triage};

/// Maximum time for which an access token is used, in seconds. Those of OPPO and vivo are valid for
/// a day.
const ACCESS_LIFE: i64 = 2 * 3_600;

fn number(value: &Value) -> Option<i64> {
    value.as_i64().or_else(|| value.as_str()?.parse().ok())
}

/// The maker's own result code. A response without one comes from something in front of the maker,
/// such as a proxy.
pub(super) fn code(answer: &JsonReply) -> Option<i64> {
    ["code", "result", "error"]
        .into_iter()
        .find_map(|name| number(&answer.body[name]))
}

/// The access token from a login, and how long to use it.
pub(super) fn access(brand: Brand, answer: &JsonReply) -> Option<(String, Duration)> {
    let access = match brand {
        Oppo => &answer.body["data"]["auth_token"],
        Vivo => &answer.body["authToken"],
        _ => &answer.body["access_token"],
    };
    let access = access
        .as_str()
        .filter(|access| answer.status.is_success() && !access.is_empty())?;
    let life = number(&answer.body["expires_in"]).unwrap_or(ACCESS_LIFE);
    let life = life.clamp(0, ACCESS_LIFE).unsigned_abs();
    Some((access.to_owned(), Duration::from_secs(life * 9 / 10)))
}

/// Whether a new login may help.
pub(super) fn refuses_login(brand: Brand, answer: &JsonReply) -> bool {
    match (brand, code(answer)) {
        (Xiaomi, _) => false,
        (Huawei | Honor, Some(80_200_001 | 80_200_003))
        | (Oppo, Some(11))
        | (Vivo, Some(10_000)) => true,
        (Honor, None | Some(403)) if answer.status == StatusCode::FORBIDDEN => true,
        _ => answer.status == StatusCode::UNAUTHORIZED,
    }
}

/// Whether the maker refused the notification because of its text, so that another text may pass.
pub(super) fn refuses_text(brand: Brand, answer: &JsonReply) -> bool {
    matches!((brand, code(answer)), (Vivo, Some(10_085 | 10_104)))
}

/// Whether the app has used up its quota of the day.
pub(super) fn is_quota_used_up(brand: Brand, answer: &JsonReply) -> bool {
    matches!(
        (brand, code(answer)),
        (Xiaomi, Some(200_001)) | (Oppo, Some(33)) | (Vivo, Some(10_070 | 10_073))
    )
}

/// Whether the response says that the device's token is invalid. Each call names one device, so a
/// list of bad tokens can only contain that one.
fn is_device_gone(brand: Brand, code: i64, body: &Value) -> bool {
    let data = &body["data"];
    match (brand, code) {
        (Huawei, 80_100_000)
        | (Huawei | Honor, 80_300_007)
        | (Xiaomi, 10_029 | 66_007)
        | (Oppo, 10_000)
        | (Vivo, 10_302) => true,
        (Honor, _) => data["expireTokens"][0].is_string(),
        (Xiaomi, 20_301) => body["reason"] == "No valid targets!",
        (Xiaomi, _) => data["bad_regids"]
            .as_str()
            .is_some_and(|bad| !bad.is_empty()),
        _ => false,
    }
}

pub(super) fn outcome(brand: Brand, answer: &JsonReply) -> Sent {
    let (service, status) = (brand.name(), answer.status);
    let Some(code) = code(answer) else {
        // A success without a code is a truncated response, or the page of a proxy.
        let status = if status.is_success() {
            StatusCode::BAD_GATEWAY
        } else {
            status
        };
        return triage(service, status, answer.wait, None);
    };
    if is_device_gone(brand, code, &answer.body) {
        return Sent::Ended;
    }
    let reason = format!("code {code} of {service}");
    match (brand, code) {
        (Huawei | Honor, 81_000_001)
        | (Xiaomi, 10_001..=10_003 | 10_009..=10_011)
        | (Xiaomi, 10_022..=10_024 | 10_027 | 10_028 | 200_002)
        | (Oppo, -2 | -1 | 13)
        | (Vivo, 10_072) => {
            tracing::info!(service, code, "a maker is busy: trying again later");
            Sent::Later(answer.wait)
        }
        _ if !status.is_success() => triage(service, status, answer.wait, Some(&reason)),
        (Huawei, 80_000_000) | (Xiaomi | Oppo | Vivo, 0) => Sent::Done,
        (Honor, 200) if answer.body["data"]["sendResult"].as_bool() == Some(true) => Sent::Done,
        _ => {
            tracing::warn!(
                service,
                code,
                "a maker refused a notification: look up the code in its manual"
            );
            Sent::Refused(format!("the push service refused it with {reason}"))
        }
    }
}
