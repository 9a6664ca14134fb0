//! Streamed answers to an incoming message, whose text grows while it is written.

use super::message::IncomingMessage;
use crate::error::Result;
use crate::post::Post;
use crate::stream_writer::{Begin, StreamWriter};

impl IncomingMessage {
    /// Like [`IncomingMessage::answer`] for a [streamed](crate::Group::stream) answer. It replies to
    /// this message, so that its sender can stop it. After a restart, this gives a writer for the same
    /// answer: see [`StreamWriter::is_repeated`].
    ///
    /// # Errors
    /// As [`IncomingMessage::answer`], in an encrypted conversation, and while the home of the group is
    /// unreachable.
    pub async fn stream(&self, post: Post) -> Result<StreamWriter> {
        self.begin_stream(None, post).await
    }

    /// Like [`IncomingMessage::stream`], with a key as in [`IncomingMessage::answer_with_key`].
    ///
    /// # Errors
    /// As [`IncomingMessage::stream`].
    pub async fn stream_with_key(&self, key: &str, post: Post) -> Result<StreamWriter> {
        self.begin_stream(Some(key), post).await
    }

    async fn begin_stream(&self, key: Option<&str>, post: Post) -> Result<StreamWriter> {
        let mut send = self.group.placeholder(post)?;
        if send.reply_to == 0 {
            send.reply_to = self.message.seq();
        }
        let (question, key) = (self.clone(), self.answer_key(key));
        let begin: Begin = Box::new(move |earlier, send| {
            let question = question.clone();
            let key = match earlier {
                0 => key.clone(),
                _ => format!("{key}\0{earlier}"),
            };
            Box::pin(async move {
                let answer = question.send_answer(Some(&key), send).await?;
                Ok((answer.seq, answer.repeated))
            })
        });
        self.group.writer(send, begin).await
    }
}
