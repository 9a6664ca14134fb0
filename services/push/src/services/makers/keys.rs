//! Parses the setting `push_makers`. Errors never quote it, because it contains secrets.

use std::collections::BTreeMap;

use folkmoot_outgoing::Caller;
use folkmoot_outgoing::reqwest::Url;
use serde_json::{Map, Value};

use super::{BRANDS, Brand, MAKERS};

/// The settings for one maker.
pub(super) struct Keys {
    texts: BTreeMap<&'static str, String>,
    pub url: Url,
    pub login_url: Url,
    /// Extra fields that the operator adds to each notification.
    pub fields: Map<String, Value>,
}

impl Keys {
    /// The value of one of the maker's required settings, such as `app_id`; empty if there is none.
    pub fn text(&self, name: &str) -> &str {
        self.texts.get(name).map_or("", String::as_str)
    }
}

/// The names of the settings that the operator must give for this maker.
fn needed(brand: Brand) -> &'static [&'static str] {
    match brand {
        Brand::Huawei => &["app_id", "app_secret"],
        Brand::Honor => &["app_id", "client_id", "client_secret"],
        Brand::Xiaomi => &["app_secret", "package", "channel_id"],
        Brand::Oppo => &["app_key", "master_secret", "channel_id"],
        Brand::Vivo => &["app_id", "app_key", "app_secret"],
    }
}

/// Returns the maker's server for notifications, and its server for logins if that is a different
/// one.
fn servers(brand: Brand) -> (&'static str, Option<&'static str>) {
    match brand {
        Brand::Huawei => (
            "https://push-api.cloud.huawei.com",
            Some("https://oauth-login.cloud.huawei.com"),
        ),
        Brand::Honor => (
            "https://push-api.cloud.honor.com",
            Some("https://iam.developer.honor.com"),
        ),
        Brand::Xiaomi => ("https://api.xmpush.xiaomi.com", None),
        Brand::Oppo => ("https://api-push-cn.heytapmobi.com", None),
        Brand::Vivo => ("https://api-push.vivo.com.cn", None),
    }
}

pub(super) fn read(text: &str, caller: &Caller) -> Result<Vec<(Brand, Keys)>, String> {
    let parsed = serde_json::from_str::<BTreeMap<String, Map<String, Value>>>(text);
    let parsed = parsed.map_err(|error| {
        let (line, column) = (error.line(), error.column());
        format!("it must be JSON with an object for each maker (line {line}, column {column})")
    })?;
    let mut all = Vec::new();
    for (name, given) in parsed {
        let Some(brand) = BRANDS.into_iter().find(|brand| brand.name() == name) else {
            return Err(format!("the only makers are {}", MAKERS.join(", ")));
        };
        let keys = read_one(brand, given, caller).map_err(|why| format!("{name} {why}"))?;
        all.push((brand, keys));
    }
    Ok(all)
}

fn read_one(brand: Brand, mut given: Map<String, Value>, caller: &Caller) -> Result<Keys, String> {
    let mut texts = BTreeMap::new();
    for &name in needed(brand) {
        let text = match given.remove(name) {
            Some(Value::String(text)) => text.trim().to_owned(),
            Some(Value::Number(number)) => number.to_string(),
            _ => String::new(),
        };
        if text.is_empty() || text.contains(char::is_control) {
            return Err(format!("needs `{name}`, as one line of text"));
        }
        if name == "app_id" && text.parse::<u64>().is_err() {
            return Err("needs a number as `app_id`".to_owned());
        }
        texts.insert(name, text);
    }
    let fields = match given.remove("fields") {
        Some(Value::Object(fields)) => fields,
        Some(_) => return Err("needs an object as `fields`".to_owned()),
        None => Map::new(),
    };
    let own_url = given.remove("url");
    if !given.is_empty() {
        return Err(format!(
            "takes only {}, url and fields",
            needed(brand).join(", ")
        ));
    }
    let (url, login_url) = match &own_url {
        Some(url) => (url.as_str().unwrap_or_default(), None),
        None => servers(brand),
    };
    match (caller.check(url), caller.check(login_url.unwrap_or(url))) {
        (Ok(url), Ok(login_url)) => Ok(Keys {
            texts,
            url,
            login_url,
            fields,
        }),
        _ => Err("needs a `url` that begins with https:// or http://".to_owned()),
    }
}
