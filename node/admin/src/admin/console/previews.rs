//! Previews what a drain, a node's removal, a new survival goal, a move or a split would do. Given
//! the parameter `previewed`, the routes of these commands run only if their plan still matches the
//! preview.

use std::borrow::Cow;
use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, Query};
use folkmoot_cluster::leader::split::split_command;
use folkmoot_ops::api::groups::{BegunMove, Rehome};
use folkmoot_ops::api::nodes::{
    DrainRequest, GoalAnswer, GoalRequest, NodeDrain, RemovedNode, ShardSplit, SplitRequest,
};
use folkmoot_ops::api::plans::{
    PlanConfirmation, PlannedChange, Preview, Previewed, PreviewedRemoval,
};
use folkmoot_replication::placement::Placement;
use folkmoot_replication::placement::plan::{Survives, survives_with_goal};
use folkmoot_wire::proto::{DrainNode, RemoveNode, SetGoal, SurvivalGoal, meta_command::Op};
use folkmoot_wire::{Code, Fault, NodeId, ShardId, Slot};
use reqwest::Url;
use serde::Deserialize;
use serde_json::{Value, json};
use utoipa::openapi::{RefOr, Schema};
use utoipa::{PartialSchema, ToSchema};

use super::lookup::Lookup;
use super::plans::Plan;
use crate::admin::contract::Schemas;
use crate::admin::state::{Admin, AdminState, Answer};
use crate::admin::{groups, homes, node_files, nodes, regions, shards};
use crate::report::answers::{self, GroupReport, Wanted};
use crate::report::blocking;
use crate::survey::Survey;
use crate::words::counted;

/// A [`PlannedChange`] as raw JSON. The handler parses it itself, so that a malformed request is
/// refused with the code `invalid`.
#[derive(Deserialize)]
pub(in crate::admin) struct UnreadChange(Value);

impl PartialSchema for UnreadChange {
    fn schema() -> RefOr<Schema> {
        PlannedChange::schema()
    }
}

impl ToSchema for UnreadChange {
    fn name() -> Cow<'static, str> {
        PlannedChange::name()
    }

    fn schemas(schemas: &mut Schemas) {
        PlannedChange::schemas(schemas);
    }
}

/// Returns the request that runs the command: the segments of its path below `/v1`, and its body.
fn request(command: &PlannedChange) -> ([String; 3], Value) {
    let path = |kind: &str, name: &str, verb: &str| [kind, name, verb].map(str::to_owned);
    match command {
        PlannedChange::Drain { node, .. } => (path("nodes", node, "drain"), json!({})),
        PlannedChange::Remove { node } => (path("nodes", node, "remove"), json!({})),
        PlannedChange::Goal {
            region,
            survival_goal,
            voters,
        } => (
            path("regions", region, "goal"),
            json!({ "survival_goal": survival_goal, "voters": voters }),
        ),
        PlannedChange::Move { group, region } => {
            (path("groups", group, "home"), json!({ "region": region }))
        }
        PlannedChange::Split { shard, at } => (
            path("shards", &shard.to_string(), "split"),
            json!({ "at": at }),
        ),
    }
}

fn digest(command: &PlannedChange, plan: &Plan) -> String {
    let mut fields = json!(command);
    // Leave out `keep_files`: it can only add a refusal, and the request that confirms a drain
    // lacks it.
    if let Some(fields) = fields.as_object_mut() {
        fields.remove("keep_files");
    }
    plan.digest(&json!([fields, file_loss_warning(command, plan)]).to_string())
}

/// Returns the plan's warning about the files that a node's removal would lose. An operator accepts
/// the loss by confirming the preview.
fn file_loss_warning<'a>(command: &PlannedChange, plan: &'a Plan) -> Option<&'a String> {
    let is_removal = matches!(command, PlannedChange::Remove { .. });
    let mut warnings = plan.warnings.iter();
    warnings.find(|warning| is_removal && warning.starts_with(node_files::GIVES_UP))
}

/// Returns the request that confirms this plan, which runs the command only if the plan is
/// unchanged. Returns `None` if the plan has refusals.
fn confirmation(command: &PlannedChange, plan: &Plan) -> Option<PlanConfirmation> {
    let (parts, body) = request(command);
    // The host is a dummy: `Url` is used only to escape the names in the path.
    let mut url = Url::parse("http://node/v1").ok()?;
    url.path_segments_mut().ok()?.extend(parts);
    let accepts = file_loss_warning(command, plan).map_or("", |_| "&accept_loss=true");
    let digest = digest(command, plan);
    let path = format!("{}?previewed={digest}{accepts}", url.path());
    let is_allowed = plan.refusals.is_empty();
    is_allowed.then_some(PlanConfirmation { path, body })
}

pub(in crate::admin) async fn show(
    admin: AdminState,
    Json(UnreadChange(fields)): Json<UnreadChange>,
) -> Answer<Preview> {
    let command: PlannedChange = serde_json::from_value(fields)
        .map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
    let lookup = Lookup::new(&admin);
    let plan = plan(&admin, &lookup, &command).await?;
    Ok(Json(Preview {
        allowed: plan.refusals.is_empty(),
        confirm: confirmation(&command, &plan),
        refusals: plan.refusals,
        summary: plan.summary,
        warnings: plan.warnings,
        moves: plan.moves,
        disks: plan.disks,
        survival: plan.survival,
        unreached: lookup.unreached(),
    }))
}

async fn plan(admin: &Admin, lookup: &Lookup<'_>, command: &PlannedChange) -> Result<Plan, Fault> {
    let wanted = Wanted {
        shard_bytes: true,
        ..Wanted::default()
    };
    let survey = lookup.survey(wanted).await;
    let mut plan = match command {
        PlannedChange::Drain { node, keep_files } => {
            let node = nodes::find_node(admin, node)?;
            let mut plan = plan_drain(admin, &survey, node).await?;
            if *keep_files
                && let Err(fault) = node_files::check_drain_loses_none(&admin.running, node).await
            {
                plan.refusals.push(fault.detail);
            }
            plan
        }
        PlannedChange::Remove { node } => {
            plan_removal(admin, &survey, nodes::find_node(admin, node)?).await?
        }
        PlannedChange::Goal {
            region,
            survival_goal,
            voters,
        } => {
            let set = SetGoal {
                region: region.clone(),
                goal: regions::parse_goal(survival_goal)?.into(),
                voters: *voters,
            };
            plan_goal(admin, &survey, set).await?
        }
        PlannedChange::Move { group, region } => {
            return plan_move(lookup, &survey, group, region).await;
        }
        PlannedChange::Split { shard, at } => {
            plan_split(admin, &survey, ShardId(*shard), *at).await?
        }
    };
    if survey.outage().stopped_shards().contains(&ShardId::META) {
        let why = "too few voters of the meta shard answer, so the cluster cannot change now";
        plan = Plan::refused(vec![why.to_owned()]);
    }
    Ok(plan)
}

/// Simulates `op` with the placement planner. Returns the plan and, unless the meta shard would
/// refuse `op`, the resulting placement.
async fn simulate(
    admin: &Admin,
    survey: &Survey,
    op: Op,
) -> Result<(Plan, Option<Placement>), Fault> {
    let driver = Arc::clone(&admin.running.node.cluster.placement_driver);
    let placement = Arc::clone(&survey.placement);
    let statuses: Vec<_> = survey.statuses.values().cloned().collect();
    Ok(
        match blocking(move || Ok(driver.preview(&placement, &statuses, op))).await? {
            Ok(after) => (Plan::towards(survey, &after), Some(after)),
            Err(refusal) => (Plan::refused(vec![refusal.detail]), None),
        },
    )
}

async fn plan_drain(admin: &Admin, survey: &Survey, node: NodeId) -> Result<Plan, Fault> {
    let record = survey.placement.node(node);
    let lost = nodes::lost_without(admin, node);
    if !lost.is_empty() && !record.is_some_and(|record| record.draining) {
        return Ok(Plan::refused(lost));
    }
    let drain = DrainNode {
        node: node.0,
        draining: true,
    };
    let (mut plan, after) = simulate(admin, survey, Op::DrainNode(drain)).await?;
    let shards = after.iter().flat_map(Placement::all_shards);
    let staying = shards.filter(|shard| shard.replicas.contains(&node));
    let name = survey.name(node);
    match staying.count() {
        0 => plan.summary.push(format!(
            "{name} stays in the cluster without shards, until you remove it or cancel the drain."
        )),
        count => plan.warnings.push(format!(
            "{} cannot leave {name} now: too few of their voters answer, or no other node can take them.",
            counted(count, "shard")
        )),
    }
    Ok(plan)
}

async fn plan_removal(admin: &Admin, survey: &Survey, node: NodeId) -> Result<Plan, Fault> {
    let lost = nodes::lost_without(admin, node);
    if !lost.is_empty() {
        return Ok(Plan::refused(lost));
    }
    let remove = Op::RemoveNode(RemoveNode { node: node.0 });
    let (mut plan, after) = simulate(admin, survey, remove).await?;
    if after.is_some() {
        let name = survey.name(node);
        let sentence = format!(
            "{name} leaves the cluster for ever, and its process stops. The machine can only return as a new node."
        );
        plan.summary.insert(0, sentence);
        let warning = node_files::removal_warning(&admin.running, node).await;
        plan.warnings.extend(warning);
    }
    Ok(plan)
}

async fn plan_goal(admin: &Admin, survey: &Survey, set: SetGoal) -> Result<Plan, Fault> {
    let (name, goal) = (set.region.clone(), set.goal());
    let (mut plan, after) = simulate(admin, survey, Op::SetGoal(set)).await?;
    let placement = &survey.placement;
    let whole = match placement
        .region_id(&name)
        .and_then(|id| placement.jurisdiction(id))
    {
        Some(_) => "its jurisdiction",
        None => "the cluster",
    };
    let survived = after.and_then(|after| {
        let mut regions = after.state().regions.iter();
        let region = regions.find(|region| region.name == name)?;
        Some(survives_with_goal(&after, region))
    });
    if goal == SurvivalGoal::Region && survived.is_some_and(|now| now < Survives::Region) {
        let warning = format!("{name} reaches this goal only when {whole} has three regions.");
        plan.warnings.push(warning);
    }
    Ok(plan)
}

async fn plan_split(
    admin: &Admin,
    survey: &Survey,
    shard: ShardId,
    at: Option<u16>,
) -> Result<Plan, Fault> {
    let (split, (first, last)) = split_command(&survey.placement, shard, at.map(Slot))?;
    let at = split.at;
    let (mut plan, after) = simulate(admin, survey, Op::SplitShard(split)).await?;
    if after.is_some() {
        let sentence = format!(
            "Shard {shard} keeps slots {first}-{}, and a new shard gets slots {at}-{last}. The groups of the new one pause for about an election. You cannot undo a split.",
            at.saturating_sub(1)
        );
        plan.summary.insert(0, sentence);
    }
    Ok(plan)
}

async fn plan_move(
    lookup: &Lookup<'_>,
    survey: &Survey,
    id: &str,
    region: &str,
) -> Result<Plan, Fault> {
    let group = groups::parse(id)?;
    // The outer `Result` says whether the group's home answered, and the inner one whether the move
    // is allowed.
    let check = async { Ok(lookup.cluster.rehome_requests.check(group, region).await) };
    let (from, to) = match lookup.in_group(group, check).await.and_then(|check| check) {
        Ok(shards) => shards,
        Err(fault) if fault.code == Code::NotFound => return Err(fault),
        Err(fault) => return Ok(Plan::refused(vec![fault.to_string()])),
    };
    let report = lookup.ask_voters(&from, answers::GROUP, &id).await;
    let bytes = report.ok().map(|report: GroupReport| report.bytes);
    Ok(Plan::of_group(survey, &from, &to, bytes))
}

/// Refuses the command if its plan differs from the one whose digest the operator has `seen`.
async fn check(admin: &Admin, seen: Option<String>, command: PlannedChange) -> Result<(), Fault> {
    let Some(seen) = seen else {
        return Ok(());
    };
    let plan = plan(admin, &Lookup::new(admin), &command).await?;
    if digest(&command, &plan) == seen {
        return Ok(());
    }
    let detail =
        "the cluster has changed since the preview, so nothing was done: look at the new preview";
    Err(Fault::new(Code::Conflict, detail))
}

pub(in crate::admin) async fn drain(
    admin: AdminState,
    Path(name): Path<String>,
    Query(Previewed { previewed }): Query<Previewed>,
    Json(request): Json<DrainRequest>,
) -> Answer<NodeDrain> {
    let command = PlannedChange::Drain {
        node: name.clone(),
        keep_files: false,
    };
    check(&admin, previewed, command).await?;
    nodes::drain(&admin, &name, request).await
}

pub(in crate::admin) async fn remove(
    admin: AdminState,
    Path(name): Path<String>,
    Query(query): Query<PreviewedRemoval>,
) -> Answer<RemovedNode> {
    let node = name.clone();
    check(&admin, query.previewed, PlannedChange::Remove { node }).await?;
    nodes::remove(&admin, &name, query.accept_loss).await
}

pub(in crate::admin) async fn set_goal(
    admin: AdminState,
    Path(name): Path<String>,
    Query(Previewed { previewed }): Query<Previewed>,
    Json(request): Json<GoalRequest>,
) -> Answer<GoalAnswer> {
    let command = PlannedChange::Goal {
        region: name.clone(),
        survival_goal: request.survival_goal.clone(),
        voters: request.voters,
    };
    check(&admin, previewed, command).await?;
    regions::set_goal(&admin, &name, request).await
}

pub(in crate::admin) async fn rehome(
    admin: AdminState,
    Path(group): Path<String>,
    Query(Previewed { previewed }): Query<Previewed>,
    Json(request): Json<Rehome>,
) -> Answer<BegunMove> {
    let command = PlannedChange::Move {
        group: group.clone(),
        region: request.region.clone(),
    };
    check(&admin, previewed, command).await?;
    homes::rehome(&admin, &group, request).await
}

pub(in crate::admin) async fn split(
    admin: AdminState,
    Path(number): Path<String>,
    Query(Previewed { previewed }): Query<Previewed>,
    Json(request): Json<SplitRequest>,
) -> Answer<ShardSplit> {
    // If the shard is not a number, `split_shard` refuses the request.
    if let Ok(shard) = number.parse() {
        let at = request.at;
        check(&admin, previewed, PlannedChange::Split { shard, at }).await?;
    }
    shards::split_shard(&admin, &number, request).await
}
