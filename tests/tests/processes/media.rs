//! Files in messages: uploads, downloads in other regions, and files that lie.

mod replicas;

use std::collections::BTreeMap;
use std::io::Cursor;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::{Carrier, Code, Group, Post, Trust, Upload};
use folkmoot_transport::tls;
use futures_util::stream;
use image::{ImageEncoder, Rgb, RgbImage};
use reqwest::header::HeaderMap;
use reqwest::{Method, StatusCode};
use serde_json::Value;
use tokio::time::sleep;

use super::api::App;
use super::node::{Cluster, Node};
use super::people::{connect, make_group, runtime};

/// EXIF metadata: the picture is rotated by 90 degrees, and the camera has a name.
const EXIF: &[u8] = b"MM\0\x2a\0\0\0\x08\0\x02\x01\x0f\0\x02\0\0\0\x0a\0\0\0\x26\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0SecretCam\0";

/// A photo that is wider than high on disk, and is shown the other way.
pub fn photo() -> Vec<u8> {
    let colours = |x: u32, y: u32| Rgb([(x % 256) as u8, (y % 256) as u8, (x * y % 251) as u8]);
    let picture = RgbImage::from_fn(1_200, 800, colours);
    let mut bytes = Vec::new();
    let mut encoder = image::codecs::jpeg::JpegEncoder::new_with_quality(&mut bytes, 90);
    encoder.set_exif_metadata(EXIF.to_vec()).expect("EXIF");
    picture.write_with_encoder(encoder).expect("a JPEG");
    bytes
}

/// Bytes in which nothing repeats.
pub fn noise(length: usize) -> Vec<u8> {
    let mut bytes = vec![0; length];
    blake3::Hasher::new().finalize_xof().fill(&mut bytes);
    bytes
}

pub fn has(bytes: &[u8], text: &str) -> bool {
    memchr::memmem::find(bytes, text.as_bytes()).is_some()
}

/// A user who speaks HTTP with a node.
pub struct Web {
    pub http: reqwest::Client,
    at: String,
    token: String,
}

impl Web {
    pub fn new(node: &Node, subject: &str) -> Self {
        let status = node.json(&["status"]);
        let pin = status["certificate"].as_str().expect("a certificate");
        let trust = Trust::Pinned(pin.parse().expect("a fingerprint"));
        let tls = tls::web_client(&trust).expect("TLS");
        let http = reqwest::Client::builder().tls_backend_preconfigured(tls);
        Self {
            http: http.build().expect("a client"),
            at: format!("https://{}/v1/media", node.at.listen),
            token: node.at.token(subject),
        }
    }

    pub async fn ask(
        &self,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
        body: Vec<u8>,
    ) -> (StatusCode, HeaderMap, Vec<u8>) {
        let request = self.http.request(method, format!("{}{path}", self.at));
        let mut request = request.bearer_auth(&self.token).body(body);
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let answer = request.send().await.expect("an answer");
        let (status, headers) = (answer.status(), answer.headers().clone());
        (status, headers, answer.bytes().await.expect("all").to_vec())
    }

    pub async fn get(&self, path: &str) -> (StatusCode, HeaderMap, Vec<u8>) {
        self.ask(Method::GET, path, &[], Vec::new()).await
    }

    /// Begins an upload. Returns its path.
    pub async fn create(&self, group: &str, size: usize, name: &str, kind: &str) -> String {
        use base64::Engine;
        let text = |text: &str| base64::engine::general_purpose::STANDARD.encode(text);
        let metadata = format!("filename {},filetype {}", text(name), text(kind));
        let headers = [
            ("upload-length", &*size.to_string()),
            ("upload-metadata", &metadata),
        ];
        let path = format!("/{group}");
        let (status, headers, body) = self.ask(Method::POST, &path, &headers, Vec::new()).await;
        assert_eq!(status, 201, "{}", String::from_utf8_lossy(&body));
        let location = headers["location"].to_str().expect("a path");
        location
            .strip_prefix("/v1/media")
            .expect("a path")
            .to_owned()
    }

    /// Sends a piece. Returns the status and how much the node has.
    pub async fn send(
        &self,
        path: &str,
        offset: usize,
        piece: &[u8],
    ) -> (StatusCode, Option<usize>) {
        let headers = [("upload-offset", &*offset.to_string())];
        let (status, headers, _) = self
            .ask(Method::PATCH, path, &headers, piece.to_vec())
            .await;
        (status, offset_of(&headers))
    }

    pub async fn upload(&self, group: &str, bytes: &[u8], name: &str, kind: &str) -> Value {
        let path = self.create(group, bytes.len(), name, kind).await;
        let sent = self.send(&path, 0, bytes).await;
        assert_eq!(sent, (StatusCode::NO_CONTENT, Some(bytes.len())));
        let (status, _, body) = self.ask(Method::POST, &path, &[], Vec::new()).await;
        assert_eq!(status, 200, "{}", String::from_utf8_lossy(&body));
        serde_json::from_slice(&body).expect("JSON")
    }
}

fn offset_of(headers: &HeaderMap) -> Option<usize> {
    headers.get("upload-offset")?.to_str().ok()?.parse().ok()
}

fn file(folder: &Path, name: &str, bytes: &[u8]) -> PathBuf {
    let path = folder.join(name);
    std::fs::write(&path, bytes).expect("a file");
    path
}

/// Waits until the file can no longer be read.
async fn disappears(group: &Group, file: &[u8]) {
    while group.download(file).await.is_ok() {
        sleep(Duration::from_millis(200)).await;
    }
}

#[test]
fn files_cross_regions() {
    let cluster = Cluster::start(&["eu", "us"], &[]);
    a_photo_is_seen_in_another_region_and_only_by_members(&cluster);
    an_upload_continues_after_a_break_and_through_another_node(&cluster);
}

fn a_photo_is_seen_in_another_region_and_only_by_members(cluster: &Cluster) {
    let folder = tempfile::tempdir().expect("a folder");
    let (eu, us) = (&cluster.nodes[0], &cluster.nodes[1]);
    let (lounge, _) = make_group(eu, "lounge", "eu");
    let (other, _) = make_group(eu, "other", "us");
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await.group(lounge);
        let bob = connect(us, "bob", Carrier::WebSocket).await.group(lounge);
        let eve = connect(us, "eve", Carrier::Quic).await;
        bob.join("bob").await.expect("the group is open");
        let mut view = bob.view().await.expect("a member");

        let photo = photo();
        let path = file(folder.path(), "beach.jpg", &photo);
        let sent = Arc::new(AtomicU64::new(0));
        let seen = Arc::clone(&sent);
        let upload = Upload::open(&path).await.expect("a file");
        let mut upload = upload.progress(move |bytes, _| seen.store(bytes, Ordering::Relaxed));
        let beach = ann.upload(&mut upload).await.expect("uploaded");
        assert_eq!(sent.load(Ordering::Relaxed), photo.len() as u64);
        assert_eq!((beach.width, beach.height), (800, 1_200), "as it is shown");
        let post = ann.post(Post::text("").attach(beach.clone())).await;
        let seq = post.expect("committed").seq;
        while view.get(seq).is_none() {
            view.next().await.expect("the view has not ended");
        }
        let message = view.get(seq).expect("bob has it").clone();
        assert_eq!(message.text, None);
        assert_eq!(message.entry.text().as_deref(), Some("[photo]"));
        assert_eq!(message.attachments, std::slice::from_ref(&beach));

        let original = bob.download(&beach.object).await.expect("a member");
        let original = original.bytes().await.expect("all of it");
        assert_eq!(original.len() as u64, beach.size);
        assert!(!has(&original, "SecretCam"));
        let reader = image::ImageReader::new(Cursor::new(&original)).with_guessed_format();
        let mut decoder = reader.expect("a format").into_decoder().expect("a JPEG");
        let turned = image::ImageDecoder::orientation(&mut decoder).expect("EXIF");
        assert_eq!(turned.to_exif(), 6);
        let preview = bob.download(&beach.thumbnail).await.expect("a member");
        let preview = preview.bytes().await.expect("all of it");
        let preview = image::load_from_memory(&preview).expect("a JPEG");
        assert_eq!((preview.width(), preview.height()), (427, 640));

        let refused = eve.group(lounge).download(&beach.object).await;
        assert_eq!(refused.expect_err("no member").code(), Some(Code::NotFound));
        let refused = eve.group(lounge).upload(&mut upload.clone()).await;
        assert_eq!(refused.expect_err("no member").code(), Some(Code::NotFound));
        let bigger = folkmoot_client::proto::Attachment {
            size: beach.size + 1,
            ..beach.clone()
        };
        let lied = ann.post(Post::text("").attach(bigger)).await;
        assert_eq!(lied.expect_err("another size").code(), Some(Code::Invalid));

        // A copy in another group stays when the original is recalled.
        let bobs = connect(us, "bob", Carrier::Quic).await.group(other);
        bobs.join("bob").await.expect("the group is open");
        let stolen = bobs.post(Post::text("").attach(beach.clone())).await;
        assert_eq!(
            stolen.expect_err("of another group").code(),
            Some(Code::Invalid)
        );
        let copy = bob.forward(seq, &bobs).await.expect("a member of both").seq;
        let copy = bobs
            .message(copy)
            .await
            .expect("an answer")
            .expect("it is there");
        assert_eq!(copy.forwarded, 1);
        ann.recall(seq).await.expect("her own");
        disappears(&ann, &beach.object).await;
        disappears(&bob, &beach.thumbnail).await;
        let copied = bobs
            .download(&copy.attachments[0].object)
            .await
            .expect("kept");
        assert_eq!(copied.bytes().await.expect("all of it"), original);

        ann.ban(connect(us, "bob", Carrier::Quic).await.user())
            .await
            .expect("an owner");
        let next = ann
            .upload(&mut Upload::open(&path).await.expect("a file"))
            .await;
        let refused = bob.download(&next.expect("uploaded").object).await;
        assert_eq!(refused.expect_err("banned").code(), Some(Code::Banned));
    });
}

fn an_upload_continues_after_a_break_and_through_another_node(cluster: &Cluster) {
    let (_, group) = make_group(&cluster.nodes[0], "lounge", "eu");
    let bytes = noise(12_000_000);
    runtime().block_on(async {
        let near = Web::new(&cluster.nodes[0], "ann");
        let far = Web::new(&cluster.nodes[1], "ann");
        let path = near
            .create(&group, bytes.len(), "numbers", "application/x-numbers")
            .await;
        let has = |web: &Web| {
            let asked = (
                web.http.clone(),
                format!("{}{path}", web.at),
                web.token.clone(),
            );
            async move {
                let (http, url, token) = asked;
                let answer = http.head(url).bearer_auth(token).send().await;
                offset_of(answer.expect("an answer").headers()).expect("an offset")
            }
        };
        // The connection breaks in the middle of a request.
        let half = bytes.len() / 2;
        let breaks = broken_body(&bytes[..half]);
        let broken = near
            .http
            .patch(format!("{}{path}", near.at))
            .bearer_auth(&near.token)
            .header("upload-offset", 0)
            .body(breaks);
        broken.send().await.expect_err("the body breaks");
        let kept = has(&near).await;
        assert!(kept > 0 && kept <= half, "{kept} of {half}");
        // A repeated piece changes nothing. It is small, because the node answers before it has
        // read the body.
        assert_eq!(
            near.send(&path, 0, &bytes[..1_000]).await.0,
            StatusCode::CONFLICT
        );
        let (status, _, body) = near.ask(Method::POST, &path, &[], Vec::new()).await;
        assert_eq!(status, 400, "{}", String::from_utf8_lossy(&body));
        // A request that never ends does not stop the next one.
        let nothing = stream::pending::<std::io::Result<Vec<u8>>>();
        let endless = near
            .http
            .patch(format!("{}{path}", near.at))
            .bearer_auth(&near.token)
            .header("upload-offset", kept)
            .body(reqwest::Body::wrap_stream(nothing));
        tokio::spawn(endless.send());
        assert_eq!(has(&near).await, kept);
        let (status, at) = far.send(&path, kept, &bytes[kept..]).await;
        assert_eq!((status, at), (StatusCode::NO_CONTENT, Some(bytes.len())));
        assert_eq!(has(&near).await, bytes.len());
        let (status, _, body) = far.ask(Method::POST, &path, &[], Vec::new()).await;
        assert_eq!(status, 200);
        let about: Value = serde_json::from_slice(&body).expect("JSON");
        let (_, _, again) = near.ask(Method::POST, &path, &[], Vec::new()).await;
        assert_eq!(body, again, "finishing it again gives the same answer");
        let object = about["object"].as_str().expect("an id");
        for web in [&near, &far] {
            let path = format!("/{group}/{object}");
            assert!(web.get(&path).await.2 == bytes);
            let range = [("range", "bytes=1048570-1048585")];
            let (status, headers, part) = web.ask(Method::GET, &path, &range, Vec::new()).await;
            assert_eq!(status, StatusCode::PARTIAL_CONTENT);
            assert_eq!(
                headers["content-range"],
                format!("bytes 1048570-1048585/{}", bytes.len())
            );
            assert_eq!(part, bytes[1_048_570..1_048_586]);
        }
    });
}

/// A body that ends with an error.
fn broken_body(start: &[u8]) -> reqwest::Body {
    let pieces: Vec<_> = start
        .chunks(64 * 1024)
        .map(|piece| Ok(piece.to_vec()))
        .collect();
    let broken = [Err(std::io::Error::other("the network is gone"))];
    reqwest::Body::wrap_stream(stream::iter(pieces.into_iter().chain(broken)))
}

/// A PNG of a few bytes that says it has these sides.
fn huge_png(side: u32) -> Vec<u8> {
    let mut bytes = Vec::new();
    let encoder = image::codecs::png::PngEncoder::new(&mut bytes);
    encoder
        .write_image(&[0; 3], 1, 1, image::ExtendedColorType::Rgb8)
        .expect("a PNG");
    bytes[16..20].copy_from_slice(&side.to_be_bytes());
    bytes[20..24].copy_from_slice(&side.to_be_bytes());
    let sum = crc32(&bytes[12..29]);
    bytes[29..33].copy_from_slice(&sum.to_be_bytes());
    bytes
}

fn crc32(bytes: &[u8]) -> u32 {
    !bytes.iter().fold(!0, |sum: u32, byte| {
        (0..8).fold(sum ^ u32::from(*byte), |sum, _| {
            (sum >> 1) ^ (0xedb8_8320 & (sum & 1).wrapping_neg())
        })
    })
}

/// Name, type and content; the name and type that the node finds, and whether pages show it.
type Lie<'a> = (&'a str, &'a str, &'a [u8], &'a str, &'a str, bool);

#[test]
fn a_node_serves_files_safely_over_http() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &["--media-file-mb", "20"], &[]);
    files_that_lie_are_only_downloaded(&node);
    uploads_and_downloads_follow_tus_and_http(&node);
    the_end_of_a_users_sessions_ends_only_the_earlier_keys_for_files(&node);
}

fn files_that_lie_are_only_downloaded(node: &Node) {
    let (_, group) = make_group(node, "lounge", "local");
    let svg = br#"<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>"#;
    let html = b"<!DOCTYPE html><script>alert(1)</script>";
    let files: &[Lie] = &[
        (
            "a.svg",
            "image/svg+xml",
            svg,
            "a.svg",
            "image/svg+xml",
            false,
        ),
        ("b.png", "image/png", html, "b.png", "text/html", false),
        (
            "c.jpg",
            "image/jpeg",
            b"hello",
            "c.jpg",
            "text/plain",
            false,
        ),
        (
            "d.png",
            "image/png",
            &huge_png(50_000),
            "d.png",
            "image/png",
            false,
        ),
        (
            "e.png",
            "text/plain",
            &huge_png(1)[..],
            "e.png",
            "image/png",
            true,
        ),
        (
            "../\r\nx\u{202e}gpj.exe",
            "text/csv",
            b"1,2",
            "xgpj.exe",
            "text/csv",
            false,
        ),
        (
            "",
            "nonsense",
            b"\0\x01\x02\x03",
            "file",
            "application/octet-stream",
            false,
        ),
    ];
    runtime().block_on(async {
        let ann = Web::new(node, "ann");
        for (name, kind, bytes, clean, found, shown) in files {
            let about = ann.upload(&group, bytes, name, kind).await;
            assert_eq!(
                (&about["name"], &about["type"]),
                (&(*clean).into(), &(*found).into())
            );
            assert_eq!(about["width"].is_u64(), *shown, "{about}");
            let object = about["object"].as_str().expect("an id");
            let (status, headers, _) = ann.get(&format!("/{group}/{object}")).await;
            let header = |name: &str| headers[name].to_str().expect("text").to_owned();
            assert_eq!(status, 200);
            assert_eq!(header("content-disposition").starts_with("inline"), *shown);
            let sent = if *shown {
                found
            } else {
                "application/octet-stream"
            };
            assert_eq!(header("content-type"), sent);
            assert_eq!(header("x-content-type-options"), "nosniff");
            assert_eq!(header("cache-control"), "private, no-store");
            assert!(header("content-security-policy").contains("sandbox"));
        }
        let size = [("upload-length", "20000001")];
        let path = format!("/{group}");
        let (status, _, body) = ann.ask(Method::POST, &path, &size, Vec::new()).await;
        assert_eq!(status, StatusCode::PAYLOAD_TOO_LARGE);
        assert!(has(&body, "a file can have 20 MB"));
        let short = ann.create(&group, 3, "short", "").await;
        let more = ann.send(&short, 0, b"more than that").await;
        assert_eq!(more.0, StatusCode::PAYLOAD_TOO_LARGE);

        // Browsers load pictures with a key in the address, which allows nothing else.
        let (status, _, key) = ann.ask(Method::POST, "/key", &[], Vec::new()).await;
        assert_eq!(status, 200);
        let key = String::from_utf8(key).expect("text");
        let about = ann.upload(&group, &huge_png(1), "f.png", "").await;
        let object = about["object"].as_str().expect("an id");
        let url = |key: &str| format!("{}/{group}/{object}?key={key}", ann.at);
        let status = async |request: reqwest::RequestBuilder| {
            request.send().await.expect("an answer").status()
        };
        assert_eq!(status(ann.http.get(url(&key))).await, 200);
        assert_eq!(status(ann.http.get(url(&format!("{key}0")))).await, 401);
        assert_eq!(status(ann.http.get(url(""))).await, 401);
        assert_eq!(
            status(ann.http.post(format!("{}/{group}?key={key}", ann.at))).await,
            401
        );
    });
}

fn the_end_of_a_users_sessions_ends_only_the_earlier_keys_for_files(node: &Node) {
    let (_, group) = make_group(node, "lounge", "local");
    runtime().block_on(async {
        let shop = App::new(node, "shop", "users");
        shop.user("ann", "Ann").await;
        let ann = Web::new(node, "ann");
        let about = ann.upload(&group, &huge_png(1), "f.png", "").await;
        let object = about["object"].as_str().expect("an id");
        let new_key = async || loop {
            let ann = Web::new(node, "ann");
            match ann.ask(Method::POST, "/key", &[], Vec::new()).await {
                (StatusCode::OK, _, key) => break String::from_utf8(key).expect("text"),
                // A token counts seconds, so it can be as old as the end of the sessions.
                _ => sleep(Duration::from_millis(100)).await,
            }
        };
        let status = async |key: &str| {
            let url = format!("{}/{group}/{object}?key={key}", ann.at);
            ann.http.get(url).send().await.expect("an answer").status()
        };

        let earlier = new_key().await;
        assert_eq!(status(&earlier).await, 200);
        assert_eq!(shop.delete("/v1/users/sub:ann/sessions").await.0, 204);
        assert_eq!(status(&earlier).await, 401);
        assert_eq!(status(&new_key().await).await, 200);
    });
}

fn uploads_and_downloads_follow_tus_and_http(node: &Node) {
    let (_, group) = make_group(node, "lounge", "local");
    runtime().block_on(async {
        let ann = Web::new(node, "ann");
        let ask = async |method, path: &str, headers: &[(&str, &str)]| {
            ann.ask(method, path, headers, Vec::new()).await
        };
        let (to, length) = (format!("/{group}"), ("upload-length", "5"));
        let (status, headers, _) = ask(Method::POST, &to, &[length]).await;
        assert!(status == 201 && headers.contains_key("upload-expires"));
        let old = [length, ("tus-resumable", "0.2.2")];
        let (status, headers, _) = ask(Method::POST, &to, &old).await;
        assert!(status == 412 && headers["tus-version"] == "1.0.0");

        let path = ann.create(&group, 5, "hello.txt", "").await;
        let offset = ("upload-offset", "0");
        let text = [offset, ("content-type", "text/plain")];
        assert_eq!(ask(Method::PATCH, &path, &text).await.0, 415);
        let patch = [offset, ("x-http-method-override", "PATCH")];
        let (status, headers, _) = ann.ask(Method::POST, &path, &patch, "hel".into()).await;
        assert!(status == 204 && offset_of(&headers) == Some(3));
        let delete = [("x-http-method-override", "DELETE")];
        assert_eq!(ask(Method::POST, &path, &delete).await.0, 204);
        assert_eq!(ask(Method::HEAD, &path, &[]).await.0, 404);

        let about = ann.upload(&group, b"hello", "hello.txt", "").await;
        let path = format!("/{group}/{}", about["object"].as_str().expect("an id"));
        let (status, headers, _) = ask(Method::HEAD, &path, &[("range", "bytes=0-1")]).await;
        assert!(status == 200 && headers["content-length"] == "5");
        for (condition, status) in [(("if-none-match", "*"), 304), (("if-match", "\"x\""), 412)] {
            assert_eq!(ask(Method::GET, &path, &[condition]).await.0, status);
        }
        for (method, path, wanted) in [(Method::PUT, &*path, 405), (Method::GET, "/a/b/c", 404)] {
            let (status, headers, body) = ask(method, path, &[]).await;
            let error: Value = serde_json::from_slice(&body).expect("JSON");
            assert!(status == wanted && error["message"].is_string(), "{error}");
            assert!(status != 405 || headers.contains_key("allow"));
        }
        let anonymous = ann.http.get(format!("{}{path}", ann.at)).send().await;
        let anonymous = anonymous.expect("an answer");
        let challenge = &anonymous.headers()["www-authenticate"];
        assert!(anonymous.status() == 401 && challenge.as_bytes().starts_with(b"Bearer"));
    });
}

/// Starts an S3 server for small objects. Returns its address.
pub async fn small_s3() -> String {
    use axum::extract::Path;
    use axum::http::Uri;
    let objects = Arc::new(Mutex::new(BTreeMap::new()));
    let answer = move |method: Method, uri: Uri, Path(name): Path<String>, body: Bytes| {
        let mut objects = objects.lock().expect("no panic");
        let query = uri.query().unwrap_or_default();
        let (status, body) = match method {
            Method::PUT => (StatusCode::OK, objects.insert(name, body).and(None)),
            Method::DELETE => (StatusCode::NO_CONTENT, objects.remove(&name).and(None)),
            // The only list that it answers.
            _ if query.contains("prefix=runs") => {
                let list = Bytes::from_static(b"<ListBucketResult></ListBucketResult>");
                (StatusCode::OK, Some(list))
            }
            _ if objects.contains_key(&name) => (StatusCode::OK, objects.get(&name).cloned()),
            _ => (StatusCode::NOT_FOUND, None),
        };
        std::future::ready((status, [("etag", "\"1\"")], body.unwrap_or_default()))
    };
    let routes = axum::Router::new().route("/{*name}", axum::routing::any(answer));
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await;
    let listener = listener.expect("a port");
    let address = format!("http://{}", listener.local_addr().expect("an address"));
    tokio::spawn(async move { axum::serve(listener, routes).await });
    address
}

#[test]
fn a_recalled_file_leaves_s3_although_its_node_was_removed() {
    let (runtime, folder) = (runtime(), tempfile::tempdir().expect("a folder"));
    let s3 = runtime.block_on(small_s3());
    let bucket = ["--s3-bucket", "files", "--s3-endpoint", &s3];
    let key = ["--s3-key-id", "key", "--s3-secret", "secret"];
    let flags = [&bucket[..], &key, &["--voters", "1"]].concat();
    let mut cluster = Cluster::start(&["eu", "eu"], &flags);
    let (lounge, _) = make_group(&cluster.nodes[0], "lounge", "eu");
    let (scan, seq) = runtime.block_on(async {
        let ann = connect(&cluster.nodes[1], "ann", Carrier::Quic).await;
        let (ann, path) = (ann.group(lounge), file(folder.path(), "scan", b"passport"));
        let mut upload = Upload::open(&path).await.expect("a file");
        let scan = ann.upload(&mut upload).await.expect("uploaded");
        let post = ann.post(Post::text("").attach(scan.clone())).await;
        (scan, post.expect("committed").seq)
    });
    cluster.nodes[0].json(&["node", "decommission", "2"]);
    cluster.nodes.truncate(1);
    runtime.block_on(async {
        let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        let ann = ann.group(lounge);
        ann.download(&scan.object).await.expect("S3 has it");
        ann.recall(seq).await.expect("her own");
        disappears(&ann, &scan.object).await;
    });
}
