use serde_json::json;

use super::*;
use crate::notification::Notification;

const LATER: Sent = Sent::Later(None);
const REFUSED: Sent = Sent::Refused(String::new());

fn without_reason(sent: Sent) -> Sent {
    match sent {
        Sent::Refused(_) => REFUSED,
        sent => sent,
    }
}

fn answer(status: u16, body: Value) -> JsonReply {
    JsonReply {
        status: StatusCode::from_u16(status).expect("a status"),
        wait: None,
        body,
    }
}

#[test]
fn a_number_alone_replaces_no_unread_message_that_waits_at_apns() {
    let is_kept = |badge| {
        let sealed = String::new();
        let headers = apns::headers(&Payload::Clear { sealed, badge }, 1);
        !headers.contains(&("apns-expiration", "0".to_owned()))
    };
    assert!(is_kept(0) && !is_kept(1));
}

#[test]
fn apns_ends_a_device_only_if_it_says_so() {
    for (status, reason, expected) in [
        (200, "", Sent::Done),
        (410, "Unregistered", Sent::Ended),
        (400, "BadDeviceToken", Sent::Ended),
        (400, "DeviceTokenNotForTopic", Sent::Ended),
        (400, "BadTopic", REFUSED),
        (404, "BadPath", REFUSED),
        (403, "InvalidProviderToken", REFUSED),
        (403, "ExpiredProviderToken", LATER),
        (400, "IdleTimeout", LATER),
        (429, "TooManyRequests", LATER),
        (503, "Shutdown", LATER),
    ] {
        let sent = apns::outcome(&answer(status, json!({ "reason": reason })));
        assert_eq!(without_reason(sent), expected, "{status} {reason}");
    }
}

#[test]
fn fcm_ends_a_device_only_if_it_says_so() {
    for (status, code, expected) in [
        (404, Some("UNREGISTERED"), Sent::Ended),
        (400, Some("INVALID_ARGUMENT"), Sent::Ended),
        (404, None, REFUSED),
        (410, None, REFUSED),
        (400, None, REFUSED),
        (403, Some("SENDER_ID_MISMATCH"), REFUSED),
        (401, Some("THIRD_PARTY_AUTH_ERROR"), REFUSED),
        (401, None, LATER),
        (408, None, LATER),
        (503, Some("UNAVAILABLE"), LATER),
        (
            429,
            Some("QUOTA_EXCEEDED"),
            Sent::Later(Some(Duration::from_mins(1))),
        ),
    ] {
        let body = json!({ "error": { "details": [{ "errorCode": code }] } });
        let sent = fcm::outcome(&answer(status, body));
        assert_eq!(without_reason(sent), expected, "{status} {code:?}");
    }
}

#[test]
fn an_invalid_message_ends_no_device_of_fcm() {
    let outcome = |text: &str, violations: Value| {
        let details =
            json!([{ "errorCode": "INVALID_ARGUMENT" }, { "fieldViolations": violations }]);
        let body = json!({ "error": { "message": text, "details": details } });
        without_reason(fcm::outcome(&answer(400, body)))
    };
    let of_field = |field: &str| outcome("", json!([{ "field": field }]));
    assert_eq!(of_field("message.token"), Sent::Ended);
    assert_eq!(of_field("message.android.ttl"), REFUSED);
    assert_eq!(outcome("Android message is too big", json!([])), REFUSED);
}

#[test]
fn a_replaced_service_of_apple_also_replaces_the_sandbox() {
    let sandbox = |url, sandbox_url| {
        let (_, sandbox_url) = apns::urls(url, sandbox_url).expect("URLs");
        sandbox_url.host_str().map(str::to_owned).expect("a host")
    };
    let (apple, proxy) = ("https://api.push.apple.com", "https://proxy.example");
    assert_eq!(sandbox(apple, None), "api.sandbox.push.apple.com");
    assert_eq!(sandbox(proxy, None), "proxy.example");
    assert_eq!(sandbox(apple, Some(proxy)), "proxy.example");
}

#[test]
fn only_the_service_of_microsoft_throttles_with_406() {
    let wait = Some(Duration::from_secs(30));
    let sent = |service| without_reason(triage(service, StatusCode::NOT_ACCEPTABLE, wait, None));
    assert_eq!(
        sent("https://wns2-par02p.notify.windows.com"),
        Sent::Later(wait)
    );
    assert_eq!(sent("https://updates.push.services.mozilla.com"), REFUSED);
}

#[tokio::test]
async fn a_paused_address_holds_back_only_the_notifications_of_its_service() {
    // No service is set up, so each attempt that is not held back is refused.
    let services = Services::new(PushOptions::default()).expect("valid");
    let payload = Payload::Plain(Notification::default());
    let targets = [
        Service::Apns("beef".into()),
        Service::Fcm("phone".into()),
        Service::Other(folkmoot_wire::proto::OtherPush::default()),
        Service::Web(WebPush::default()),
    ];
    for (key, held) in [
        ("apns_url", 0),
        ("apns_sandbox_url", 0),
        ("fcm_url", 1),
        ("push_url", 2),
    ] {
        *services.paused.lock() = vec![key];
        for (place, service) in targets.iter().enumerate() {
            let target = PushTarget {
                service: Some(service.clone()),
                ..PushTarget::default()
            };
            let sent = services.send(&target, &payload, None, ("id", 0)).await;
            let expected = if place == held { LATER } else { REFUSED };
            assert_eq!(without_reason(sent), expected, "{key} {place}");
        }
    }
}
