//! The other systems that the cluster calls, or that call it: providers, hooks, push services, bots
//! and keys.

use axum::Json;
use axum::extract::Path;
use folkmoot_moderation::settings::{Check, Settings};
use folkmoot_ops::api::connections::{
    BotConnection, CheckConnection, Connections, HookConnection, KeyConnection, LastSignInGroups,
    ProviderConnection, PushConnection, RecentRequests, TestResult,
};
use folkmoot_ports::bots::{bot_named, check_bot};
use folkmoot_replication::meta::creators::{Credential, settings_in_doubt};
use folkmoot_wire::proto::{BotRecord, Hook, Provider};
use folkmoot_wire::{Code, Fault};

use super::lookup::Lookup;
use super::words;
use crate::access::Caller;
use crate::admin::hooks;
use crate::admin::state::{AdminState, Answer};
use crate::findings::paused_credentials;
use crate::report::answers::{Calls, Wanted};
use crate::survey::Survey;

pub(in crate::admin) async fn show(admin: AdminState, caller: Caller) -> Json<Connections> {
    let lookup = Lookup::new(&admin);
    let survey = lookup.survey(Wanted::default()).await;
    let (state, now_ms) = (survey.placement.state(), lookup.cluster.wall_ms());
    let hooks = state.hooks.iter().flat_map(|hooks| &hooks.hooks);
    let hooks = hooks.map(|hook| of_hook(&caller, &survey, hook, now_ms));
    let bots = state
        .bots
        .iter()
        .filter_map(|bot| of_bot(&caller, &survey, bot));
    // Keys with a role belong to the admin API, whose calls are in the audit log.
    let keys = state.api_keys.iter().filter(|key| !key.scopes.is_empty());
    let keys = keys.map(|key| KeyConnection {
        name: key.name.clone(),
        scopes: key.scopes.clone(),
        created_ms: key.created_ms,
        paused: why_paused(&survey, Credential::Key(key)),
        requests: recent_requests(&survey.calls(|report| &report.key_calls, &key.name)),
    });
    let providers = state.providers.iter();
    let providers = providers.map(|provider| of_provider(&survey, provider));
    let reports = survey.reports.values();
    let makers = folkmoot_push::MAKERS.into_iter().filter(|maker| {
        let mut reports = survey.reports.values();
        reports.any(|report| report.push_services.iter().any(|name| name == *maker))
    });
    let push = folkmoot_push::SERVICES.into_iter().chain(makers);
    let check = Settings::of(state).ok().and_then(|settings| settings.check);
    Json(Connections {
        check: check.map(|check| of_check(&caller, &survey, &check)),
        providers: providers.collect(),
        unconfirmed_settings: [
            paused_credentials(state, now_ms).settings,
            settings_in_doubt(state),
        ]
        .concat(),
        hooks: hooks.collect(),
        push: push.map(|service| of_push(&survey, service)).collect(),
        push_waiting: reports.map(|report| report.push_retrying).sum(),
        bots: bots.collect(),
        keys: keys.collect(),
        unreached: lookup.unreached(),
    })
}

pub(in crate::admin) fn recent_requests(calls: &Calls) -> RecentRequests {
    RecentRequests {
        last_success_ms: calls.last_success_ms,
        last_error_ms: calls.last_error_ms,
        last_error: calls.last_error.clone(),
        failing: calls.failure().is_some(),
    }
}

fn why_paused(survey: &Survey, credential: Credential<'_>) -> Option<String> {
    let checked = credential.check(survey.placement.state(), survey.now_ms);
    checked.err().map(|fault| fault.detail)
}

fn of_provider(survey: &Survey, provider: &Provider) -> ProviderConnection {
    let calls = survey.calls(|report| &report.provider_calls, &provider.name);
    let last = survey.last_groups(&provider.name);
    ProviderConnection {
        name: provider.name.clone(),
        issuer: provider.issuer.clone(),
        last_groups: last.map(|last| LastSignInGroups {
            at_ms: last.at_ms,
            groups: last.groups.clone(),
            allowed: last.allowed,
            turned_away: last.turned_away,
        }),
        requests: recent_requests(&calls),
    }
}

fn of_hook(caller: &Caller, survey: &Survey, hook: &Hook, now_ms: u64) -> HookConnection {
    let consumers = survey.deliveries(hook.id);
    let calls = survey.calls(|report| &report.hook_calls, &hook.id.to_string());
    let state = survey.placement.state();
    HookConnection {
        status: hooks::view(caller, state, hook, consumers.collect(), now_ms),
        requests: recent_requests(&calls),
    }
}

fn of_check(caller: &Caller, survey: &Survey, check: &Check) -> CheckConnection {
    let reports = survey.reports.values();
    let creator = survey.placement.state().check_by.as_ref();
    CheckConnection {
        paused: why_paused(survey, Credential::Check(creator)),
        settings: words::check_view(caller, check),
        unanswered: reports.map(|report| report.check_unanswered).sum(),
        requests: recent_requests(&survey.calls(|report| &report.check_calls, "")),
    }
}

fn of_push(survey: &Survey, service: &str) -> PushConnection {
    let mut reports = survey.reports.values();
    PushConnection {
        service: service.to_owned(),
        set_up: reports.all(|report| report.push_services.iter().any(|name| name == service)),
        requests: recent_requests(&survey.calls(|report| &report.push_calls, service)),
    }
}

fn of_bot(caller: &Caller, survey: &Survey, record: &BotRecord) -> Option<BotConnection> {
    let bot = record.bot.as_ref()?;
    let commands = bot.commands.iter();
    Some(BotConnection {
        name: bot.name.clone(),
        url: hooks::shown_url(caller, &record.url),
        commands: commands.map(|command| command.name.clone()).collect(),
        paused: why_paused(survey, Credential::Bot(record)),
        requests: recent_requests(&survey.calls(|report| &report.bot_calls, &bot.name)),
    })
}

pub(in crate::admin) async fn test_hook(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
) -> Answer<TestResult> {
    let placement = admin.running.placement();
    let hook = hooks::managed(placement.state(), &caller, &id)?;
    let error = admin.running.hooks.test(hook).await.err();
    Ok(test_response(error.map(|fault| fault.to_string())))
}

pub(in crate::admin) async fn test_bot(
    admin: AdminState,
    Path(name): Path<String>,
) -> Answer<TestResult> {
    let cluster = &admin.running.node.cluster;
    let placement = cluster.view.placement();
    let bot = bot_named(placement.state(), &name);
    let bot = bot.ok_or_else(|| Fault::new(Code::NotFound, format!("there is no bot {name}")))?;
    check_bot(placement.state(), bot, cluster.wall_ms())?;
    let called = admin.running.commands.test(bot, cluster.wall_ms());
    Ok(test_response(called.await.err()))
}

pub(in crate::admin) async fn test_check(admin: AdminState) -> Answer<TestResult> {
    let detail = "there is no check: set one with `folkmoot check set --url URL`";
    let check = words::settings_of(&admin)?
        .check
        .ok_or_else(|| Fault::new(Code::NotFound, detail))?;
    let called = admin.running.node.moderation.test(&check).await;
    Ok(test_response(called.err()))
}

/// Builds the response to a test call, which has succeeded if `error` is `None`.
fn test_response(error: Option<String>) -> Json<TestResult> {
    let ok = error.is_none();
    Json(TestResult { ok, error })
}
