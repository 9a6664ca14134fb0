//! Files through a real nginx, with the configuration of the manual.

use std::collections::BTreeSet;
use std::fs;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::process::{Child, Command};

use folkmoot_client::{Carrier, Post, Upload};
use folkmoot_demo::ports;
use folkmoot_wire::{ObjectId, limits};
use futures_util::future::join_all;
use reqwest::Method;
use serde_json::Value;

use super::full_size;
use super::media::{Web, has};
use super::node::{Cluster, Node, until};
use super::people::{connect, make_group, runtime};

const MANUAL: &str = include_str!("../../../docs/operating/cdn.md");
const ENSURE_NGINX: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../scripts/ensure-nginx.sh");
const ASKS_FOR_OFFER: &[(&str, &str)] = &[("accept", "application/vnd.folkmoot.cdn+json")];

struct Nginx(Child);

impl Nginx {
    /// `folder` has the certificate of the node. Clients come without TLS.
    fn start(folder: &Path, listen: SocketAddr, node: &Node) -> Self {
        let (_, site) = MANUAL.split_once("```nginx").expect("a configuration");
        let mut site = site.split_once("```").expect("its end").0.to_owned();
        for (theirs, ours) in [
            ("chat.example.org:443", node.at.listen.as_str()),
            ("443 ssl", listen.to_string().as_str()),
            ("/var/cache/folkmoot-cdn", "cache"),
            ("/etc/folkmoot/files", "own"),
            ("/etc/ssl/certs/ca-certificates.crt", "own.pem"),
            ("access_log off", "access_log requests.log parts"),
        ] {
            assert!(site.contains(theirs), "{theirs}");
            site = site.replace(theirs, ours);
        }
        // One process, which keeps its user and ends when it is killed.
        let config = format!(
            "daemon off; master_process off; pid nginx.pid; error_log stderr; user root;
            events {{}}
            http {{
                client_body_temp_path tmp1; proxy_temp_path tmp2; fastcgi_temp_path tmp3;
                uwsgi_temp_path tmp4; scgi_temp_path tmp5; access_log off;
                log_format parts '$upstream_cache_status $status $uri $http_range [$http_authorization]';
                {site}
            }}"
        );
        fs::write(folder.join("nginx.conf"), config).expect("written");
        let found = Command::new(ENSURE_NGINX)
            .output()
            .expect("the script runs");
        assert!(found.status.success(), "{found:?}");
        let process = Command::new(String::from_utf8_lossy(&found.stdout).trim())
            .args(["-e", "stderr", "-c", "nginx.conf", "-p"])
            .arg(folder)
            .spawn();
        let mut nginx = Self(process.expect("nginx is installed"));
        until("nginx listens", || {
            assert_eq!(nginx.0.try_wait().expect("a process"), None);
            TcpStream::connect(listen).ok()
        });
        nginx
    }
}

impl Drop for Nginx {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Waits until nginx has logged `count` requests with this status, and returns them.
fn logged(folder: &Path, status: &str, count: usize) -> Vec<String> {
    until("the requests in the log of nginx", || {
        let log = fs::read_to_string(folder.join("requests.log")).ok()?;
        let mut lines: Vec<String> = log.lines().map(str::to_owned).collect();
        lines.retain(|line| line.split(' ').nth(1) == Some(status));
        (lines.len() >= count).then_some(lines)
    })
}

#[test]
fn many_members_load_a_video_that_the_node_sends_once() {
    let member_count = if full_size() { 100 } else { 20 };
    let temporary = tempfile::tempdir().expect("a folder");
    let folder = temporary.path();
    let write = |name: &str, bytes: &[u8]| {
        fs::write(folder.join(name), bytes).expect("written");
        folder.join(name).display().to_string()
    };
    let names = ["chat.example.org", "127.0.0.1"].map(str::to_owned);
    let own = rcgen::generate_simple_self_signed(names).expect("made");
    let certificate = write("own.pem", own.cert.pem().as_bytes());
    let key = write("own.key", own.signing_key.serialize_pem().as_bytes());
    let listen = ports::free().expect("a port");
    let cdn = format!("http://{listen}");
    let flags = [
        "--media-url",
        &cdn,
        "--certificate",
        &certificate,
        "--certificate-key",
        &key,
    ];
    let mut cluster = Cluster::start(&["local"], &flags);
    let node = cluster.nodes.remove(0);
    let nginx = Nginx::start(folder, listen, &node);
    let (lounge, _) = make_group(&node, "lounge", "local");
    let mut video = b"\x1a\x45\xdf\xa3".to_vec();
    video.extend((0..300_000u32).flat_map(u32::to_le_bytes));
    let path = write("talk.webm", &video);

    runtime().block_on(async {
        let ann = connect(&node, "ann", Carrier::Quic).await.group(lounge);
        let mut upload = Upload::open(&path).await.expect("a file");
        let file = ann.upload(&mut upload).await.expect("uploaded");
        let post = ann.post(Post::text("").attach(file.clone())).await;
        post.expect("committed");
        let mut members = Vec::new();
        for number in 0..member_count {
            let name = format!("member{number}");
            let member = connect(&node, &name, Carrier::Quic).await.group(lounge);
            member.join(name.as_str()).await.expect("the group is open");
            members.push(member);
        }
        for together in members.chunks(10) {
            let begun = join_all(together.iter().map(|one| one.download_file(&file))).await;
            let loading = begun.into_iter().map(|one| one.expect("a member").bytes());
            for bytes in join_all(loading).await {
                assert!(bytes.expect("all of it") == video);
            }
        }
        let parts = video.len().div_ceil(limits::MEDIA_PART);
        let mut requests = logged(folder, "206", member_count * parts);
        assert!(requests.iter().all(|line| line.ends_with("[-]")), "a token");
        requests.retain(|line| !line.starts_with("HIT"));
        let different: BTreeSet<_> = requests.iter().collect();
        assert_eq!(different.len(), requests.len(), "{requests:?}");
        // The address changes once an hour, which may be now.
        assert!(requests.len() <= 2 * parts, "{requests:?}");

        let object = ObjectId::from_slice(&file.object).expect("an id");
        let path = format!("/{lounge}/{object}");
        let (web, eve) = (Web::new(&node, "ann"), Web::new(&node, "eve"));
        let (status, _, body) = eve
            .ask(Method::GET, &path, ASKS_FOR_OFFER, Vec::new())
            .await;
        assert_eq!(status, 404);
        assert!(!has(&body, "/v1/cached"));
        assert!(web.get(&path).await.2 == video, "for older SDKs");
        let (_, headers, body) = web
            .ask(Method::GET, &path, ASKS_FOR_OFFER, Vec::new())
            .await;
        assert_eq!(headers["cache-control"], "no-store");
        let offer: Value = serde_json::from_slice(&body).expect("JSON");
        let url = offer["url"].as_str().expect("an address");

        // A player asks for any range, and a browser may ask for permission first.
        let request = web.http.get(url).header("range", "bytes=1000000-");
        let answer = request.send().await.expect("an answer");
        assert_eq!(answer.status(), 206);
        assert_eq!(answer.headers()["access-control-allow-origin"], "*");
        assert_eq!(answer.headers()["x-content-type-options"], "nosniff");
        assert!(answer.bytes().await.expect("all of it") == video[1_000_000..]);
        let request = web.http.request(Method::OPTIONS, url);
        let answer = request.send().await.expect("an answer");
        assert_eq!(answer.status(), 204);
        assert_eq!(answer.headers()["access-control-allow-headers"], "range");

        let (signed, proof) = url.rsplit_once('/').expect("a proof");
        let altered = format!("{signed}0/{proof}");
        for (url, status) in [
            (altered.clone(), 403_u16),
            (altered, 403),
            (format!("{cdn}/v1/media{path}"), 404),
            (format!("{cdn}/v1/edges"), 404),
        ] {
            let answer = web.http.get(&url).send().await.expect("an answer");
            assert_eq!(answer.status(), status, "{url}");
            assert_eq!(answer.headers()["cache-control"], "no-store", "{url}");
        }
        let refusals = logged(folder, "403", 2);
        assert!(refusals.iter().all(|line| line.starts_with("MISS")));

        // The CDN goes away in the middle of a download.
        let mut download = ann.download_file(&file).await.expect("a member");
        let first = download.next().await.expect("a part").expect("not the end");
        drop(nginx);
        let rest = download.bytes().await.expect("from the node");
        assert!([&first[..], &rest[..]].concat() == video);
    });
}
