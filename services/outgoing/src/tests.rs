//! Calls to a server on this machine.

use std::assert_matches;
use std::convert::Infallible;
use std::future::pending;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use axum::routing::{any, get};
use futures_util::stream;
use reqwest::Method;

use super::*;

const WAIT: Duration = Duration::from_secs(60);

/// A server with answers that cause trouble. Returns its port.
async fn serve() -> u16 {
    // Another test may have installed it.
    crate::install_crypto_provider();
    let endless = || async {
        let part = || Some((Ok::<_, Infallible>(vec![b'x'; 10_000]), ()));
        Body::from_stream(stream::unfold((), move |()| async move { part() }))
    };
    let elsewhere = || async {
        let to = [(header::LOCATION, "/fine")];
        (StatusCode::TEMPORARY_REDIRECT, to).into_response()
    };
    let busy = || async {
        let wait = [(header::RETRY_AFTER, "7")];
        (StatusCode::TOO_MANY_REQUESTS, wait).into_response()
    };
    let content_type =
        |headers: HeaderMap| async move { headers[CONTENT_TYPE].to_str().unwrap().to_owned() };
    let agent = |headers: HeaderMap| async move {
        headers[header::USER_AGENT].to_str().unwrap().to_owned()
    };
    let routes = Router::new()
        .route("/agent", get(agent))
        .route("/fine", any(|| async { "fine" }))
        .route("/type", any(content_type))
        .route("/endless", get(endless))
        .route("/elsewhere", get(elsewhere))
        .route("/busy", get(busy))
        .route("/never", get(pending::<StatusCode>));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move { axum::serve(listener, routes).await });
    port
}

async fn get_from(caller: &Caller, url: &str) -> Result<Answer, CallError> {
    let url = url.parse().unwrap();
    caller.send(caller.request(Method::GET, url)).await
}

#[tokio::test]
async fn an_answer_is_limited_and_leads_nowhere_else() {
    let port = serve().await;
    let caller = Caller::new(Reach::Anywhere, WAIT).unwrap();
    let at = |path: &str| format!("http://127.0.0.1:{port}/{path}");
    let fine = get_from(&caller, &at("fine")).await.unwrap();
    assert_eq!(&fine.body().await[..], b"fine");
    let endless = get_from(&caller, &at("endless")).await.unwrap();
    assert_eq!(endless.status(), StatusCode::OK);
    assert_eq!(endless.body().await.len(), ANSWER_MAX);
    let elsewhere = get_from(&caller, &at("elsewhere")).await.unwrap();
    assert_eq!(elsewhere.status(), StatusCode::TEMPORARY_REDIRECT);
    let busy = get_from(&caller, &at("busy")).await.unwrap();
    assert_eq!(busy.retry_after(), Some(Duration::from_secs(7)));
    let hurried = Caller::new(Reach::Anywhere, Duration::from_millis(200)).unwrap();
    let never = get_from(&hurried, &at("never")).await.unwrap_err();
    assert_matches!(never, CallError::Http(_), "{never}");
}

#[tokio::test]
async fn addresses_that_are_not_public_need_a_permission() {
    let port = serve().await;
    let public = Caller::new(Reach::Public(Networks::default()), WAIT).unwrap();
    let allowed = Reach::Public("127.0.0.0/8,::1".parse().unwrap());
    let allowed = Caller::new(allowed, WAIT).unwrap();
    for host in ["127.0.0.1", "localhost", "[::ffff:127.0.0.1]", "2130706433"] {
        let url = format!("http://{host}:{port}/fine");
        let refused = get_from(&public, &url).await.unwrap_err();
        assert_matches!(refused, CallError::Refused(_), "{host}: {refused}");
        // A machine without IPv6 cannot reach the mapped address.
        if !host.starts_with('[') {
            let answer = get_from(&allowed, &url).await;
            assert_eq!(answer.unwrap().status(), StatusCode::OK, "{host}");
        }
    }
    for wrong in ["ftp://example.org", "example.org", "", "http://"] {
        assert_matches!(public.check(wrong), Err(CallError::Url), "{wrong}");
    }
}

#[tokio::test]
async fn neither_a_name_nor_an_address_leads_to_this_node() {
    let (own, other) = (serve().await, serve().await);
    let networks: Networks = "127.0.0.0/8".parse().unwrap();
    let networks = networks.without([([127, 0, 0, 1], own).into()]);
    let caller = Caller::new(Reach::Public(networks.clone()), WAIT).unwrap();
    for host in ["127.0.0.1", "localhost", "2130706433"] {
        let refused = get_from(&caller, &format!("http://{host}:{own}/fine")).await;
        assert_matches!(
            refused,
            Err(CallError::OwnSocket(_) | CallError::Refused(_)),
            "{host}: {refused:?}"
        );
        let answer = get_from(&caller, &format!("http://{host}:{other}/fine")).await;
        assert_eq!(answer.unwrap().status(), StatusCode::OK, "{host}");
    }
    let broker = networks.check_address(&format!("127.0.0.1:{own}")).await;
    assert_matches!(broker, Err(CallError::OwnSocket(_)));
}

#[tokio::test]
async fn a_call_names_the_program() {
    let url = format!("http://127.0.0.1:{}/agent", serve().await);
    let caller = Caller::new(Reach::Public("127.0.0.1".parse().unwrap()), WAIT).unwrap();
    let answer = get_from(&caller, &url).await.unwrap();
    assert!(answer.body().await.starts_with(b"folkmoot/"));
}

#[tokio::test]
async fn a_proxy_takes_only_calls_to_the_internet_and_is_no_way_around_the_guard() {
    let port = serve().await;
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let at = format!("http://{}", listener.local_addr().unwrap());
    let routes = Router::new().fallback(|| async { "proxied" });
    tokio::spawn(async move { axum::serve(listener, routes).await });
    let client = Client::builder().proxy(reqwest::Proxy::all(&at).unwrap());
    let proxy = Proxy {
        rules: Arc::new(
            Matcher::builder()
                .all(at.as_str())
                .no("direct.invalid")
                .build_strict()
                .unwrap(),
        ),
        client: client.build().unwrap(),
    };
    let caller = |networks: &str| Caller {
        proxy: Some(proxy.clone()),
        ..Caller::new(Reach::PublicOrProxy(networks.parse().unwrap()), WAIT).unwrap()
    };
    // This machine has no address for the name, which is too long to ask a name server.
    let url = format!("http://{}.invalid/fine", "a".repeat(64));
    let far = get_from(&caller(""), &url).await;
    assert_eq!(&far.unwrap().body().await[..], b"proxied");
    let excepted = "http://direct.invalid/".parse().unwrap();
    assert!(!proxy.takes(&excepted, &Networks::default()).await);
    for host in ["127.0.0.1", "localhost"] {
        let url = format!("http://{host}:{port}/fine");
        let refused = get_from(&caller(""), &url).await.unwrap_err();
        assert_matches!(refused, CallError::Refused(_), "{refused}");
        let listed = get_from(&caller("127.0.0.1"), &url).await;
        assert_eq!(&listed.unwrap().body().await[..], b"fine");
    }
    let for_users = Caller::new(Reach::Public(Networks::default()), WAIT);
    assert!(for_users.unwrap().proxy.is_none());
}

#[tokio::test]
async fn a_signed_call_says_that_it_is_a_cloud_event() {
    let url = format!("http://127.0.0.1:{}/type", serve().await);
    let caller = Caller::new(Reach::Anywhere, WAIT).unwrap();
    let key = SigningKey::parse(&SigningKey::secret(&[7; 32])).unwrap();
    let url = caller.check(&url).unwrap();
    let answer = caller.signed(&url, &key, "id", "{}".into()).await.unwrap();
    assert_eq!(&answer.body().await[..], b"application/cloudevents+json");
}

#[test]
fn a_pause_has_seconds_or_a_date() {
    let now = httpdate::parse_http_date("Sun, 06 Nov 1994 08:49:00 GMT").unwrap();
    let behind = Some("Sun, 06 Nov 1994 08:48:00 GMT");
    for (text, sent, seconds) in [
        ("120", None, Some(120)),
        ("Sun, 06 Nov 1994 08:49:37 GMT", None, Some(37)),
        ("Sunday, 06-Nov-94 08:49:37 GMT", None, Some(37)),
        ("Sun Nov  6 08:49:37 1994", None, Some(37)),
        ("Sun, 06 Nov 1994 08:49:37 GMT", behind, Some(97)),
        ("Sun, 06 Nov 1994 08:00:00 GMT", None, Some(0)),
        ("soon", None, None),
    ] {
        let mut headers = HeaderMap::new();
        headers.insert(RETRY_AFTER, text.parse().unwrap());
        if let Some(sent) = sent {
            headers.insert(DATE, sent.parse().unwrap());
        }
        let expected = seconds.map(Duration::from_secs);
        assert_eq!(retry_after(&headers, now), expected, "{text}");
    }
}
