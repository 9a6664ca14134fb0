//! Shows what a drain, a removal, a survival goal, a move or a split would do. With the parameter
//! `previewed`, their routes do it only if it is still the same.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, Query, State};
use folkmoot_cluster::leader::split::split_command;
use folkmoot_node_core::survival;
use folkmoot_replication::placement::Placement;
use folkmoot_replication::placement::plan::{Survives, survives_with_goal};
use folkmoot_wire::proto::{DrainNode, RemoveNode, SetGoal, SurvivalGoal, meta_command::Op};
use folkmoot_wire::{Code, Fault, NodeId, ShardId, Slot};
use reqwest::Url;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::lookup::{Lookup, joined};
use super::plans::Plan;
use crate::admin::state::{Admin, Refusal};
use crate::admin::{groups, homes, node_files, nodes, regions, shards};
use crate::report::answers::{self, GroupReport, Wanted};
use crate::report::blocking;
use crate::survey::Survey;
use crate::words::counted;

/// A command that has a preview.
#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "action", rename_all = "lowercase")]
enum Command {
    Drain {
        node: String,
        /// Also checks that a removal after the drain would give up no files.
        #[serde(default, skip_serializing)]
        keep_files: bool,
    },
    Remove {
        node: String,
    },
    Goal {
        region: String,
        survival_goal: String,
        #[serde(default)]
        voters: u32,
    },
    Move {
        group: String,
        region: String,
    },
    Split {
        shard: u32,
        #[serde(default)]
        at: Option<u16>,
    },
}

impl Command {
    /// The parts of the path below `/v1`, and the body of the request that runs the command.
    fn request(&self) -> ([String; 3], Value) {
        let path = |kind: &str, name: &str, verb: &str| [kind, name, verb].map(str::to_owned);
        match self {
            Self::Drain { node, .. } => (path("nodes", node, "drain"), json!({})),
            Self::Remove { node } => (path("nodes", node, "remove"), json!({})),
            Self::Goal {
                region,
                survival_goal,
                voters,
            } => (
                path("regions", region, "goal"),
                json!({ "survival_goal": survival_goal, "voters": voters }),
            ),
            Self::Move { group, region } => {
                (path("groups", group, "home"), json!({ "region": region }))
            }
            Self::Split { shard, at } => (
                path("shards", &shard.to_string(), "split"),
                json!({ "at": at }),
            ),
        }
    }

    fn digest(&self, plan: &Plan) -> String {
        plan.digest(&json!([self, self.loss(plan)]).to_string())
    }

    /// The loss that the command causes. An operator accepts it by confirming the preview.
    fn loss<'a>(&self, plan: &'a Plan) -> Option<&'a String> {
        let is_removal = matches!(self, Self::Remove { .. });
        let mut warnings = plan.warnings.iter();
        warnings.find(|warning| is_removal && warning.starts_with(node_files::GIVES_UP))
    }

    /// The request that runs the command if the plan is still this one.
    fn confirmation(&self, plan: &Plan) -> Option<Value> {
        let (parts, body) = self.request();
        // Only the path counts. A URL escapes the names in it.
        let mut url = Url::parse("http://node/v1").ok()?;
        url.path_segments_mut().ok()?.extend(parts);
        let accepts = self.loss(plan).map_or("", |_| "&accept_loss=true");
        let path = format!("{}?previewed={}{accepts}", url.path(), self.digest(plan));
        let is_allowed = plan.refusals.is_empty();
        is_allowed.then(|| json!({ "path": path, "body": body }))
    }
}

pub(in crate::admin) async fn show(
    State(admin): State<Arc<Admin>>,
    Json(request): Json<Value>,
) -> Result<Json<Value>, Refusal> {
    let command: Command = serde_json::from_value(request)
        .map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
    let lookup = Lookup::new(&admin);
    let plan = plan(&admin, &lookup, &command).await?;
    let verdict = json!({
        "allowed": plan.refusals.is_empty(),
        "confirm": command.confirmation(&plan),
    });
    Ok(lookup.answer(joined(verdict, json!(plan))))
}

async fn plan(admin: &Admin, lookup: &Lookup<'_>, command: &Command) -> Result<Plan, Fault> {
    let wanted = Wanted {
        shard_bytes: true,
        ..Wanted::default()
    };
    let survey = lookup.survey(wanted).await;
    let mut plan = match command {
        Command::Drain { node, keep_files } => {
            let node = nodes::find_node(admin, node)?;
            let mut plan = plan_drain(admin, &survey, node).await?;
            if *keep_files && let Err(fault) = node_files::check_none(&admin.running, node).await {
                plan.refusals.push(fault.detail);
            }
            plan
        }
        Command::Remove { node } => {
            plan_removal(admin, &survey, nodes::find_node(admin, node)?).await?
        }
        Command::Goal {
            region,
            survival_goal,
            voters,
        } => {
            let goal = survival::named(survival_goal).ok_or_else(|| {
                let detail = format!("survival_goal: must be {}", survival::EXPECTED);
                Fault::new(Code::Invalid, detail)
            })?;
            let set = SetGoal {
                region: region.clone(),
                goal: goal.into(),
                voters: *voters,
            };
            plan_goal(admin, &survey, set).await?
        }
        Command::Move { group, region } => return plan_move(lookup, &survey, group, region).await,
        Command::Split { shard, at } => plan_split(admin, &survey, ShardId(*shard), *at).await?,
    };
    if survey.outage().stopped_shards().contains(&ShardId::META) {
        let why = "too few voters of the meta shard answer, so the cluster cannot change now";
        plan = Plan::refused(vec![why.to_owned()]);
    }
    Ok(plan)
}

/// Runs the planner. Also returns the placement at its end, unless the meta shard refuses `op`.
async fn settle(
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

fn lost_without(admin: &Admin, node: NodeId) -> Vec<String> {
    let cluster = &admin.running.node.cluster;
    cluster.placement_driver.lost_without(node)
}

async fn plan_drain(admin: &Admin, survey: &Survey, node: NodeId) -> Result<Plan, Fault> {
    let record = survey.placement.node(node);
    let lost = lost_without(admin, node);
    if !lost.is_empty() && !record.is_some_and(|record| record.draining) {
        return Ok(Plan::refused(lost));
    }
    let drain = DrainNode {
        node: node.0,
        draining: true,
    };
    let (mut plan, after) = settle(admin, survey, Op::DrainNode(drain)).await?;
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
    let lost = lost_without(admin, node);
    if !lost.is_empty() {
        return Ok(Plan::refused(lost));
    }
    let remove = Op::RemoveNode(RemoveNode { node: node.0 });
    let (mut plan, after) = settle(admin, survey, remove).await?;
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
    let (mut plan, after) = settle(admin, survey, Op::SetGoal(set)).await?;
    let survived = after.and_then(|after| {
        let mut regions = after.state().regions.iter();
        let region = regions.find(|region| region.name == name)?;
        Some(survives_with_goal(&after, region))
    });
    if goal == SurvivalGoal::Region && survived.is_some_and(|now| now < Survives::Region) {
        let warning = format!("{name} reaches this goal only when the cluster has three regions.");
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
    let (mut plan, after) = settle(admin, survey, Op::SplitShard(split)).await?;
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
    // The outer result is about the home, and the inner one about the move.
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

#[derive(Deserialize)]
pub(in crate::admin) struct Previewed {
    /// The digest of the plan that the operator has seen.
    previewed: Option<String>,
}

impl Previewed {
    async fn check(self, admin: &Admin, command: Command) -> Result<(), Fault> {
        let Some(seen) = self.previewed else {
            return Ok(());
        };
        let plan = plan(admin, &Lookup::new(admin), &command).await?;
        if command.digest(&plan) == seen {
            return Ok(());
        }
        let detail = "the cluster has changed since the preview, so nothing was done: look at the new preview";
        Err(Fault::new(Code::Conflict, detail))
    }
}

pub(in crate::admin) async fn drain(
    admin: State<Arc<Admin>>,
    name: Path<String>,
    Query(previewed): Query<Previewed>,
    request: Json<nodes::DrainRequest>,
) -> Result<Json<Value>, Refusal> {
    let command = Command::Drain {
        node: name.0.clone(),
        keep_files: false,
    };
    previewed.check(&admin, command).await?;
    nodes::drain(admin, name, request).await
}

pub(in crate::admin) async fn remove(
    admin: State<Arc<Admin>>,
    name: Path<String>,
    Query(previewed): Query<Previewed>,
    Query(query): Query<nodes::RemoveQuery>,
) -> Result<Json<Value>, Refusal> {
    let node = name.0.clone();
    previewed.check(&admin, Command::Remove { node }).await?;
    nodes::remove(admin, name, query).await
}

pub(in crate::admin) async fn set_goal(
    admin: State<Arc<Admin>>,
    name: Path<String>,
    Query(previewed): Query<Previewed>,
    request: Json<regions::GoalRequest>,
) -> Result<Json<Value>, Refusal> {
    let command = Command::Goal {
        region: name.0.clone(),
        survival_goal: request.survival_goal.clone(),
        voters: request.voters,
    };
    previewed.check(&admin, command).await?;
    regions::set_goal(admin, name, request).await
}

pub(in crate::admin) async fn rehome(
    admin: State<Arc<Admin>>,
    group: Path<String>,
    Query(previewed): Query<Previewed>,
    request: Json<homes::Rehome>,
) -> Result<Json<Value>, Refusal> {
    let command = Command::Move {
        group: group.0.clone(),
        region: request.region.clone(),
    };
    previewed.check(&admin, command).await?;
    homes::rehome(admin, group, request).await
}

pub(in crate::admin) async fn split(
    admin: State<Arc<Admin>>,
    number: Path<String>,
    Query(previewed): Query<Previewed>,
    request: Json<shards::Split>,
) -> Result<Json<Value>, Refusal> {
    // The route itself refuses what is no number.
    if let Ok(shard) = number.0.parse() {
        let at = request.at;
        previewed
            .check(&admin, Command::Split { shard, at })
            .await?;
    }
    shards::split_shard(admin, number, request).await
}
