//! Uploaders: one client at each node, which uploads files to a group of each region in turn and
//! sends them. At the end, every node must serve every acknowledged file, byte for byte.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use folkmoot_client::{Client, Group, GroupId, Post, Upload};
use folkmoot_demo::cluster::{Cluster, Member};
use folkmoot_wire::proto::Attachment;
use futures_util::{StreamExt, stream};
use parking_lot::Mutex;
use rand::{Rng, RngExt};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use super::field::PATIENCE;
use super::people::{come_in, make_groups};
use crate::sim::draw;

/// All uploaders together begin one upload in this time.
const INTERVAL: Duration = Duration::from_millis(250);
/// The size of each uploader's first file, in bytes. It travels between nodes in several parts.
const LARGE: usize = 5_000_000;
/// The largest size of the other files, in bytes.
const SMALL: usize = 32_000;
/// Downloads that run at the same time during the final check.
const DOWNLOADS: usize = 8;
/// The report lists at most this many missing files for each node.
const LISTED: usize = 5;

/// A file whose upload a node has acknowledged.
#[derive(Clone)]
struct Acknowledged {
    group: GroupId,
    file: Attachment,
    hash: blake3::Hash,
}

/// The uploaders, and the files that they have uploaded.
pub struct Uploads {
    /// The name of each node, and a client that uses only this node.
    clients: Vec<(String, Client)>,
    acknowledged: Arc<Mutex<Vec<Acknowledged>>>,
    uploading: JoinSet<()>,
}

impl Uploads {
    /// Creates the groups, and starts the uploaders. Returns when each has uploaded a file to each
    /// group, so that the first fault already meets files of every node.
    ///
    /// # Errors
    /// If a client cannot join, or a healthy cluster refuses a file.
    pub async fn start(cluster: &Cluster, folder: &Path, seed: u64) -> anyhow::Result<Self> {
        let groups = make_groups(cluster, "uploaders").await?;
        let pause = INTERVAL * u32::try_from(cluster.members.len())?;
        let mut uploads = Self {
            clients: Vec::new(),
            acknowledged: Arc::default(),
            uploading: JoinSet::new(),
        };
        for member in &cluster.members {
            let name = &member.place.name;
            let client = connect(cluster, member).await?;
            let mut uploader = Uploader {
                path: folder.join(format!("{name}.upload")),
                random: draw::rng(seed, &format!("uploads of {name}")),
                acknowledged: Arc::clone(&uploads.acknowledged),
                uploaded: 0,
            };
            let groups = Vec::from_iter(groups.iter().map(|id| client.group(*id)));
            for group in &groups {
                come_in(group, name).await?;
                let sent = timeout(PATIENCE, uploader.send_file(group)).await;
                sent.with_context(|| format!("an upload through {name} does not end"))??;
            }
            uploads.uploading.spawn(uploader.run(groups, pause));
            uploads.clients.push((name.clone(), client));
        }
        Ok(uploads)
    }

    /// Stops the uploaders, and downloads each acknowledged file from each node. Returns the number
    /// of these files, and the violations.
    pub async fn judge(mut self) -> (usize, Vec<String>) {
        self.uploading.shutdown().await;
        let files = self.acknowledged.lock().clone();
        let mut violations = Vec::new();
        for (node, client) in self.clients {
            // A node may need some time to learn that a replica has moved.
            let deadline = Instant::now() + PATIENCE;
            let wrong: Vec<String> = stream::iter(&files)
                .map(|file| is_served(&client, file, deadline))
                .buffer_unordered(DOWNLOADS)
                .filter_map(async |served| served.err().map(|error| format!("{error:#}")))
                .collect()
                .await;
            if !wrong.is_empty() {
                violations.push(format!(
                    "{node} does not serve {} of {} files: {}",
                    wrong.len(),
                    files.len(),
                    wrong[..wrong.len().min(LISTED)].join("; ")
                ));
            }
            client.close().await;
        }
        (files.len(), violations)
    }
}

async fn connect(cluster: &Cluster, member: &Member) -> anyhow::Result<Client> {
    let subject = format!("uploader-{}", member.place.name);
    let client = Client::builder()
        .edge(member.place.listen.to_string())
        .token(cluster.token(member, &subject).await?)
        .trust_fingerprint(&member.fingerprint.to_string())
        .only_websocket()
        .connect()
        .await;
    client.with_context(|| format!("{subject} cannot connect"))
}

struct Uploader {
    /// The local file that it uploads. Each upload overwrites it.
    path: PathBuf,
    random: rand::rngs::StdRng,
    acknowledged: Arc<Mutex<Vec<Acknowledged>>>,
    uploaded: usize,
}

impl Uploader {
    async fn run(mut self, groups: Vec<Group>, pause: Duration) {
        for group in groups.iter().cycle() {
            sleep(pause).await;
            // During a fault, an upload may fail. Only acknowledged files are promised.
            let _ = self.send_file(group).await;
        }
    }

    async fn send_file(&mut self, group: &Group) -> anyhow::Result<()> {
        let size = match self.uploaded {
            0 => LARGE,
            _ => self.random.random_range(100..=SMALL),
        };
        let mut bytes = vec![0; size];
        self.random.fill_bytes(&mut bytes);
        // Random first bytes could look like a picture, whose metadata the node would remove.
        bytes[..16].fill(0xAA);
        std::fs::write(&self.path, &bytes)?;
        let file = group.upload(&mut Upload::open(&self.path).await?).await?;
        self.uploaded += 1;
        self.acknowledged.lock().push(Acknowledged {
            group: group.id(),
            file: file.clone(),
            hash: blake3::hash(&bytes),
        });
        group.post(Post::text("").attach(file)).await?;
        Ok(())
    }
}

/// Downloads a file, and tries again until `deadline`. Wrong bytes get no second attempt.
async fn is_served(client: &Client, file: &Acknowledged, deadline: Instant) -> anyhow::Result<()> {
    let group = client.group(file.group);
    let name = hex::encode(&file.file.object);
    loop {
        let download = async { group.download_file(&file.file).await?.bytes().await };
        let downloaded = timeout(PATIENCE, download).await;
        match downloaded.with_context(|| format!("{name}: no answer"))? {
            Ok(bytes) => {
                ensure!(blake3::hash(&bytes) == file.hash, "{name} has other bytes");
                return Ok(());
            }
            Err(error) if Instant::now() > deadline => return Err(error).context(name),
            Err(_) => sleep(INTERVAL).await,
        }
    }
}
