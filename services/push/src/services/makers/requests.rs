//! Builds the requests to log in and to send a notification, in each maker's format.

use folkmoot_outgoing::reqwest::header::{AUTHORIZATION, CONTENT_TYPE};
use folkmoot_outgoing::reqwest::{Method, RequestBuilder, Url};
use md5::{Digest, Md5};
use ring::digest::{SHA256, digest};
use serde_json::{Value, json};

use super::notice::Notice;
use super::{Brand, Maker};

/// The minimum time to live that vivo accepts for a notification, in seconds.
const VIVO_KEEP: u32 = 60;

impl Maker {
    /// Builds the login request. `None` if the maker has no login, and takes the secret with each
    /// notification.
    pub(super) fn login_request(&self, now_ms: u64) -> Option<RequestBuilder> {
        let keys = &self.keys;
        let post = |path: &str| self.post(&keys.login_url, path);
        let oauth = |id: &str, secret: &str| {
            json!({
                "grant_type": "client_credentials",
                "client_id": keys.text(id), "client_secret": keys.text(secret),
            })
        };
        Some(match self.brand {
            Brand::Huawei => form(post("/oauth2/v3/token"), &oauth("app_id", "app_secret")),
            Brand::Honor => form(post("/auth/token"), &oauth("client_id", "client_secret")),
            Brand::Xiaomi => return None,
            Brand::Oppo => {
                let (key, secret) = (keys.text("app_key"), keys.text("master_secret"));
                let sign =
                    hex::encode(digest(&SHA256, format!("{key}{now_ms}{secret}").as_bytes()));
                let login = json!({ "app_key": key, "timestamp": now_ms, "sign": sign });
                form(post("/server/v1/auth"), &login)
            }
            Brand::Vivo => {
                let (app, key, secret) =
                    (self.app_id(), keys.text("app_key"), keys.text("app_secret"));
                let hash = Md5::digest(format!("{app}{key}{now_ms}{secret}"));
                let sign = hex::encode(hash.as_slice());
                let login =
                    json!({ "appId": app, "appKey": key, "timestamp": now_ms, "sign": sign });
                post("/message/auth").json(&login)
            }
        })
    }

    pub(super) fn send_request(
        &self,
        access: &str,
        device: &str,
        notice: &Notice,
        (id, now_ms): (&str, u64),
    ) -> RequestBuilder {
        let post = |path: &str| self.post(&self.keys.url, path);
        let mut notification = self.notification(notice);
        for (name, value) in &self.keys.fields {
            notification[name.as_str()] = notice.fill(value);
        }
        let (app, ttl) = (self.app_id(), format!("{}s", notice.keep_seconds));
        match self.brand {
            Brand::Huawei => {
                let message = json!({ "message": {
                    "token": [device], "data": notice.data.to_string(),
                    "android": { "category": "IM", "ttl": ttl, "notification": notification },
                } });
                post(&format!("/v1/{app}/messages:send"))
                    .bearer_auth(access)
                    .json(&message)
            }
            Brand::Honor => {
                let data = notice.data.to_string();
                let message = json!({
                    "token": [device],
                    "android": { "data": data, "ttl": ttl, "notification": notification },
                });
                post(&format!("/api/v1/{app}/sendMessage"))
                    .bearer_auth(access)
                    .header("timestamp", now_ms)
                    .json(&message)
            }
            Brand::Xiaomi => {
                notification["registration_id"] = device.into();
                form(post("/v3/message/regid"), &notification)
                    .header(AUTHORIZATION, format!("key={access}"))
            }
            Brand::Oppo => {
                // A broadcast would count as advertising, even to one device.
                let request = post("/server/v1/message/notification/unicast");
                let message = json!({ "message": {
                    "target_type": 2, "target_value": device, "notification": notification,
                } });
                form(request, &message).header("auth_token", access)
            }
            Brand::Vivo => {
                notification["regId"] = device.into();
                notification["requestId"] = id.into();
                post("/message/send")
                    .header("authtoken", access)
                    .json(&notification)
            }
        }
    }

    /// Builds the notification object in the maker's format. With every maker, a tap opens the app.
    fn notification(&self, notice: &Notice) -> Value {
        let Notice {
            title,
            body,
            data,
            number,
            ..
        } = notice;
        let keep = notice.keep_seconds;
        match self.brand {
            Brand::Huawei => json!({
                "title": title, "body": body, "notify_id": number,
                "importance": "NORMAL", "click_action": { "type": 3 },
            }),
            Brand::Honor => json!({
                "title": title, "body": body, "notifyId": number,
                "importance": "NORMAL", "clickAction": { "type": 3 },
            }),
            Brand::Xiaomi => json!({
                "title": title, "description": body, "notify_id": number, "payload": data,
                "restricted_package_name": self.keys.text("package"),
                "extra.channel_id": self.keys.text("channel_id"), "extra.notify_effect": 1,
                "pass_through": 0, "notify_type": -1, "time_to_live": u64::from(keep) * 1_000,
            }),
            Brand::Oppo => json!({
                "title": title, "content": body, "notify_id": number,
                "channel_id": self.keys.text("channel_id"), "category": "IM", "notify_level": 2,
                "click_action_type": 0, "action_parameters": data.to_string(), "off_line_ttl": keep,
            }),
            Brand::Vivo => json!({
                "title": title, "content": body, "notifyId": number, "clientCustomMap": data,
                "appId": self.app_id(), "classification": 1, "category": "IM",
                "notifyType": 4, "skipType": 1, "timeToLive": keep.max(VIVO_KEEP),
            }),
        }
    }

    /// The configured `app_id`; 0 for a maker that needs none.
    fn app_id(&self) -> u64 {
        self.keys.text("app_id").parse().unwrap_or_default()
    }

    fn post(&self, server: &Url, path: &str) -> RequestBuilder {
        let mut url = server.clone();
        url.set_path(&format!("{}{path}", server.path().trim_end_matches('/')));
        self.caller.request(Method::POST, url)
    }
}

/// Sets a JSON object as the form-encoded body of a request. Values other than strings are written
/// as JSON.
fn form(request: RequestBuilder, fields: &Value) -> RequestBuilder {
    let mut form = form_urlencoded::Serializer::new(String::new());
    for (name, value) in fields.as_object().into_iter().flatten() {
        let text = value
            .as_str()
            .map_or_else(|| value.to_string(), str::to_owned);
        form.append_pair(name, &text);
    }
    request
        .header(
            CONTENT_TYPE,
            "application/x-www-form-urlencoded;charset=UTF-8",
        )
        .body(form.finish())
}
