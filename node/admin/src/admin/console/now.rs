//! The console's first page: problems that need an operator, what a new server still lacks, and the
//! figures of the last day.

use std::collections::BTreeMap;

use axum::Json;
use folkmoot_ops::api::common::NodeName;
use folkmoot_ops::api::overviews::{CaKeyCopied, ClusterNow, DayFigures, Figure};
use folkmoot_ops::api::status::Problem;
use folkmoot_wire::proto::meta_command::Op;
use serde_json::Number;

use super::lookup::Lookup;
use crate::admin::nodes::run;
use crate::admin::state::{AdminState, Answer};
use crate::findings::{self, Severity};
use crate::report::answers::Wanted;
use crate::report::day::{STEP_MS, STEPS, Step};
use crate::survey::Survey;
use crate::words::rounded;

/// The key of the setting in which an operator confirms that the CA's key has been copied.
const CA_KEY_COPIED: &str = "ca_key_copied";

pub(in crate::admin) async fn show(admin: AdminState) -> Json<ClusterNow> {
    let lookup = Lookup::new(&admin);
    let wanted = Wanted {
        day: true,
        ..Wanted::default()
    };
    let survey = lookup.survey(wanted).await;
    let me = lookup.cluster.me();
    let findings = findings::of_cluster(&survey).into_iter();
    let (lacks, problems): (Vec<_>, Vec<_>) =
        findings.partition(|finding| finding.severity == Severity::Advice);
    Json(ClusterNow {
        node: NodeName {
            node: me.0,
            name: survey.name(me),
            region: admin.running.identity.region.clone(),
        },
        problems: problems.iter().map(Problem::from).collect(),
        lacks: lacks.iter().map(Problem::from).collect(),
        figures: figures(&survey, lookup.cluster.wall_ms()),
        unreached: lookup.unreached(),
    })
}

/// Records that the operator has copied the CA's key. Only the console pages of older nodes read
/// this setting.
pub(in crate::admin) async fn ca_key_copied(admin: AdminState) -> Answer<CaKeyCopied> {
    run(&admin, Op::set_setting(CA_KEY_COPIED, "yes".to_owned())).await?;
    Ok(Json(CaKeyCopied {
        ca_key_copied: true,
    }))
}

fn figures(survey: &Survey, now_ms: u64) -> DayFigures {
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
    // The current time step may have just begun and have no value, so fall back to the previous
    // one.
    let delivery_now = delivery.iter().rev().take(2).find_map(|ms| *ms);
    DayFigures {
        step_ms: STEP_MS,
        end_ms: now_ms,
        online: Figure {
            now: Some(online_now.into()),
            day: online,
        },
        messages_per_minute: Figure {
            now: Number::from_f64(rounded(rates.sum())),
            day: entries,
        },
        delivery_ms: Figure {
            now: delivery_now.and_then(Number::from_f64),
            day: delivery,
        },
    }
}
