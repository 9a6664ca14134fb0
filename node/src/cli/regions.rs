//! `region ls`, `region goal`, `region set`, `region remove` and `region admit`.

use clap::{Args, Subcommand};

use super::output::{json_lines, json_or_text, note, out};
use super::table::{Column, text};
use super::{dry_run, leave, views};
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::nodes::{
    GoalAnswer, GoalRequest, Jurisdiction, JurisdictionRequest, ListedRegion, RegionAdmission,
    RegionList, RegionRemoval, RegionRemovalRequest,
};
use folkmoot_ops::api::plans::PlannedChange;

const REGIONS: &[Column<ListedRegion>] = &[
    ("region", |row| text(&row.region)),
    ("state", |row| text(&row.state)),
    ("nodes", |row| text(&row.nodes)),
    ("alive", |row| text(&row.nodes_alive)),
    ("shards", |row| text(&row.shards)),
    ("survival goal", |row| text(&row.survival_goal)),
    ("survives", |row| text(&row.survives)),
    ("shards created", |row| text(&row.made)),
    ("jurisdiction", |row| text(&row.jurisdiction)),
    ("settling on nodes", |row| text(&row.unsettled_nodes)),
];

/// The regions of the cluster
#[derive(Subcommand)]
pub(super) enum Action {
    /// List all regions
    Ls,
    /// Let in all users whose home shard was lost in the removal of a region or in a restore
    #[command(
        long_about = "Restore access for all users whose home shard was lost with a region. Disabled users regain access too, and guests get the default kind. To prevent that, first repeat your earlier `user disable` and `user kind` commands, or admit people one by one with `user enable`."
    )]
    #[group(skip)]
    Admit {
        /// Name of the region
        #[arg(value_name = None)]
        region: String,
    },
    /// Remove a region and its nodes permanently, and give its shards to another region
    #[command(
        long_about = "Remove a region and its nodes permanently, and give its shards to another \
        region. Without a flag, the command only shows what it would do. If you interrupt it, \
        repeat it."
    )]
    #[group(skip)]
    Remove {
        /// Name of the region
        #[arg(value_name = None)]
        region: String,
        #[command(flatten)]
        request: RegionRemovalRequest,
    },
    /// Set the survival goal of a region
    #[command(
        long_about = "Set the survival goal of a region. `node`: the shards survive the loss of a \
        node; all their voters are in the region, so that commits do not wait for other regions. \
        `region`: the shards survive the loss of a region; their voters are in three regions, and \
        each commit waits for the nearest other region. `topology` acts as `node` if the region \
        has three nodes, and otherwise as `region` if the cluster has three regions. Failing \
        both, it spreads three voters over two regions once the cluster has three nodes. A \
        change moves the voters of one shard after the other; `region ls` shows what the shards \
        survive now."
    )]
    Goal(GoalFlags),
    /// Put regions into a jurisdiction, so that only its nodes store their data
    #[command(
        long_about = "Put regions into a jurisdiction. Only the nodes of that jurisdiction then \
        store the groups and users of these regions. You cannot undo this. Without --yes, the \
        command only shows what it would do. After the change, voters move into the jurisdiction, \
        and the nodes outside it delete their copies; `region ls` shows the nodes that have not \
        finished."
    )]
    Set(JurisdictionRequest),
}

#[derive(Args)]
#[group(skip)]
pub(super) struct GoalFlags {
    /// Name of the region
    #[arg(value_name = None)]
    region: String,
    /// The survival goal
    #[arg(value_name = None, value_parser = ["topology", "node", "region"])]
    goal: String,
    /// Voters of each shard in the region; default: 3 once the region has three nodes
    #[arg(long, value_name = None, value_parser = ["1", "3"])]
    voters: Option<String>,
    /// Set the goal even if the shards then survive fewer failures; --json implies this
    #[arg(long)]
    yes: bool,
    #[arg(long, help = dry_run::HELP)]
    dry_run: bool,
}

async fn remove(
    api: &AdminClient,
    region: &str,
    request: RegionRemovalRequest,
) -> anyhow::Result<()> {
    let path = format!("/v1/regions/{region}/remove");
    let reply = api.submit::<RegionRemoval>(&path, &request).await?;
    let removal = reply.body;
    for loss in &removal.lost {
        note!("giving up {loss}");
    }
    for warning in &removal.ca_warnings {
        note!("{warning}");
    }
    for node in removal.nodes {
        leave::remove(api, node, request.accept_loss).await?;
    }
    if api.json {
        return json_lines(&reply.json);
    }
    let heir = removal.to;
    out!("region {region} is removed, and region {heir} has its shards")
}

async fn admit(api: &AdminClient, region: &str) -> anyhow::Result<()> {
    let path = format!("/v1/regions/{region}/admit");
    let reply = api.submit::<RegionAdmission>(&path, &()).await?;
    let line = format!("the lost users of region {region} can sign in again");
    json_or_text(api.json, &reply.json, &line)
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Ls => {
            let rows = |list: RegionList| list.regions;
            views::list(api, "/v1/regions", "regions", rows, REGIONS).await
        }
        Action::Goal(flags) => set_goal(api, flags).await,
        Action::Set(request) => set_jurisdiction(api, request).await,
        Action::Remove { region, request } => remove(api, &region, request).await,
        Action::Admit { region } => admit(api, &region).await,
    }
}

async fn set_goal(api: &AdminClient, flags: GoalFlags) -> anyhow::Result<()> {
    let (region, goal) = (flags.region.as_str(), flags.goal.as_str());
    let voters: u32 = flags.voters.map_or(Ok(0), |voters| voters.parse())?;
    if flags.dry_run {
        let command = PlannedChange::Goal {
            region: region.to_owned(),
            survival_goal: goal.to_owned(),
            voters,
        };
        return dry_run::show(api, &command).await;
    }
    // `--json` needs no confirmation, because programs read `will_survive` in the response.
    let keep_survival = !flags.yes && !api.json;
    let request = GoalRequest {
        survival_goal: goal.to_owned(),
        voters,
        keep_survival,
    };
    let path = format!("/v1/regions/{region}/goal");
    let reply = api.submit::<GoalAnswer>(&path, &request).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    let survived = reply.body.0.map(|region| text(&region.will_survive));
    out!(
        "region {region} has the survival goal {goal}; once their voters have moved, its shards survive: {}",
        survived.as_deref().unwrap_or("not known here yet")
    )
}

async fn set_jurisdiction(api: &AdminClient, request: JurisdictionRequest) -> anyhow::Result<()> {
    let reply = api
        .submit::<Jurisdiction>("/v1/jurisdictions", &request)
        .await?;
    if api.json {
        return json_lines(&reply.json);
    }
    let set = reply.body;
    let (name, regions) = (text(&set.jurisdiction), text(&set.regions));
    match set.unsettled_nodes.is_empty() {
        true => out!(
            "jurisdiction {name} has settled; its regions: {regions}. `folkmoot where GROUP` lists the copies of a group"
        ),
        false => out!(
            "jurisdiction {name} is settling; its regions: {regions}. `folkmoot region ls` shows the nodes that it waits for"
        ),
    }
}
