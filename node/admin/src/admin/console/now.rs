//! The first page: what needs an operator, what a new server lacks, and the figures of the last day.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use folkmoot_node_core::edge_directory::Published;
use folkmoot_ops::Kind;
use folkmoot_replication::placement::FOUNDER;
use folkmoot_wire::proto::{SetSetting, Setting, meta_command::Op};
use serde_json::{Value, json};

use super::lookup::Lookup;
use super::problems;
use super::survey::Survey;
use super::words::rounded;
use crate::admin::nodes::run;
use crate::admin::state::{Admin, Refusal};
use crate::report::answers::Wanted;
use crate::report::day::{STEP_MS, STEPS, Step};

/// The setting with which an operator has said that the key of the CA has a copy.
const CA_KEY_COPIED: &str = "ca_key_copied";

pub(in crate::admin) async fn show(State(admin): State<Arc<Admin>>) -> Json<Value> {
    let lookup = Lookup::new(&admin);
    let wanted = Wanted {
        day: true,
        ..Wanted::default()
    };
    let survey = Survey::take(&lookup, wanted).await;
    let me = lookup.cluster.me();
    lookup.answer(json!({
        "node": { "node": me.0, "name": survey.name(me), "region": admin.running.identity.region },
        "problems": problems::of_cluster(&survey),
        "lacks": lacks(&admin, &survey),
        "figures": figures(&survey, lookup.cluster.wall_ms()),
    }))
}

pub(in crate::admin) async fn ca_key_copied(
    State(admin): State<Arc<Admin>>,
) -> Result<Json<Value>, Refusal> {
    let setting = Some(Setting {
        key: CA_KEY_COPIED.to_owned(),
        value: "yes".to_owned(),
    });
    run(&admin, Op::SetSetting(SetSetting { setting })).await?;
    Ok(Json(json!({ "ca_key_copied": true })))
}

fn lacks(admin: &Admin, survey: &Survey) -> Vec<Value> {
    let lack = |kind: &str, text: &str, meaning: &str, command: Option<&str>| json!({ "kind": kind, "text": text, "meaning": meaning, "command": command });
    if admin.running.identity.kind == Kind::Development {
        let meaning =
            "This is a development cluster: only this machine reaches it, and no node can join.";
        let command = Some("folkmoot start --url https://chat.example.org --data NEW_FOLDER");
        return vec![lack("development", "Start a real server", meaning, command)];
    }
    let (placement, mut lacks) = (&survey.placement, Vec::new());
    let join = Some("folkmoot token create");
    match placement.nodes().count() {
        1 => {
            let meaning = "All messages are on one disk. With three nodes, the chat survives the loss of one.";
            lacks.push(lack("second_node", "Add a second node", meaning, join));
        }
        2 => {
            let meaning = "Two nodes share the load, but only three survive the loss of one.";
            lacks.push(lack("third_node", "Add a third node", meaning, join));
        }
        _ => {}
    }
    let mut settings = placement.state().settings.iter();
    if !settings.any(|setting| setting.key == CA_KEY_COPIED) {
        let founder = survey.name(FOUNDER);
        let meaning = format!(
            "Only node {founder} has it, as ca.key in its data folder. Without it, no node can join."
        );
        let text = "Keep a copy of the CA's key";
        lacks.push(lack("ca_key_copy", text, &meaning, None));
    }
    let has_location = |name: &str| {
        let mut nodes = placement.nodes().filter(|(_, node)| node.region == name);
        nodes.any(|(id, _)| {
            !survey.has_answered(id) || Published::of(&admin.running.node, id).location.is_some()
        })
    };
    if placement.state().regions.len() > 1
        && !placement
            .nodes()
            .all(|(_, node)| has_location(&node.region))
    {
        let meaning = "Set `location` on a node of each region: it leads new users to the nearest one, and puts it on the map.";
        let text = "Say where the regions are";
        lacks.push(lack("location", text, meaning, None));
    }
    lacks
}

fn figures(survey: &Survey, now_ms: u64) -> Value {
    let mut steps: BTreeMap<u64, Vec<&Step>> = BTreeMap::new();
    for step in survey.reports.values().flat_map(|report| &report.day) {
        steps.entry(step.number).or_default().push(step);
    }
    let last = now_ms / STEP_MS;
    let day = |figure: &dyn Fn(&[&Step]) -> Option<f64>| -> Vec<Option<f64>> {
        let numbers = (last + 1).saturating_sub(STEPS)..=last;
        numbers
            .map(|number| figure(steps.get(&number)?).map(rounded))
            .collect()
    };
    let online = day(&|steps| Some(steps.iter().map(|step| step.online as f64).sum()));
    let entries = day(&|steps| Some(steps.iter().map(|step| step.entries_per_minute()).sum()));
    let delivery = day(&|steps| {
        let count: u64 = steps.iter().map(|step| step.deliveries).sum();
        let ms: u64 = steps.iter().map(|step| step.delivery_ms).sum();
        (count > 0).then(|| ms as f64 / count as f64)
    });
    let reports = survey.reports.values();
    let newest = reports.filter_map(|report| report.day.last());
    let online_now: u64 = newest.map(|step| step.online).sum();
    let shards = survey.placement.shards();
    let rates = shards.filter_map(|shard| survey.entries_per_minute(shard.id));
    // The current step may have just begun.
    let delivery_now = delivery.iter().rev().take(2).find_map(|ms| *ms);
    json!({
        "step_ms": STEP_MS,
        "end_ms": now_ms,
        "online": { "now": online_now, "day": online },
        "messages_per_minute": { "now": rounded(rates.sum()), "day": entries },
        "delivery_ms": { "now": delivery_now, "day": delivery },
    })
}
