//! One client that waits for each answer, while the others send at full speed.

use anyhow::{Context, ensure};
use folkmoot_client::Group;
use hdrhistogram::Histogram;
use tokio::time::{Instant, sleep, timeout};

use super::payload::{PAYLOAD, Payloads};
use super::window::{self, DRAIN, Plan, Rate};
use crate::machine::Cores;
use crate::peer::{Publisher, User};

/// The longest text that a body can hold: its key and its length take four bytes.
pub(crate) const LARGEST: usize = folkmoot_wire::limits::BODY_MAX - 4;

/// Runs the load; the texts of `lone` have this many bytes. Returns its waits in microseconds,
/// and the rate of the others.
pub(crate) async fn run(
    lone: User,
    bytes: usize,
    others: Vec<Box<dyn Publisher>>,
    plan: Plan,
    pids: Vec<u32>,
    cores: Cores,
) -> anyhow::Result<(Histogram<u64>, Rate)> {
    let waits = async {
        sleep(plan.warmup).await;
        let sent = send_until(&lone.groups, bytes, Instant::now() + plan.time);
        let sent = timeout(plan.time + DRAIN, sent).await;
        sent.context("the lone client got no answer in time")?
    };
    let measured = tokio::try_join!(waits, window::run(others, plan, pids, cores))?;
    lone.client.close().await;
    Ok(measured)
}

/// Sends to the groups in turn, and reads the last message back.
async fn send_until(
    groups: &[Group],
    bytes: usize,
    end: Instant,
) -> anyhow::Result<Histogram<u64>> {
    let mut waits = Histogram::new(3)?;
    let mut payloads = Payloads::new();
    for (number, group) in (0..).zip(groups.iter().cycle()) {
        let mut text = String::new();
        for part in 0..bytes.div_ceil(PAYLOAD) as u64 {
            text.push_str(payloads.of(number + part));
        }
        text.truncate(bytes);
        let start = Instant::now();
        let sent = group.send(text.clone()).await;
        let seq = sent.context("the lone client was refused")?.seq;
        waits.record(u64::try_from(start.elapsed().as_micros())?)?;
        if Instant::now() >= end {
            // The copy at a full edge can be behind the answer.
            let stored = loop {
                match group.message(seq).await? {
                    Some(message) => break message.text,
                    None => sleep(std::time::Duration::from_millis(50)).await,
                }
            };
            ensure!(stored == Some(text), "message {seq} has another text now");
            break;
        }
    }
    Ok(waits)
}
