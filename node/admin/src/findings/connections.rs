//! Findings about the other systems that the cluster calls.

use folkmoot_ops::api::status::ConsolePage;
use folkmoot_replication::meta::creators::Credential;

use super::finding::{Area, Finding};
use crate::survey::Survey;

/// Returns the detail for a finding if this hook's receiver has refused an event, which still waits
/// for delivery. The finding stays even if the receiver accepts a test or another event.
fn stuck_reason(survey: &Survey, hook: u32) -> Option<&'static str> {
    let is_stuck = survey.deliveries(hook).any(|one| !one.stuck.is_empty());
    is_stuck.then_some("events that it has refused still wait: see `folkmoot hook ls`")
}

fn waiting_events(survey: &Survey, hook: u32) -> String {
    let waiting: u64 = survey.deliveries(hook).map(|one| one.waiting).sum();
    format!("waiting events: at least {waiting}")
}

/// Names the people whose last recheck at this provider has failed.
fn unconfirmed_people(survey: &Survey, provider: &str) -> Option<String> {
    let reports = survey.reports.values();
    let lists = reports.filter_map(|report| report.provider_unconfirmed.get(provider));
    let people: Vec<&str> = lists.flatten().map(String::as_str).collect();
    (!people.is_empty()).then(|| format!("among them: {}", people.join(", ")))
}

pub(super) fn of(survey: &Survey) -> Vec<Finding> {
    let state = survey.placement.state();
    let mut findings = Vec::new();
    let mut add = |kind, subject: &str, text: &str, meaning: &str, why: Option<&str>| {
        findings.extend(why.map(|why| {
            let finding = Finding::new(Area::Connections, kind, text, meaning).because(why);
            let finding = finding.on_page(ConsolePage::Connections, "", "the connections");
            finding.about(subject)
        }));
    };
    for name in state.providers.iter().map(|provider| &provider.name) {
        let calls = survey.calls(|report| &report.provider_calls, name);
        let text = format!("Signing in through the provider {name} fails");
        let meaning = "Its people cannot sign in. Check the provider and its client secret. This ends with the next sign-in that works.";
        add("provider_failing", name, &text, meaning, calls.failure());
        // This is a separate kind of finding with a milder alert, because outsiders and people who
        // have left can cause it too.
        let last = survey
            .last_groups(name)
            .filter(|last| last.suggest_mistake());
        let why = last.map(|last| format!("the last {} had no allowed group", last.turned_away));
        let text = format!("People of the provider {name} are turned away");
        let meaning = "Compare its allowed groups with those that arrived. This ends with the next sign-in that works.";
        add("provider_turns_away", name, &text, meaning, why.as_deref());
        let text = format!("The provider {name} does not confirm people who are signed in");
        let meaning = "They may have left. They are signed out after a few rechecks if the provider confirms others, and otherwise after a week. To end their access now, disable them.";
        let people = unconfirmed_people(survey, name);
        add(
            "provider_unconfirmed",
            name,
            &text,
            meaning,
            people.as_deref(),
        );
    }
    for hook in state.hooks.iter().flat_map(|hooks| &hooks.hooks) {
        let id = hook.id.to_string();
        let is_paused = Credential::Hook(hook).pause(state, survey.now_ms).is_some();
        if hook.off.is_empty() && is_paused {
            let text = format!(
                "Hook {id} is paused, so its events wait, and so do deleting and archiving in its groups"
            );
            let meaning =
                "Expired messages are hidden, but stay on the disks. Adopt the hook, or remove it.";
            let waiting = waiting_events(survey, hook.id);
            add("hook_paused", &id, &text, meaning, Some(waiting.as_str()));
        } else if hook.off.is_empty() {
            let calls = survey.calls(|report| &report.hook_calls, &id);
            let text = format!("Hook {id} fails");
            let meaning = "Its events wait, and the nodes keep trying. Repair the system behind it, and send a test.";
            let why = calls.failure().or(stuck_reason(survey, hook.id));
            add("hook_failing", &id, &text, meaning, why);
        } else {
            let text = format!("Hook {id} is switched off");
            let meaning = "It gets no events. Remove it, and add it again if you still need it.";
            add("hook_off", &id, &text, meaning, Some(hook.off.as_str()));
        }
    }
    let services = folkmoot_push::SERVICES.into_iter();
    for service in services.chain(folkmoot_push::MAKERS) {
        let calls = survey.calls(|report| &report.push_calls, service);
        let text = format!("The last notification through `{service}` has failed");
        let meaning = "People may miss notifications. Check the settings of this push service, and send a test.";
        add("push_failing", service, &text, meaning, calls.failure());
    }
    for bot in state.bots.iter().filter_map(|record| record.bot.as_ref()) {
        let calls = survey.calls(|report| &report.bot_calls, &bot.name);
        let text = format!("Bot {} fails", bot.name);
        let meaning = "Its commands get no answer. Repair its server, and send a test.";
        add("bot_failing", &bot.name, &text, meaning, calls.failure());
    }
    let calls = survey.calls(|report| &report.check_calls, "");
    let text = "The check of messages fails";
    let meaning = "Messages arrive unchecked, or wait in the apps, as the check is set. Repair its server, and send a test.";
    add("check_failing", "", text, meaning, calls.failure());
    findings
}
