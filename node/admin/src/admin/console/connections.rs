//! The other systems that the cluster calls, or that call it: providers, hooks, push services, bots
//! and keys.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, Path, State};
use folkmoot_moderation::settings::{Check, Settings};
use folkmoot_ports::bots::bot_named;
use folkmoot_wire::proto::{BotRecord, Hook, Provider};
use folkmoot_wire::{Code, Fault};
use serde_json::{Value, json};

use super::lookup::{Lookup, joined};
use super::words;
use crate::access::Caller;
use crate::admin::hooks;
use crate::admin::state::{Admin, Refusal};
use crate::report::answers::{Calls, Wanted};
use crate::survey::Survey;

pub(in crate::admin) async fn show(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
) -> Json<Value> {
    let lookup = Lookup::new(&admin);
    let survey = lookup.survey(Wanted::default()).await;
    let (state, now_ms) = (survey.placement.state(), lookup.cluster.wall_ms());
    let hooks = state.hooks.iter().flat_map(|hooks| &hooks.hooks);
    let hooks = hooks.map(|hook| hook_json(&caller, &survey, hook, now_ms));
    let bots = state
        .bots
        .iter()
        .filter_map(|bot| bot_json(&caller, &survey, bot));
    // Keys with a role belong to the admin API, whose calls are in the audit log.
    let keys = state.api_keys.iter().filter(|key| !key.scopes.is_empty());
    let keys = keys.map(|key| {
        let fields =
            json!({ "name": key.name, "scopes": key.scopes, "created_ms": key.created_ms });
        with_calls(fields, &survey.calls(|report| &report.key_calls, &key.name))
    });
    let providers = state.providers.iter();
    let providers = providers.map(|provider| provider_json(&survey, provider));
    let reports = survey.reports.values();
    let makers = folkmoot_push::MAKERS.into_iter().filter(|maker| {
        let mut reports = survey.reports.values();
        reports.any(|report| report.push_services.iter().any(|name| name == *maker))
    });
    let push = folkmoot_push::SERVICES.into_iter().chain(makers);
    let check = Settings::of(state).ok().and_then(|settings| settings.check);
    lookup.answer(json!({
        "check": check.map(|check| check_json(&caller, &survey, &check)),
        "providers": providers.collect::<Vec<_>>(),
        "hooks": hooks.collect::<Vec<_>>(),
        "push": push.map(|service| push_json(&survey, service)).collect::<Vec<_>>(),
        "push_waiting": reports.map(|report| report.push_retrying).sum::<u64>(),
        "bots": bots.collect::<Vec<_>>(),
        "keys": keys.collect::<Vec<_>>(),
    }))
}

/// Adds how the last calls have ended.
pub(super) fn with_calls(fields: Value, calls: &Calls) -> Value {
    let mut all = joined(fields, json!(calls));
    all["failing"] = calls.failure().is_some().into();
    all
}

fn provider_json(survey: &Survey, provider: &Provider) -> Value {
    let fields = json!({
        "name": provider.name,
        "issuer": provider.issuer,
        "last_groups": survey.last_groups(&provider.name),
    });
    let calls = survey.calls(|report| &report.provider_calls, &provider.name);
    with_calls(fields, &calls)
}

fn hook_json(caller: &Caller, survey: &Survey, hook: &Hook, now_ms: u64) -> Value {
    let statuses = survey.statuses.values();
    let consumers = statuses.flat_map(|status| &status.consumers);
    let consumers = consumers.filter(|status| status.consumer == hook.id);
    let calls = survey.calls(|report| &report.hook_calls, &hook.id.to_string());
    with_calls(
        hooks::view(caller, hook, consumers.collect(), now_ms),
        &calls,
    )
}

fn check_json(caller: &Caller, survey: &Survey, check: &Check) -> Value {
    let unanswered = survey
        .reports
        .values()
        .map(|report| report.check_unanswered);
    let mut fields = words::check_view(caller, check);
    fields["unanswered"] = unanswered.sum::<u64>().into();
    with_calls(fields, &survey.calls(|report| &report.check_calls, ""))
}

fn push_json(survey: &Survey, service: &str) -> Value {
    let mut reports = survey.reports.values();
    let set_up = reports.all(|report| report.push_services.iter().any(|name| name == service));
    let calls = survey.calls(|report| &report.push_calls, service);
    with_calls(json!({ "service": service, "set_up": set_up }), &calls)
}

fn bot_json(caller: &Caller, survey: &Survey, record: &BotRecord) -> Option<Value> {
    let bot = record.bot.as_ref()?;
    let fields = json!({
        "name": bot.name,
        "url": hooks::shown_url(caller, &record.url),
        "commands": bot.commands.iter().map(|command| &command.name).collect::<Vec<_>>(),
    });
    let calls = survey.calls(|report| &report.bot_calls, &bot.name);
    Some(with_calls(fields, &calls))
}

pub(in crate::admin) async fn test_hook(
    State(admin): State<Arc<Admin>>,
    Path(id): Path<String>,
) -> Result<Json<Value>, Refusal> {
    let placement = admin.running.node.cluster.view.placement();
    let hooks = placement.state().hooks.as_ref();
    let hook = hooks.and_then(|all| all.hooks.iter().find(|hook| hook.id.to_string() == id));
    let hook = hook.ok_or_else(|| {
        let detail = format!("there is no hook {id}: see `folkmoot hook ls`");
        Fault::new(Code::NotFound, detail)
    })?;
    let error = admin.running.hooks.test(hook).await.err();
    Ok(tested(error.map(|fault| fault.to_string()).as_deref()))
}

pub(in crate::admin) async fn test_bot(
    State(admin): State<Arc<Admin>>,
    Path(name): Path<String>,
) -> Result<Json<Value>, Refusal> {
    let cluster = &admin.running.node.cluster;
    let placement = cluster.view.placement();
    let bot = bot_named(placement.state(), &name);
    let bot = bot.ok_or_else(|| Fault::new(Code::NotFound, format!("there is no bot {name}")))?;
    let called = admin.running.commands.test(bot, cluster.wall_ms());
    Ok(tested(called.await.err().as_deref()))
}

pub(in crate::admin) async fn test_check(
    State(admin): State<Arc<Admin>>,
) -> Result<Json<Value>, Refusal> {
    let detail = "there is no check: set one with `folkmoot check set --url URL`";
    let check = words::settings_of(&admin)?
        .check
        .ok_or_else(|| Fault::new(Code::NotFound, detail))?;
    let called = admin.running.node.moderation.test(&check).await;
    Ok(tested(called.err().as_deref()))
}

fn tested(error: Option<&str>) -> Json<Value> {
    Json(json!({ "ok": error.is_none(), "error": error }))
}
