//! The Rust client of `make bench-growth`. It runs one operation for each line of its input, and
//! prints a line when the operation is done.

use std::error::Error;

use bytes::Bytes;
use folkmoot_client::{Client, Group, Search, View};
use tokio::io::{AsyncBufReadExt, BufReader, stdin};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

#[tokio::main]
async fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [edge, token, group, seq, word] = &args[..] else {
        return Err("usage: growth EDGE TOKEN GROUP SEQ WORD".into());
    };
    let builder = Client::builder().edge(edge).token(token);
    let client = builder.plain_websocket().connect().await?;
    let mut user = User {
        group: client.group(group.parse()?),
        client,
        view: None,
        seq: seq.parse()?,
        word: word.clone(),
    };
    println!("done");
    let mut lines = BufReader::new(stdin()).lines();
    while let Some(operation) = lines.next_line().await? {
        user.run(&operation).await?;
        println!("done");
    }
    user.client.close().await;
    Ok(())
}

struct User {
    client: Client,
    group: Group,
    view: Option<View>,
    /// The message that has the edits, replies and reactions.
    seq: u64,
    /// The word to search for.
    word: String,
}

impl User {
    async fn run(&mut self, operation: &str) -> Result<()> {
        let (client, group, seq) = (&self.client, &self.group, self.seq);
        match operation {
            "load the conversations" => _ = client.conversations().await?,
            "count unread messages" => _ = client.unread().await?,
            "open the group" => self.view = Some(group.view().await?),
            "load older messages" => {
                let view = self.view.as_mut().ok_or("the group is not open")?;
                view.load_older(0).await?;
            }
            "jump to a message" => _ = group.message(seq).await?,
            "open a thread" => _ = group.thread(seq, None).await?,
            "list who reacted" => _ = group.reactors(seq, Bytes::new()).await?,
            "count who has read" => _ = group.receipts(&[seq]).await?,
            "list the pins" => _ = group.settings().await?,
            "find a member" => _ = group.members_by_nick("bob", Bytes::new(), 50).await?,
            "send" => _ = group.send("Hello").await?,
            "edit" => _ = group.edit_text(seq, "Edited in Rust").await?,
            "react and undo it" => {
                group.react(seq, "🎉", true).await?;
                group.react(seq, "🎉", false).await?;
            }
            "mark as read" => group.mark_read(seq).await?,
            "search" => _ = client.search_server(Search::new(&self.word)).await?,
            _ => return Err(format!("unknown operation: {operation}").into()),
        }
        Ok(())
    }
}
