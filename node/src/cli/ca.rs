//! `ca show` and `ca rotate`.

use std::time::Duration;

use clap::Subcommand;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::nodes::{CaState, RotateCa};

use super::output::{json_lines, note, out};
use super::table::text;

/// Interval between two requests for the progress of the rotation.
const POLL: Duration = Duration::from_millis(500);

/// The certificate authority of the nodes
#[derive(Subcommand)]
pub(super) enum Action {
    /// Show the CA, and the nodes for which its rotation waits
    Show,
    /// Change to a new CA while the cluster runs
    #[command(
        long_about = "Change to a new CA while the cluster runs. Every node of the cluster gets a new certificate, so remove lost and stolen nodes first. Earlier join tokens and earlier copies of data folders stop working. If you interrupt the command, the cluster continues; run the command again to keep waiting."
    )]
    Rotate,
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    let mut state = read(api).await?;
    if matches!(action, Action::Rotate) {
        if state.step.is_none() {
            let request = RotateCa {
                after: state.change,
            };
            state = api.submit::<CaState>("/v1/ca/rotate", &request).await?.body;
        }
        let mut last = String::new();
        while let Some(waiting) = waiting_text(&state) {
            if waiting != last {
                note!("{waiting}");
                last = waiting;
            }
            tokio::time::sleep(POLL).await;
            state = read(api).await?;
        }
    }
    if api.json {
        return json_lines(&state);
    }
    let rest = waiting_text(&state).unwrap_or_else(|| "the nodes trust no other".to_owned());
    out!("CA {}: {rest}", state.fingerprint)
}

async fn read(api: &AdminClient) -> anyhow::Result<CaState> {
    Ok(api.read::<CaState>("/v1/ca", &[]).await?.body)
}

fn waiting_text(state: &CaState) -> Option<String> {
    let (step, nodes) = (text(&state.step?), text(&state.waits_for));
    Some(format!(
        "the step `{step}` of the change waits for node {nodes}"
    ))
}
