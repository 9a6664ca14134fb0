//! Previews of pages on servers that each test starts on this machine.

use std::convert::Infallible;
use std::io::Cursor;
use std::sync::atomic::{AtomicUsize, Ordering};

use axum::Router;
use axum::body::Body;
use axum::response::{Html, Redirect};
use axum::routing::get;
use folkmoot_wire::link_preview;
use folkmoot_wire::proto::Content;
use futures_util::{StreamExt, stream};
use image::{ImageFormat, Rgb, RgbImage};

use super::*;

/// Returns the address of the server.
async fn serve(ip: &str, routes: Router) -> String {
    let listener = tokio::net::TcpListener::bind((ip, 0)).await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(async move { axum::serve(listener, routes).await });
    address
}

/// A server with a page at every path, and the number of its calls.
async fn counting(ip: &str) -> (String, Arc<AtomicUsize>) {
    let calls = Arc::new(AtomicUsize::new(0));
    let counter = Arc::clone(&calls);
    let page = move || {
        counter.fetch_add(1, Ordering::Relaxed);
        async { Html("<title>Private</title>") }
    };
    (serve(ip, Router::new().fallback(page)).await, calls)
}

fn allowing(networks: &str) -> Previews {
    // Another test may have installed it.
    folkmoot_outgoing::install_crypto_provider();
    Previews::new(networks.parse().unwrap()).unwrap()
}

/// A picture of noise, which is hard to compress.
fn png(width: u32, height: u32) -> Vec<u8> {
    let noise = |x: u32, y: u32| {
        let [r, g, b, _] = (x * x * 7_919 + y * y * 10_007)
            .wrapping_mul(0x9e37_79b1)
            .to_be_bytes();
        Rgb([r, g, b])
    };
    let mut bytes = Cursor::new(Vec::new());
    RgbImage::from_fn(width, height, noise)
        .write_to(&mut bytes, ImageFormat::Png)
        .unwrap();
    bytes.into_inner()
}

fn with_picture(address: &str) -> Html<String> {
    Html(format!(
        "<title>Tea</title><meta property=og:image content='{address}'>"
    ))
}

#[tokio::test]
async fn a_page_behind_a_redirect_gives_a_preview_that_fits_into_a_message() {
    let routes = Router::new()
        .route("/short", get(async || Redirect::permanent("/shop/tea")))
        .route("/shop/tea", get(async || with_picture("cup.png")))
        .route(
            "/shop/cup.png",
            get(async || ([(CONTENT_TYPE, "image/png")], png(300, 280))),
        );
    let (site, previews) = (serve("127.0.0.1", routes).await, allowing("127.0.0.1"));
    for (path, title) in [("short", "Tea"), ("shop/cup.png", "")] {
        let url = format!("{site}/{path}");
        let preview = previews.preview(&url).await.unwrap().expect(path);
        assert_eq!(
            (preview.url.as_str(), preview.title.as_str()),
            (url.as_str(), title)
        );
        assert!(image::load_from_memory(&preview.picture).is_ok(), "{path}");
        let content = Content {
            text: url,
            preview: Some(preview),
            ..Content::default()
        };
        link_preview::check_content(&content).unwrap();
    }
}

#[tokio::test]
async fn no_link_redirect_or_picture_leads_to_a_private_address() {
    let (private, calls) = counting("127.0.0.2").await;
    let (target, picture) = (private.clone(), private.clone());
    let routes = Router::new()
        .route(
            "/redirect",
            get(move || async move { Redirect::temporary(&target) }),
        )
        .route(
            "/picture",
            get(move || async move { with_picture(&picture) }),
        );
    let (site, previews) = (serve("127.0.0.1", routes).await, allowing("127.0.0.1"));
    for url in [private.clone(), format!("{site}/redirect")] {
        assert_eq!(previews.preview(&url).await.unwrap(), None, "{url}");
    }
    let preview = previews
        .preview(&format!("{site}/picture"))
        .await
        .unwrap()
        .unwrap();
    assert_eq!((preview.title.as_str(), preview.picture.len()), ("Tea", 0));
    assert_eq!(calls.load(Ordering::Relaxed), 0);
    let allowed = allowing("127.0.0.1,127.0.0.2");
    let preview = allowed.preview(&format!("{site}/redirect")).await.unwrap();
    assert_eq!(
        preview.unwrap().title,
        "Private",
        "only the guard was in the way"
    );

    let (local, calls) = counting("127.0.0.1").await;
    let by_default = allowing("");
    for host in ["127.0.0.1", "localhost", "2130706433", "[::ffff:127.0.0.1]"] {
        let url = local.replace("127.0.0.1", host);
        assert_eq!(by_default.preview(&url).await.unwrap(), None, "{url}");
    }
    let with_password = local.replace("//", "//ann:secret@");
    assert_eq!(previews.preview(&with_password).await.unwrap(), None);
    assert_eq!(calls.load(Ordering::Relaxed), 0);
}

#[tokio::test]
async fn gigabytes_scripts_and_circles_cost_little() {
    static SENT: AtomicUsize = AtomicUsize::new(0);
    static PART: [u8; 1 << 16] = [b'x'; 1 << 16];
    let gigabyte = |content_type: &'static str| {
        get(move || async move {
            let start = stream::iter([Bytes::from(
                "<title>Large</title><meta name=og:image content=/large.png>",
            )]);
            let rest = stream::repeat(Bytes::from_static(&PART)).take(1 << 14);
            let parts = start.chain(rest).map(|part| {
                SENT.fetch_add(part.len(), Ordering::Relaxed);
                Ok::<_, Infallible>(part)
            });
            ([(CONTENT_TYPE, content_type)], Body::from_stream(parts))
        })
    };
    let svg = "<svg xmlns='http://www.w3.org/2000/svg'><script>alert(1)</script></svg>";
    let routes = Router::new()
        .route("/large", gigabyte("text/html"))
        .route("/large.png", gigabyte("image/png"))
        .route("/script.js", gigabyte("text/javascript"))
        .route(
            "/script.svg",
            get(move || async move { ([(CONTENT_TYPE, "image/svg+xml")], svg) }),
        )
        .route(
            "/to-script",
            get(async || Redirect::temporary("javascript:alert(1)")),
        )
        .route("/circle", get(async || Redirect::temporary("/circle")));
    let (site, previews) = (serve("127.0.0.1", routes).await, allowing("127.0.0.1"));
    let preview = previews
        .preview(&format!("{site}/large"))
        .await
        .unwrap()
        .unwrap();
    assert_eq!(
        (preview.title.as_str(), preview.picture.len()),
        ("Large", 0)
    );
    for path in [
        "large.png",
        "script.js",
        "script.svg",
        "to-script",
        "circle",
        "missing",
    ] {
        assert_eq!(
            previews.preview(&format!("{site}/{path}")).await.unwrap(),
            None,
            "{path}"
        );
    }
    // The buffers of the sockets take some megabytes of each answer.
    let sent = SENT.load(Ordering::Relaxed);
    assert!(sent < 100 << 20, "{sent} bytes");
}

#[test]
fn a_picture_with_too_many_or_too_few_pixels_is_left_out() {
    assert_eq!(picture::shrink(&png(1, 1)), None);
    let mut jpeg = picture::shrink(&png(32, 32)).unwrap().to_vec();
    let frame = jpeg
        .windows(2)
        .position(|marker| marker == [0xff, 0xc0])
        .unwrap();
    jpeg[frame + 5..frame + 9].copy_from_slice(&[0x20, 0, 0x20, 0]);
    assert_eq!(picture::shrink(&jpeg), None, "8,192 pixels a side");
}
