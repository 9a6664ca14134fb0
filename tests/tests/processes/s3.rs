//! The stores for files: a folder, and an S3 server that checks signatures.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use folkmoot_client::{Carrier, Post, Upload};
use folkmoot_demo::ports;
use folkmoot_demo::supervisor::Process;
use folkmoot_object_store::{Bucket, Objects};
use reqwest::{Method, StatusCode};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::watch;

use super::media::{Web, has, noise};
use super::node::{Cluster, Node, until};
use super::people::{connect, make_group, runtime};

pub const BUCKET: &str = "files";
/// How the server decides what an unsigned request is about.
const UNSIGNED: &str = "AWS4-HMAC-SHA256 Credential=none/20260101/us-east-1/iam/aws4_request, \
                        SignedHeaders=host, Signature=none";
const ALL_OF_S3: &str = r#"{"Version": "2012-10-17", "Statement":
    {"Effect": "Allow", "Action": "s3:*", "Resource": "*"}}"#;

/// A running server with an empty bucket. Dropping it kills the process.
pub struct S3 {
    _process: Process,
    /// The URL of the server.
    pub at: String,
    /// The id and the secret of a key for the bucket.
    pub key: [String; 2],
}

fn program() -> PathBuf {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let found = Command::new(root.join("scripts/ensure-python.sh"))
        .args(["s3", "moto[server]==5.2.7"])
        .stderr(Stdio::inherit())
        .output();
    let found = found.expect("the script runs");
    assert!(found.status.success(), "the S3 server cannot be installed");
    let programs = String::from_utf8(found.stdout).expect("a path");
    Path::new(programs.trim()).join("moto_server")
}

impl S3 {
    pub async fn start(folder: &Path) -> Self {
        let at = ports::free().expect("a port");
        let log = std::fs::File::create(folder.join("log")).expect("a log");
        let process = Command::new(program())
            .args(["-H", "127.0.0.1", "-p", &at.port().to_string()])
            // It checks signatures after the requests that `prepare` sends.
            .env("INITIAL_NO_AUTH_ACTION_COUNT", "4")
            .stdout(log.try_clone().expect("a log"))
            .stderr(log)
            .spawn()
            .expect("the server runs");
        until("the S3 server", || std::net::TcpStream::connect(at).ok());
        let mut s3 = Self {
            _process: process.into(),
            at: format!("http://{at}"),
            key: Default::default(),
        };
        s3.prepare().await;
        s3
    }

    /// Creates the bucket and a key for it.
    async fn prepare(&mut self) {
        self.administer("CreateUser", &[]).await;
        let key = self.administer("CreateAccessKey", &[]).await;
        let policy = [("PolicyName", "files"), ("PolicyDocument", ALL_OF_S3)];
        self.administer("PutUserPolicy", &policy).await;
        self.key = ["AccessKeyId", "SecretAccessKey"].map(|name| {
            let (_, rest) = key.split_once(&format!("<{name}>")).expect("a key");
            rest.split_once('<').expect("XML").0.to_owned()
        });
        let bucket = format!("{}/{BUCKET}", self.at);
        let made = reqwest::Client::new().put(bucket).send().await;
        assert!(made.expect("an answer").status().is_success());
    }

    async fn administer(&self, action: &str, more: &[(&str, &str)]) -> String {
        let basic = [
            ("Action", action),
            ("UserName", "node"),
            ("Version", "2010-05-08"),
        ];
        let words = [&basic, more].concat();
        let url = reqwest::Url::parse_with_params(&self.at, words).expect("a URL");
        let asked = reqwest::Client::new().get(url);
        let answer = asked.header("authorization", UNSIGNED).send().await;
        let answer = answer.expect("an answer");
        assert!(answer.status().is_success(), "{action}");
        answer.text().await.expect("a text")
    }

    /// The bucket, for the test itself.
    pub fn objects(&self) -> Objects {
        let [key_id, secret] = self.key.clone();
        let bucket = Bucket {
            name: BUCKET.to_owned(),
            endpoint: Some(self.at.clone()),
            region: "us-east-1".to_owned(),
            key_id,
            secret,
            ..Bucket::default()
        };
        Objects::in_bucket(&bucket).expect("an address")
    }

    /// The flags of a node that reaches the server at this address.
    pub fn flags(&self, at: &str) -> Vec<String> {
        let [id, secret] = &self.key;
        [
            ("bucket", BUCKET),
            ("endpoint", at),
            ("key-id", id),
            ("secret", secret),
        ]
        .map(|(name, value)| format!("--s3-{name}={value}"))
        .to_vec()
    }
}

async fn download(node: &Node, group: folkmoot_client::GroupId, file: &[u8]) -> Vec<u8> {
    let bob = connect(node, "bob", Carrier::Quic).await.group(group);
    bob.join("bob").await.expect("the group is open");
    let download = bob.download(file).await.expect("a member");
    download.bytes().await.expect("all of it").to_vec()
}

/// Ann uploads a file in `eu`, and Bob reads it in `us`: from S3 also without her node.
async fn a_file_is_read_everywhere(folder: &Path, s3: Option<S3>) {
    let flags = s3.as_ref().map_or_else(Vec::new, |s3| s3.flags(&s3.at));
    let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
    let mut cluster = Cluster::start(&["eu", "us"], &flags);
    let (lounge, _) = make_group(&cluster.nodes[1], "lounge", "us");
    let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
    let ann = ann.group(lounge);
    // Large enough for several parts.
    let bytes = noise(20_000_000);
    let path = folder.join("numbers");
    std::fs::write(&path, &bytes).expect("a file");
    let mut upload = Upload::open(&path).await.expect("a file");
    let file = ann.upload(&mut upload).await.expect("uploaded");
    let sent = ann
        .post(Post::text("all numbers").attach(file.clone()))
        .await;
    sent.expect("committed");
    let node = &cluster.nodes[1];
    assert!(download(node, lounge, &file.object).await == bytes);
    if s3.is_some() {
        cluster.nodes[0].kill();
        let node = &cluster.nodes[1];
        assert!(download(node, lounge, &file.object).await == bytes);
    }
}

#[test]
fn files_in_s3_are_read_everywhere() {
    let folder = tempfile::tempdir().expect("a folder");
    runtime().block_on(async {
        let s3 = S3::start(folder.path()).await;
        a_file_is_read_everywhere(folder.path(), Some(s3)).await;
    });
}

/// What happens to requests on their way to the S3 server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Way {
    Slow,
    Refuses,
    /// Bytes outside ASCII come back wrong, so headers stay right.
    Garbles,
    /// The server takes requests and never answers.
    Silent,
}

/// Stands before an S3 server. Returns its address.
pub async fn stand_before(s3: &S3, way: watch::Receiver<Way>) -> String {
    let server = s3.at.trim_start_matches("http://").to_owned();
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await;
    let listener = listener.expect("a port");
    let at = format!("http://{}", listener.local_addr().expect("bound"));
    tokio::spawn(async move {
        while let Ok((node, _)) = listener.accept().await {
            tokio::spawn(pass(node, server.clone(), way.clone()));
        }
    });
    at
}

async fn pass(node: TcpStream, server: String, mut way: watch::Receiver<Way>) {
    let Ok(server) = TcpStream::connect(server).await else {
        return;
    };
    let (mut from, mut back) = node.into_split();
    let (mut answers, mut to) = server.into_split();
    let way_back = way.clone();
    let answering = tokio::spawn(async move {
        let mut bytes = vec![0_u8; 64 * 1024];
        while let count @ 1.. = answers.read(&mut bytes).await? {
            if *way_back.borrow() == Way::Garbles {
                for byte in &mut bytes[..count] {
                    *byte ^= u8::from(!byte.is_ascii());
                }
            }
            back.write_all(&bytes[..count]).await?;
        }
        std::io::Result::Ok(back)
    });
    let mut bytes = vec![0; 64 * 1024];
    while let Ok(count @ 1..) = from.read(&mut bytes).await {
        let now = *way.borrow_and_update();
        match now {
            Way::Slow | Way::Garbles => tokio::time::sleep(Duration::from_millis(5)).await,
            Way::Refuses => {
                // Ends the answers, and takes their way back.
                drop(to);
                let back = answering.await.expect("no panic");
                let refusal =
                    b"HTTP/1.1 503 Slow Down\r\ncontent-length: 0\r\nconnection: close\r\n\r\n";
                if let Ok(mut back) = back {
                    let _ = back.write_all(refusal).await;
                }
                return;
            }
            Way::Silent => {
                let _ = way.changed().await;
                return;
            }
        }
        if to.write_all(&bytes[..count]).await.is_err() {
            return;
        }
    }
}

mod full_size {
    use super::*;

    /// `media.rs` has the same with smaller files.
    #[test]
    fn files_in_a_folder_are_read_everywhere() {
        let folder = tempfile::tempdir().expect("a folder");
        runtime().block_on(a_file_is_read_everywhere(folder.path(), None));
    }

    #[test]
    fn a_broken_s3_server_delays_files_and_no_messages() {
        runtime().block_on(async {
            let folder = tempfile::tempdir().expect("a folder");
            let s3 = S3::start(folder.path()).await;
            let (way, seen) = watch::channel(Way::Slow);
            let flags = s3.flags(&stand_before(&s3, seen).await);
            let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
            let node = Node::start(&folder.path().join("node"), &flags, &[]);
            let (lounge, group) = make_group(&node, "lounge", "local");
            let ann = connect(&node, "ann", Carrier::Quic).await.group(lounge);
            let web = Web::new(&node, "ann");
            let numbers = noise(12_000_000);
            let slow = web.upload(&group, &numbers, "numbers", "").await;

            // The upload succeeds as soon as the server works again.
            let path = folder.path().join("numbers");
            std::fs::write(&path, &numbers).expect("a file");
            way.send_replace(Way::Refuses);
            let mut upload = Upload::open(&path).await.expect("a file");
            let repaired = async {
                ann.send("while it refuses").await.expect("committed");
                tokio::time::sleep(Duration::from_secs(5)).await;
                way.send_replace(Way::Slow);
            };
            let (file, ()) = tokio::join!(ann.upload(&mut upload), repaired);
            let file = file.expect("uploaded");

            let waits = web.create(&group, numbers.len(), "more", "").await;
            let sent = web.send(&waits, 0, &numbers).await;
            assert_eq!(sent.1, Some(numbers.len()));
            way.send_replace(Way::Silent);
            let object = slow["object"].as_str().expect("an id");
            let object = format!("/{group}/{object}");
            let talk = async {
                let post = Post::text("it has the file").attach(file);
                ann.post(post).await.expect("committed");
                for n in 0..20 {
                    ann.send(format!("message {n}")).await.expect("committed");
                }
            };
            let (finished, read, ()) = tokio::join!(
                web.ask(Method::POST, &waits, &[], Vec::new()),
                web.get(&object),
                talk
            );
            for (status, _, body) in [finished, read] {
                assert_eq!(status, StatusCode::SERVICE_UNAVAILABLE);
                assert!(has(&body, "the store for files does not work now"));
            }
            way.send_replace(Way::Slow);
            let (status, ..) = web.ask(Method::POST, &waits, &[], Vec::new()).await;
            assert_eq!(status, StatusCode::OK, "the node has kept the upload");
            assert!(web.get(&object).await.2 == numbers);
        });
    }
}
