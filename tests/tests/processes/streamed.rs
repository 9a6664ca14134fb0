//! Streamed messages with the Rust SDK on three voters: few entries, late viewers, and nodes that die
//! in the middle.

use std::fs;
use std::time::Duration;

use folkmoot_client::{
    Carrier, Change, Client, Event, Group, GroupId, Post, Range, StreamWriter, Streaming, View,
};
use folkmoot_wire::limits::live::STREAM_SAVE_INTERVAL;
use tokio::time::{Instant, sleep_until, timeout, timeout_at};

use super::full_size;
use super::node::{Cluster, Node};
use super::people::{builder, connect, make_group, runtime, until};
use super::tentative::PATIENCE;
use super::voters::leader;

/// The seq and the text of a message.
type Written = (u64, Option<String>);

/// Bob, with the group on his screen.
struct Viewer {
    group: Group,
    view: View,
    /// Whether a text has grown by pieces, and not only by entries.
    has_pieces: bool,
}

impl Viewer {
    async fn arrive(node: &Node, id: GroupId) -> Self {
        let bob = builder(node, "bob", Carrier::Quic).signals(true);
        let group = bob.connect().await.expect("a session").group(id);
        let view = until("a view", || async { group.view().await.ok() }).await;
        Self {
            group,
            view,
            has_pieces: false,
        }
    }

    /// Waits until the view shows all that the writer has, in this state.
    async fn sees(&mut self, writer: &StreamWriter, state: Streaming) {
        let (seq, wanted) = (writer.seq(), Some((state, Some(writer.text()), None)));
        let end = Instant::now() + PATIENCE;
        loop {
            let message = self.view.get(seq);
            let shown = message.map(|one| (one.streaming, one.text.clone(), one.edited));
            if shown == wanted {
                return;
            }
            let Ok(change) = timeout_at(end, self.view.next()).await else {
                panic!("the view shows {shown:?} instead of {wanted:?}");
            };
            self.has_pieces |= change.expect("an open view") == Change::Streamed(seq);
        }
    }

    /// Writes these pieces, and waits for each until the view has got one as a piece. On a busy
    /// machine, a save of the text can overtake all pieces that the view has not taken yet.
    async fn awaits_pieces(&mut self, writer: &StreamWriter, numbers: impl Iterator<Item = u32>) {
        for number in numbers {
            assert_eq!(writer.append(&piece(number)), Ok(true));
            if !self.has_pieces {
                self.sees(writer, Streaming::Writing).await;
            }
        }
    }
}

/// The shard of a new cluster takes a moment to get the newest apply version.
async fn begin(client: &Client, id: GroupId) -> StreamWriter {
    let stream = || async { client.group(id).stream(Post::default()).await.ok() };
    until("the placeholder", stream).await
}

fn piece(number: u32) -> String {
    format!("{number}🍵 ")
}

/// Writes these pieces of a stream that began at `start`. At full size, 2,000 take 20 seconds.
async fn write(writer: &StreamWriter, start: Instant, numbers: impl Iterator<Item = u32>) {
    let pace = Duration::from_millis(if full_size() { 10 } else { 1 });
    for number in numbers {
        sleep_until(start + pace * number).await;
        assert_eq!(writer.append(&piece(number)), Ok(true));
    }
}

/// Ends a stream that should have this many pieces.
async fn finish(writer: &StreamWriter, viewer: &mut Viewer, pieces: u32) -> Written {
    let end = timeout(PATIENCE, writer.end()).await;
    assert_eq!(end.expect("an answer"), Ok(Streaming::Finished));
    viewer.sees(writer, Streaming::Finished).await;
    (writer.seq(), Some((0..pieces).map(piece).collect()))
}

/// The viewer gets the pieces from before and after the death of a node, while the message is open.
async fn outlast(writer: StreamWriter, viewer: &mut Viewer, node: &mut Node) -> Written {
    let start = Instant::now();
    write(&writer, start, 0..100).await;
    viewer.sees(&writer, Streaming::Writing).await;
    write(&writer, start, 100..200).await;
    node.kill();
    write(&writer, start, 200..300).await;
    viewer.sees(&writer, Streaming::Writing).await;
    finish(&writer, viewer, 300).await
}

/// Connects Ann, who may use both nodes. Also returns the position of her edge in the cluster.
async fn roaming(nodes: [&Node; 2]) -> (Client, usize) {
    let read = |node: &Node| fs::read_to_string(node.data.join("edge.crt")).expect("a certificate");
    let ann = Client::builder()
        .edges(nodes.map(|node| node.at.listen.clone()))
        .trust_ca_pem(&nodes.map(read).join("\n"))
        // The end of this carrier shows at once.
        .only_websocket()
        .token(nodes[0].at.token("ann"));
    let mut events = ann.events();
    let ann = ann.connect().await.expect("a session");
    loop {
        if let Event::Connected { node, .. } = events.next().await.expect("an event") {
            return (ann, node.0 as usize - 1);
        }
    }
}

/// Writes 2,000 pieces, during which a second viewer arrives.
async fn makes_few_entries(nodes: &[Node], id: GroupId) -> Written {
    let mut viewer = Viewer::arrive(&nodes[1], id).await;
    let ann = connect(&nodes[0], "ann", Carrier::Quic).await;
    let (writer, start) = (begin(&ann, id).await, Instant::now());
    write(&writer, start, 0..695).await;
    viewer.sees(&writer, Streaming::Writing).await;
    viewer.awaits_pieces(&writer, 695..700).await;
    let mut late = Viewer::arrive(&nodes[2], id).await;
    late.sees(&writer, Streaming::Writing).await;
    write(&writer, start, 700..1_495).await;
    late.sees(&writer, Streaming::Writing).await;
    late.awaits_pieces(&writer, 1_495..1_500).await;
    write(&writer, start, 1_500..2_000).await;
    let message = finish(&writer, &mut viewer, 2_000).await;
    assert!(viewer.has_pieces && late.has_pieces);
    // Beside the placeholder and the final edit. There are more than two only on a busy machine.
    let saves = start.elapsed().as_secs() / STREAM_SAVE_INTERVAL.as_secs();
    let range = Range {
        after: writer.seq() - 1,
        ..Range::default()
    };
    let page = viewer.group.history(range).await.expect("a page");
    let (entries, most) = (page.entries.len() as u64, 2 + saves.max(2));
    assert!((2..=most).contains(&entries), "{entries} entries");
    message
}

#[test]
fn a_stream_makes_few_entries_and_outlasts_the_leader_and_the_edge_of_its_writer() {
    let flags = ["--shards=1", "--voters=3", "--link-previews=off"];
    let mut cluster = Cluster::start(&["eu", "eu", "eu"], &flags);
    let nodes = &mut cluster.nodes;
    let (id, group) = make_group(&nodes[0], "help", "eu");
    runtime().block_on(async {
        let bob = connect(&nodes[0], "bob", Carrier::Quic).await;
        bob.group(id).join("bob").await.expect("an open group");
        let mut wanted = vec![makes_few_entries(nodes, id).await];

        let leads = leader(&Vec::from_iter(nodes.iter()), &group) - 1;
        let (writes, views) = ((leads + 1) % 3, (leads + 2) % 3);
        let mut viewer = Viewer::arrive(&nodes[views], id).await;
        let ann = connect(&nodes[writes], "ann", Carrier::Quic).await;
        let writer = begin(&ann, id).await;
        wanted.push(outlast(writer, &mut viewer, &mut nodes[leads]).await);

        nodes[leads].again();
        super::node::until("the old leader", || nodes[leads].at.ready().then_some(()));
        let (ann, edge) = roaming([&nodes[writes], &nodes[leads]]).await;
        let writer = begin(&ann, id).await;
        wanted.push(outlast(writer, &mut viewer, &mut nodes[edge]).await);

        let page = viewer.group.messages_before(None, 10).await;
        let messages = page.expect("a page").messages.into_iter();
        let stored = Vec::from_iter(messages.map(|one| (one.seq(), one.text)));
        assert_eq!(stored, wanted);
    });
}
