//! Each delivered message that a word list reports gets a case with its text, whichever node dies
//! and however soon its author recalls it.

use anyhow::{Context, ensure};
use folkmoot_actions::evidence::evidence_of;
use folkmoot_actions::{all_messages, cases};
use folkmoot_ports::ClusterPort;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::Kind;

/// The creation of the group and its first message are older than the list.
const FIRST_REPORTED: u64 = 3;

/// Checks a group in which a list reports all messages.
///
/// # Errors
/// If a message has no such case, or a home does not answer.
pub async fn check(port: &dyn ClusterPort, group: GroupId) -> anyhow::Result<()> {
    let head = port.confirmed_head(group).await?.context("a head")?;
    let log = all_messages(port, group, (FIRST_REPORTED..=head.seq).collect()).await?;
    for message in log.entries.iter().filter(|it| it.kind() == Kind::Message) {
        let (seq, mut versions) = (message.decode_header()?.seq, Vec::new());
        for record in cases::records(port) {
            if let Some(case) = cases::read(port, record, group, seq).await? {
                let copies = all_messages(port, record, case.copies).await?.entries;
                let copies = copies.iter().filter_map(evidence_of);
                versions.extend(copies.flat_map(|copy| copy.versions));
            }
        }
        ensure!(
            versions.iter().any(|version| !version.is_erased()),
            "message {seq} of {group} was delivered, and no case has its text"
        );
    }
    Ok(())
}
