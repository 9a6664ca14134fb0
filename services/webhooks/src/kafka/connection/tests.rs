use std::collections::VecDeque;

use bytes::{Buf, BufMut};
use futures_util::future::join_all;
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, duplex};
use tokio::task::JoinHandle;
use tokio::time::sleep;

use super::*;

const PRODUCE: i16 = 0;
const SASL_HANDSHAKE: i16 = 17;
const API_VERSIONS: i16 = 18;
const NOT_LEADER: i16 = 6;
const UNSUPPORTED_MECHANISM: i16 = 33;

/// What a broker has been asked for.
#[derive(Debug, Default)]
struct Asked {
    batches: usize,
    mechanism: String,
}

fn take_text(request: &mut &[u8]) -> String {
    let length = usize::from(request.get_u16());
    String::from_utf8(request.copy_to_bytes(length).to_vec()).unwrap()
}

/// A broker that answers each batch with an error code and a pause in milliseconds. Like Kafka, it
/// reads nothing during the pause. It ignores further batches, and accepts no mechanism.
async fn broker(mut stream: DuplexStream, mut answers: VecDeque<(i16, u32)>) -> Asked {
    let mut asked = Asked::default();
    while let Ok(length) = stream.read_u32().await {
        let mut request = vec![0; length as usize];
        stream.read_exact(&mut request).await.unwrap();
        let mut request = &request[..];
        let (key, _version) = (request.get_i16(), request.get_i16());
        let mut answer = request.get_i32().to_be_bytes().to_vec();
        assert_eq!(take_text(&mut request), "folkmoot");
        let mut pause_ms = 0;
        match key {
            API_VERSIONS => {
                // No error, and a compact array of two keys, each with its only version.
                answer.extend([0, 0, 3]);
                for (key, version) in [(PRODUCE, 3), (SASL_HANDSHAKE, 1)] {
                    answer.extend([key, version, version].map(i16::to_be_bytes).concat());
                    answer.put_u8(0);
                }
                answer.extend([0; 5]);
            }
            SASL_HANDSHAKE => {
                asked.mechanism = take_text(&mut request);
                answer.put_i16(UNSUPPORTED_MECHANISM);
                answer.put_i32(0);
            }
            _ => {
                asked.batches += 1;
                let Some((error, pause)) = answers.pop_front() else {
                    continue;
                };
                pause_ms = pause;
                // One topic with the name `t`, and its partition 0.
                answer.extend([0, 0, 0, 1, 0, 1, b't', 0, 0, 0, 1, 0, 0, 0, 0]);
                answer.put_i16(error);
                answer.extend([0; 16]);
                answer.put_u32(pause_ms);
            }
        }
        let length = u32::try_from(answer.len()).unwrap();
        stream.write_u32(length).await.unwrap();
        stream.write_all(&answer).await.unwrap();
        sleep(Duration::from_millis(pause_ms.into())).await;
    }
    asked
}

async fn connect(
    url: &str,
    answers: &[(i16, u32)],
) -> (Result<Connection, Fault>, JoinHandle<Asked>) {
    let networks = "10.0.0.0/8".parse().unwrap();
    let server = Server::parse(&url.parse().unwrap(), 9092, &networks).unwrap();
    let (near, far) = duplex(64 * 1024);
    let broker = tokio::spawn(broker(far, answers.iter().copied().collect()));
    (Connection::over(Box::new(near), &server).await, broker)
}

async fn write(connection: &Connection) -> Result<(), Fault> {
    let events = vec![("1".to_owned(), json!({}))];
    connection.produce("t", 0, b"group", events).await
}

#[tokio::test(start_paused = true)]
async fn under_a_quota_each_batch_is_sent_once() {
    // Each pause is longer than the time that a broker has for an answer.
    let (connection, broker) = connect("kafka://a.example/t", &[(0, 25_000); 6]).await;
    let connection = connection.unwrap();
    let at_once = join_all((0..5).map(|_| write(&connection))).await;
    assert!(at_once.iter().all(Result::is_ok), "{at_once:?}");
    write(&connection).await.unwrap();
    drop(connection);
    assert_eq!(broker.await.unwrap().batches, 6);
}

#[tokio::test(start_paused = true)]
async fn a_pause_hides_neither_a_refusal_nor_a_silent_broker() {
    let (connection, broker) = connect("kafka://a.example/t", &[(NOT_LEADER, 25_000)]).await;
    let connection = connection.unwrap();
    let refusal = write(&connection).await.unwrap_err();
    assert!(refusal.detail.contains("refuses"), "{refusal}");
    assert!(connection.is_usable());
    let silence = write(&connection).await.unwrap_err();
    assert!(silence.detail.contains("in time"), "{silence}");
    assert!(!connection.is_usable());
    drop(connection);
    assert_eq!(broker.await.unwrap().batches, 2);
}

#[tokio::test(start_paused = true)]
async fn a_password_logs_in_with_the_mechanism_of_the_url() {
    for (query, mechanism) in [
        ("", "PLAIN"),
        ("?mechanism=scram-sha-256", "SCRAM-SHA-256"),
        ("?mechanism=scram-sha-512", "SCRAM-SHA-512"),
    ] {
        let url = format!("kafka://ann:secret@a.example/t{query}");
        let (connection, broker) = connect(&url, &[]).await;
        let refusal = connection.err().unwrap();
        assert!(refusal.detail.contains("?mechanism="), "{refusal}");
        assert_eq!(broker.await.unwrap().mechanism, mechanism);
    }
}
