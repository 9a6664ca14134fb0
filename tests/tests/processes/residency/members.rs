//! Members on all continents use every kind of content in a European group.
//!
//! Only what the promise covers gets a marker. The name of the group has none, because members
//! abroad keep it in their own lists, and neither have the accounts of those members.

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use folkmoot_client::proto::{Attachment, ReportReason, Role};
use folkmoot_client::{
    Card, Carrier, Client, ClientError, Group, GroupId, NewGroup, NewPoll, Post, Report, Search,
    Settings, Upload, UserId, View,
};
use folkmoot_wire::content_types::ContentType;
use reqwest::Method;
use serde_json::json;
use tokio::time::{sleep, timeout};

use super::markers::Markers;
use crate::api::{App, PIXEL};
use crate::node::{Node, pause};
use crate::people::{connect, until};

/// How long a request is repeated while nodes learn of a change.
const RETRIES: Duration = Duration::from_secs(60);
/// The end of the names of those markers that lie in uploaded files.
pub const IN_FILE: &str = "bytes";
/// The length of the header and the colour table in [`PIXEL`].
const PIXEL_START: usize = 19;

/// Repeats a request until it succeeds. A failure shows the last error.
async fn retry<T>(what: &str, attempt: impl AsyncFn() -> Result<T, ClientError>) -> T {
    let start = Instant::now();
    loop {
        match timeout(RETRIES, attempt()).await.expect(what) {
            Ok(done) => return done,
            Err(error) => assert!(start.elapsed() < RETRIES, "{what}: {error:?}"),
        }
        sleep(pause(start.elapsed())).await;
    }
}

/// A picture with a marker in its colour table, which no node strips as metadata.
fn picture(marker: &str) -> Vec<u8> {
    let header = b"GIF89a\x01\0\x01\0\x83\0\0";
    let colours = format!("{marker:48}");
    [&header[..], colours.as_bytes(), &PIXEL[PIXEL_START..]].concat()
}

/// One person at one node.
struct Member<'a> {
    /// Begins the names of this member's markers.
    name: String,
    client: Client,
    node: &'a Node,
    markers: &'a Markers,
}

impl Member<'_> {
    fn mark(&self, what: &str) -> String {
        self.markers.mark(format!("{}: {what}", self.name))
    }

    /// Writes a picture with a marked name and marked bytes, which lives as long as its folder.
    async fn file(&self, what: &str) -> (Upload, Vec<u8>, tempfile::TempDir) {
        let folder = tempfile::tempdir().expect("a folder");
        let name = self.mark(&format!("{what} file name"));
        let path = folder.path().join(format!("{name}.gif"));
        let bytes = picture(&self.mark(&format!("{what} {IN_FILE}")));
        std::fs::write(&path, &bytes).expect("written");
        (Upload::open(&path).await.expect("a file"), bytes, folder)
    }

    async fn upload(&self, group: &Group, what: &str) -> (Attachment, Vec<u8>) {
        let (mut upload, bytes, _folder) = self.file(what).await;
        let uploaded = group.upload(&mut upload).await;
        let what = format!("{}: upload of the {what}", self.name);
        (uploaded.expect(&what), bytes)
    }

    /// Creates one kind of content. Returns the file, if all members can download it.
    async fn create(&self, group: &Group, kind: ContentType) -> Option<(Attachment, Vec<u8>)> {
        let what = &format!("{}: {kind:?}", self.name);
        let text = &self.mark(&format!("{kind:?}"));
        match kind {
            ContentType::Message => {
                let (file, bytes) = self.upload(group, "attachment").await;
                let post = Post::text(format!("hello {text}")).attach(file.clone());
                let seq = retry(what, async || group.post(post.clone()).await).await;
                let seq = seq.seq;
                let edit = format!("hello {}", self.mark("edit"));
                retry(what, async || group.edit_text(seq, &edit).await).await;
                retry(what, async || group.react(seq, "👍", true).await).await;
                let poll = NewPoll::new(self.mark("poll"), [self.mark("option"), "no".into()]);
                for post in [Post::text(self.mark("reply")).thread(seq), Post::poll(poll)] {
                    retry(what, async || group.post(post.clone()).await).await;
                }
                return Some((file, bytes));
            }
            ContentType::WebhookPost => {
                let name = self.mark("name of the webhook");
                let url = retry(what, async || group.create_webhook(&name).await).await;
                let path = &url[url.find("/v1/in/").expect("a path")..];
                let app = App::with_key(self.node, "");
                let post = async || {
                    let request = app.without_key(Method::POST, path);
                    let answer = request.json(&json!({ "text": text })).send().await.ok()?;
                    answer.status().is_success().then_some(())
                };
                until(what, post).await;
            }
            ContentType::Scheduled => {
                let now = SystemTime::now().duration_since(UNIX_EPOCH);
                let at_ms = now.expect("a clock").as_millis() as u64 + 3_600_000;
                retry(what, async || group.schedule(Post::text(text), at_ms).await).await;
            }
            ContentType::Note => {
                let write = async || {
                    let mut note = group.new_note();
                    note.set_text(text)?;
                    note.sync().await
                };
                retry(what, write).await;
            }
            ContentType::Sticker => {
                let (file, _) = self.upload(group, "sticker").await;
                retry(what, async || group.add_sticker(text, &file).await).await;
            }
            ContentType::Emoji => {
                let (file, _) = self.upload(group, "emoji").await;
                retry(what, async || group.add_emoji(text, &file).await).await;
            }
            ContentType::GroupProfile => {
                let settings = || Settings::new().topic(text);
                retry(what, async || group.set(settings()).await).await;
            }
        }
        None
    }

    /// Fills a European's own account, writes to another European, and creates a group in `region`.
    async fn use_account(&self, group: &Group, other: UserId, region: &str) {
        let (what, people) = (&format!("{}: account", self.name), self.client.people());
        let (name, status) = (self.mark("name"), self.mark("status"));
        retry(what, async || people.set_card(Card::named(&name)).await).await;
        retry(what, async || people.set_status(&status).await).await;
        let (mut upload, _, _folder) = self.file("profile picture").await;
        people.set_picture(Some(&mut upload)).await.expect(what);
        group.set_draft(self.mark("draft"));
        let direct = retry(what, async || self.client.open_direct(other).await).await;
        let text = self.mark("direct message");
        retry(what, async || direct.send(&text).await).await;
        let new = NewGroup {
            name: self.mark("name of a group of Europeans"),
            region: region.to_owned(),
            ..NewGroup::default()
        };
        retry(what, async || self.client.create_group(new.clone()).await).await;
    }
}

/// A European group with its content, and with clients that have it open on all continents.
pub struct Lounge {
    pub id: GroupId,
    /// A European who is connected in America.
    pub traveller: UserId,
    clients: Vec<Client>,
    _views: Vec<View>,
    files: Vec<(Attachment, Vec<u8>)>,
}

impl Lounge {
    /// Creates the group, and lets its members use it. `round` makes its people and markers differ
    /// from those of other groups. `is_promised` says that Europe has its jurisdiction.
    pub async fn fill(
        [eu, us, ap]: [&Node; 3],
        markers: &Markers,
        round: &str,
        is_promised: bool,
    ) -> Self {
        let mut members = Vec::new();
        for (name, node, is_european) in [
            ("Ann in eu", eu, true),
            ("Tom from eu in us", us, true),
            ("Bob in us", us, false),
            ("Mei in ap", ap, false),
        ] {
            let name = format!("{round}, {name}");
            let mut subject = name.clone();
            if is_european {
                subject = markers.mark(format!("{name}: sub"));
                connect(eu, &subject, Carrier::Quic).await.close().await;
            }
            let client = connect(node, &subject, Carrier::Quic).await;
            members.push(Member {
                name,
                client,
                node,
                markers,
            });
        }
        let (ann, tom) = (&members[0], &members[1]);
        let new = NewGroup {
            name: format!("lounge {round}"),
            region: "eu".to_owned(),
            nick: ann.mark("nick"),
            open: true,
            ..NewGroup::default()
        };
        let create = async || ann.client.create_group(new.clone()).await;
        let own = retry("the group", create).await;
        let (id, traveller) = (own.id(), tom.client.user());
        assert_eq!(traveller.region(), id.region(), "Tom is no European");

        let (mut views, mut files) = (Vec::new(), Vec::new());
        for member in &members {
            let (what, group, user) = (&member.name, member.client.group(id), member.client.user());
            if user != ann.client.user() {
                let nick = member.mark("nick");
                retry(what, async || group.join(&nick).await).await;
                retry(what, async || own.set_role(user, Role::Admin).await).await;
            }
            views.push(retry(what, async || group.view().await).await);
            for kind in ContentType::ALL {
                files.extend(member.create(&group, *kind).await);
            }
        }
        // Only one member writes it, because a second text would be stored as a difference.
        let announcement = ann.mark("announcement");
        let announce = async || own.set(Settings::new().announcement(&announcement)).await;
        retry("the announcement", announce).await;
        // In a jurisdiction, a European's group is European, wherever it is created.
        let region = if is_promised { "" } else { "eu" };
        ann.use_account(&own, traveller, region).await;
        let toms = tom.client.group(id);
        tom.use_account(&toms, ann.client.user(), region).await;
        let rung = [members[3].client.user()];
        retry("a call", async || toms.start_call(false, &rung).await).await;

        let text = members[2].mark("reported message");
        let (file, _) = members[2]
            .upload(&members[2].client.group(id), "reported")
            .await;
        let post = Post::text(text).attach(file);
        let send = async || members[2].client.group(id).post(post.clone()).await;
        let seq = retry("the last message", send).await.seq;
        for view in &mut views {
            let arrival = async {
                while view.get(seq).is_none() {
                    view.next().await.expect("the view has not ended");
                }
            };
            timeout(RETRIES, arrival).await.expect("a live delivery");
        }
        for member in [0, 1, 3].map(|at| &members[at]) {
            let comment = member.mark("report");
            let report = || Report::message(id, seq, ReportReason::Spam).text(&comment);
            retry(&member.name, async || member.client.report(report()).await).await;
        }
        Self {
            id,
            traveller,
            clients: members.into_iter().map(|member| member.client).collect(),
            _views: views,
            files,
        }
    }

    /// Each member finds the messages of all, and downloads their files and the picture of Ann.
    pub async fn read_everywhere(&self) {
        let ann = self.clients[0].user();
        for (at, client) in self.clients.iter().enumerate() {
            let (what, group) = (&format!("member {at} reads"), client.group(self.id));
            let search = async || {
                let page = client.search_server(Search::new("hello")).await.ok()?;
                (page.hits.len() >= self.clients.len()).then_some(())
            };
            until(&format!("member {at} finds all messages"), search).await;
            for (file, bytes) in &self.files {
                let download = async || group.download(&file.object).await?.bytes().await;
                assert_eq!(&retry(what, download).await[..], &bytes[..], "{what}");
            }
            let people = client.people();
            let picture = async || {
                let details = people.details(&[ann]).await.ok()?.remove(&ann)?;
                let download = people.download_picture(ann, &details.picture).await;
                download.ok()?.bytes().await.ok()
            };
            until(&format!("member {at} sees the picture of Ann"), picture).await;
        }
    }

    /// The client of the member in America.
    pub fn american(&self) -> &Client {
        &self.clients[2]
    }
}
