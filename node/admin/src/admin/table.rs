//! All routes of the admin API, with the right that each demands and its action in the audit log.

use super::archive;
use super::ca;
use super::console::words;
use super::console::{self, connections, map, now, people, person_access, previews, storage, team};
use super::route::Route;
use super::{
    audit, backup, console_passkeys, device_login, doctor, groups, holders, holds, homes, hooks,
    keys, nodes, owner_link, packs, providers, push_templates, regions, retention, roles,
    search_index, session, shards, shared_config, views,
};
use crate::access::Right;

pub(super) fn routes() -> Vec<Route> {
    let sections = sections().into_iter();
    sections.flat_map(|(_, routes)| routes).collect()
}

/// Returns all routes, grouped under their section titles in the manual.
pub(super) fn sections() -> [(&'static str, Vec<Route>); 13] {
    [
        ("Nodes, regions and shards", cluster()),
        ("Hooks", of_hooks()),
        ("Texts of push notifications", of_push_templates()),
        ("Retention and legal holds", of_retention()),
        ("Backup", of_backups()),
        ("Groups, exports and imports", of_groups()),
        ("Overviews, dry runs and tests", pages()),
        ("People", of_people()),
        ("Reported content", of_cases()),
        ("Roles, providers, keys and the audit log", access()),
        ("The team, and kinds of users", of_team()),
        ("Word lists and the check", of_words()),
        ("Signing in to the console", sign_in()),
    ]
}

#[rustfmt::skip]
fn cluster() -> Vec<Route> {
    vec![
        Route::read("/status", Right::SeeCluster, "Shows the state of this node. `all_nodes=true` also asks the other nodes for their findings", views::status).open_on_machine(),
        Route::read("/doctor", Right::SeeCluster, "Shows the findings of the cluster, and checks the ports, clock, names, certificate, disk and settings of this node", doctor::examine),
        Route::read("/nodes", Right::SeeCluster, "Lists the nodes", nodes::list).open_on_machine(),
        Route::change("/nodes/{node}/drain", Right::OperateCluster, "node.drain", "Moves all shards away from a node. With `undo`, the node gets its share again. `keep_files` refuses a node whose removal would give up files", previews::drain),
        Route::change("/nodes/{node}/remove", Right::OperateCluster, "node.remove", "Removes a drained node for ever. `accept_loss=true` gives up the files that only it has", previews::remove),
        Route::read("/ca", Right::SeeCluster, "Shows the `fingerprint` of the CA and the number of its latest `change`. During one, `waits_for` lists the nodes that have not taken its `step`", ca::show),
        Route::change("/ca/rotate", Right::OperateCluster, "ca.rotate", "Begins the change to a new CA, if `after` is the number of the latest change", ca::rotate),
        Route::read("/regions", Right::SeeCluster, "Lists the regions", regions::list).open_on_machine(),
        Route::change("/regions/{region}/remove", Right::OperateCluster, "region.remove", "Gives the shards of a region to the region `to`, and drains its nodes, which you then remove. It needs `yes`, or `accept_loss` if data would be lost", super::region_removal::remove),
        Route::change("/regions/{region}/admit", Right::ManageAccess, "region.admit", "Lets in all users whose home was given up with a region, also those who were disabled before", super::region_removal::admit),
        Route::change("/regions/{region}/goal", Right::OperateCluster, "region.goal", "Sets the survival goal of a region. `survival_goal` is `node`, `region` or `topology`; `voters` is optional. `will_survive` in the answer says what the shards will survive. `keep_survival` refuses a goal with which that is less than at present", previews::set_goal),
        Route::change("/jurisdictions", Right::OperateCluster, "region.jurisdiction", "Puts regions into a jurisdiction for ever, so that only its nodes store their data. It needs `yes`, or `accept_fewer_voters` if a shard would lose voters", super::jurisdictions::set),
        Route::read("/shards", Right::SeeCluster, "Lists the shards", shards::list).open_on_machine(),
        Route::read("/shards/{shard}", Right::SeeCluster, "Shows the nodes that have a shard", holders::show).open_on_machine(),
        Route::change("/shards/{shard}/split", Right::OperateCluster, "shard.split", "Splits a shard. `at` is the first slot of the new shard, by default the middle", previews::split),
        Route::read("/indexes", Right::SeeCluster, "Shows the search index of each node", search_index::list),
        Route::change("/indexes/rebuild", Right::OperateCluster, "search.rebuild", "Lets all nodes build a new search index", search_index::rebuild),
    ]
}

#[rustfmt::skip]
fn of_hooks() -> Vec<Route> {
    vec![
        Route::read("/hooks", Right::SeeCluster, "Lists the hooks", hooks::list),
        Route::change("/hooks", Right::OperateCluster, "hook.add", "Adds a hook", hooks::add),
        Route::change("/hooks/{hook}/remove", Right::OperateCluster, "hook.remove", "Removes a hook", hooks::remove),
        Route::change("/hooks/{hook}/skip", Right::OperateCluster, "hook.skip", "Gives up a stuck event of a hook", hooks::skip),
    ]
}

#[rustfmt::skip]
fn of_push_templates() -> Vec<Route> {
    vec![
        Route::read("/push-templates", Right::SeeCluster, "Lists the languages for which push templates are set", push_templates::list),
        Route::read("/push-templates/{language}", Right::SeeCluster, "Shows the templates that the devices of a language get", push_templates::show),
        Route::change("/push-templates/{language}", Right::OperateCluster, "push_templates.set", "Replaces the templates of a language. One wrong template refuses all", push_templates::set),
        Route::change("/push-templates/{language}/remove", Right::OperateCluster, "push_templates.remove", "Removes the templates of a language", push_templates::remove),
    ]
}

#[rustfmt::skip]
fn of_retention() -> Vec<Route> {
    vec![
        Route::read("/retention", Right::SeeCluster, "Shows the limits for the age of messages, and what has expired under them", retention::show),
        Route::change("/retention", Right::OperateCluster, "retention.propose", "Proposes limits, and shows what they would delete", retention::propose),
        Route::change("/retention/enforce", Right::OperateCluster, "retention.enforce", "Enforces the proposed limits: nodes delete what has expired", retention::enforce),
        Route::change("/retention/archive", Right::OperateCluster, "retention.archive", "Moves messages of this age into the bucket; 0: no further ones", retention::archive),
        Route::ask("/archive/check", Right::OperateCluster, "Reads every object of the archive. Answers 409 if some are missing or damaged", archive::check),
        Route::change("/archive/accept-loss", Right::ManageAccess, "archive.accept_loss", "Gives up the missing and damaged objects of the archive", archive::accept_loss),
        Route::change("/archive/purge", Right::ManageAccess, "archive.purge", "Deletes the former objects of the archive. Without `accept_loss`, it answers 409 with what restores would lose", archive::delete_former),
        Route::read("/holds", Right::OperateCluster, "Lists the holds", holds::list),
        Route::change("/holds", Right::OperateCluster, "hold.add", "Keeps what expires or is recalled in some groups, in those of some people, or in all", holds::add).hiding(&["users"]),
        Route::change("/holds/{hold}/end", Right::OperateCluster, "hold.end", "Ends a hold: nodes delete what only it has kept", holds::end),
        Route::audited_read("/holds/{hold}/export", Right::ReadGroups, "hold.export", "Writes all that a hold covers as a pack. Only on the machine of a node", holds::export),
    ]
}

/// Returns the routes of the backup. Setting it up needs `Right::ManageAccess`, because whoever
/// chooses its location and key can read all messages.
#[rustfmt::skip]
fn of_backups() -> Vec<Route> {
    vec![
        Route::read("/backup", Right::SeeCluster, "Shows where the backup goes, and how far the nodes are", backup::show),
        Route::change("/backup", Right::ManageAccess, "backup.set", "Sets the place and the key of the backup", backup::set).hiding(&["public_key"]),
        Route::change("/backup/off", Right::ManageAccess, "backup.off", "Stops the backups", backup::turn_off),
        Route::read("/backup/periods", Right::SeeCluster, "Lists the periods that the backup can restore", backup::periods),
        Route::ask("/backup/now", Right::OperateCluster, "Makes all nodes save what is new", backup::now),
        Route::change("/backup/accept-loss", Right::ManageAccess, "backup.accept_loss", "Gives up the uploaded files that the nodes miss", backup::accept_loss),
        Route::change("/backup/check", Right::OperateCluster, "backup.check", "Reads the whole backup, and reports damage", backup::check),
        Route::change("/backup/checked", Right::OperateCluster, "backup.checked", "Notes that a check with the recovery key has succeeded", backup::checked),
        Route::change("/restore/go-live", Right::OperateCluster, "restore.go_live", "Lets a restored cluster send requests to other systems, and write backups. Refuses without `accept_loss` if the original may still run", backup::go_live),
    ]
}

#[rustfmt::skip]
fn of_groups() -> Vec<Route> {
    vec![
        Route::read("/groups", Right::SeeGroups, "Lists the groups of which this node has a copy", groups::list),
        Route::change("/groups", Right::OperateCluster, "group.create", "Creates a group. Only `name` is required. `region` is its home. Without an `owner`, no member can moderate it; `nick` is that of the owner. `open`, by default false, lets every user join and read. `member_cap` is 500 by default, and at most 1,000,000. In the name and the nick, line breaks become spaces, and other control characters, direction overrides and outer spaces go; a name that is then empty gets `invalid`", groups::create).hiding(&["owner", "nick"]),
        Route::read("/groups/{group}", Right::SeeGroups, "Shows a group. With `node`, it shows the copy of that node", groups::show),
        Route::read("/groups/search", Right::SeeGroups, "Finds groups by a part of their name or id", console::groups::search),
        Route::read("/groups/{group}/details", Right::SeeGroups, "Shows the owner, traffic, webhooks and settings of a group", console::groups::details),
        Route::read("/groups/{group}/members", Right::SeeGroups, "Lists the members of a group", console::groups::members),
        Route::change("/groups/{group}/owner", Right::Moderate, "group.owner", "Makes a member or a colleague the owner of a group", console::groups::set_owner).hiding(&["user"]),
        Route::change("/groups/{group}/dissolve", Right::Moderate, "group.dissolve", "Dissolves a group, clears its profile and removes its members", console::groups::dissolve),
        Route::audited_read("/groups/{group}/log", Right::ReadGroups, "group.read", "Reads the log of a group after the seq `after`: one entry, unless you set `limit`. With `node`, it reads the copy of that node", groups::log),
        Route::audited_read("/groups/{group}/export", Right::ReadGroups, "group.export", "Writes a group as a pack", packs::export_group),
        Route::audited_read("/people/{user}/export", Right::ReadGroups, "person.export", "Writes the data of a person as a ZIP archive. Only on the machine of a node", packs::export_person),
        Route::read("/imports", Right::ManageAccess, "Shows the limits of imports, and how far the running one is", packs::status),
        Route::ask("/imports/people", Right::ManageAccess, "Shows who the people of a pack would be", packs::try_people),
        Route::change("/imports", Right::ManageAccess, "group.import", "Imports a pack", packs::import),
        Route::read("/groups/{group}/home", Right::SeeGroups, "Shows the home of a group, and whether a move is under way", homes::show),
        Route::read("/groups/{group}/copies", Right::OperateCluster, "Asks all nodes for their copies of a group, and says which rest outside its jurisdiction", super::data_copies::of_group),
        Route::change("/groups/{group}/home", Right::OperateCluster, "group.move", "Starts to move a group to another region", previews::rehome),
    ]
}

#[rustfmt::skip]
fn pages() -> Vec<Route> {
    vec![
        Route::read("/now", Right::SeeCluster, "Shows the problems of the cluster, and the figures of its last day", now::show),
        Route::change("/now/ca-key-copied", Right::OperateCluster, "ca.copied", "Notes that the key of the CA has a copy", now::ca_key_copied),
        Route::read("/map", Right::SeeCluster, "Shows the regions with their nodes and shards", map::show),
        Route::read("/shards/{shard}/groups", Right::SeeCluster, "Lists the busiest groups of a shard", map::busiest_groups),
        Route::read("/storage", Right::SeeCluster, "Shows the disks and the largest groups", storage::show),
        Route::ask("/preview", Right::OperateCluster, "Makes a dry run. `action` is `drain` or `remove` with `node`; `goal` with `region`, `survival_goal` and `voters`; `move` with `group` and `region`; or `split` with `shard` and `at`. `confirm` in the answer is the request that does it. Its `previewed` makes it fail if the plan has changed", previews::show),
        Route::read("/connections", Right::SeeCluster, "Shows the last requests of hooks, push services, bots and keys", connections::show),
        Route::change("/hooks/{hook}/test", Right::OperateCluster, "hook.test", "Sends a hook a test event", connections::test_hook),
        Route::change("/bots/{bot}/test", Right::OperateCluster, "bot.test", "Sends a bot a test event", connections::test_bot),
    ]
}

#[rustfmt::skip]
fn of_people() -> Vec<Route> {
    vec![
        Route::read("/people", Right::ManagePeople, "Finds people by a part of a name, e-mail address, `sub` or id", people::search),
        Route::read("/people/{user}", Right::ManagePeople, "Shows a person, their devices, and what keeps notifications from them", people::show),
        Route::read("/people/{user}/erasure", Right::ManagePeople, "Shows how far the erasure of a person is, and its certificate", super::erasure_status::show),
        Route::read("/people/{user}/copies", Right::OperateCluster, "Asks all nodes for their copies of a person's account and own data, and says which rest outside their jurisdiction", super::data_copies::of_person),
        Route::read("/people/{user}/groups", Right::ManagePeople, "Lists the groups of a person", people::groups),
        Route::change("/people/{user}/sign-out", Right::ManagePeople, "person.sign_out", "Ends all sessions of a person", person_access::sign_out),
        Route::change("/people/{user}/disable", Right::ManagePeople, "person.disable", "Disables a person, or enables them again. Disabling pauses the keys, hooks and bots that the person has created, unless the caller sets `adopt`", person_access::disable),
        Route::read("/people/{user}/sweep", Right::ManagePeople, "Shows how far the sweep or the erasure of a person is", console::sweeps::show),
        Route::change("/people/{user}/sweep", Right::Moderate, "person.sweep", "Recalls the recent messages of a person, or all of them", console::sweeps::begin),
        Route::change("/people/{user}/erase", Right::ManageAccess, "person.erase", "Erases a person with their messages, for ever", console::sweeps::erase),
        Route::change("/people/{user}/anonymize", Right::ManageAccess, "person.anonymize", "Erases a person for ever, but keeps their messages without the name", console::sweeps::anonymize),
        Route::change("/people/{user}/password-link", Right::MakePasswordLinks, "person.password_link", "Makes a link with which a person sets a new password", person_access::password_link),
        Route::change("/people/{user}/email", Right::ManageAccess, "person.email", "Changes or removes the e-mail address of an account", person_access::set_email).hiding(&["email"]),
        Route::change("/people/{user}/kind", Right::ManageAccess, "person.kind", "Sets the kind of a person, and when their access ends", person_access::set_kind),
        Route::change("/people/{user}/push-test", Right::ManagePeople, "person.push_test", "Sends the devices of a person a test notification", people::test_push),
    ]
}

#[rustfmt::skip]
fn of_cases() -> Vec<Route> {
    vec![
        Route::read("/cases", Right::Moderate, "Lists the open cases of all regions, the oldest first: pass `next` as `page`. With `author`, it lists the last 20 decided cases of that person", console::cases::list),
        Route::audited_read("/cases/{group}/{seq}", Right::Moderate, "case.read", "Shows a case with its evidence, the paths of its files, and the possible decisions in `allowed`", console::cases::show),
        Route::audited_read("/cases/{group}/{seq}/files/{file}", Right::Moderate, "case.file", "Reads a file of a case", console::cases::file),
        Route::change("/cases/{group}/{seq}/decide", Right::Moderate, "case.decide", "Carries out a decision, and tells the author and the reporters. Only `decision` is required. With the `version` that you have read, it answers 409 if the case has a newer decision, answer or copy", console::cases::decide).hiding(&["version"]),
    ]
}

#[rustfmt::skip]
fn access() -> Vec<Route> {
    vec![
        Route::read("/roles", Right::ManageAccess, "Lists the people who have a role", roles::list),
        Route::change("/roles", Right::ManageAccess, "role.set", "Gives a person a role, or takes it away", roles::set).hiding(&["user"]),
        Route::change("/roles/passkey", Right::ManageAccess, "role.passkey", "Lets only passkeys open the console, or passwords and providers too", console_passkeys::require),
        Route::change("/people/{user}/passkey-link", Right::ManageAccess, "person.passkey_link", "Makes a link with which a person allows their first passkey for the console", console_passkeys::make_link),
        Route::change("/owner-link", Right::ManageAccess, "owner.link", "Makes a link with which somebody becomes an owner", owner_link::create),
        Route::read("/providers", Right::ManageAccess, "Lists the OpenID Connect providers", providers::list),
        Route::change("/providers", Right::ManageAccess, "provider.set", "Adds or changes a provider. Only `name` is always required. The fields are the flags of `folkmoot provider set`; `people` is `same` or `other`", providers::set),
        Route::change("/providers/{provider}/attach", Right::ManageAccess, "provider.attach", "Lets a person of a provider sign in to an existing account. `take` takes the `sub` from the account that has it", providers::attach).hiding(&["user", "sub"]),
        Route::change("/providers/{provider}/detach", Right::ManageAccess, "provider.detach", "Takes a provider from an account, and ends the sessions that began there", providers::detach).hiding(&["user"]),
        Route::change("/passwords", Right::ManageAccess, "passwords.set", "Says who may use a password: `for` is `owners` or `everybody`", providers::set_passwords),
        Route::change("/providers/{provider}/remove", Right::ManageAccess, "provider.remove", "Removes a provider, and so ends its sessions", providers::remove),
        Route::read("/config", Right::ManageAccess, "Lists the shared configuration, and the nodes on which a value does not hold", shared_config::list),
        Route::change("/config", Right::ManageAccess, "config.set", "Sets keys for all nodes. `values` is an object with a text for each key, or null to remove it", shared_config::set),
        Route::read("/keys", Right::ManageAccess, "Lists the keys", keys::list),
        Route::change("/keys", Right::ManageAccess, "key.create", "Creates a key for an application or a script", keys::create),
        Route::change("/keys/revoke", Right::ManageAccess, "key.revoke", "Revokes a key", keys::revoke),
        Route::change("/credentials/adopt", Right::ManageAccess, "credential.adopt", "Makes the caller the creator of keys, hooks and bots, so that paused ones work again", super::credentials::adopt),
        Route::change("/tokens", Right::ManageAccess, "node.invite", "Creates a join token, valid for an hour or for fewer `seconds`. With `region`, the new node must have that region", views::join_token),
        Route::change("/client-token", Right::ManageAccess, "person.token", "Signs a client token for the `sub` in `subject`, or for visitors of the groups in `watch`, with the cluster's secret, valid for a day or for `seconds`. It works only while the caller is an owner", views::client_token).hiding(&["subject"]),
        Route::read("/audit", Right::SignedIn, "Lists actions, the newest first. Operators and moderators get their own", audit::list),
        Route::audited_read("/audit/export", Right::ReadWholeAudit, "audit.export", "Reads the audit log of a region with its proof", audit::export),
    ]
}

#[rustfmt::skip]
fn of_team() -> Vec<Route> {
    vec![
        Route::read("/team", Right::ManageAccess, "Shows the team, and the groups that colleagues join by themselves", team::show),
        Route::read("/team/preview", Right::ManageAccess, "Lists the open groups, which a team shows to all colleagues", team::preview),
        Route::change("/team", Right::ManageAccess, "team.set", "Turns the team on, or changes its name and what it has turned off", team::set),
        Route::change("/team/off", Right::ManageAccess, "team.off", "Turns the team off", team::turn_off),
        Route::change("/team/groups", Right::ManageAccess, "team.add_group", "Lets colleagues join a group by themselves", team::add_group),
        Route::change("/team/groups/{group}/remove", Right::ManageAccess, "team.remove_group", "Lets no further colleagues join a group by themselves", team::remove_group),
        Route::read("/kinds", Right::ManageAccess, "Lists the kinds of users, and what each may do", team::list_kinds),
        Route::change("/kinds/{kind}", Right::ManageAccess, "kind.set", "Adds or changes a kind of users", team::set_kind),
        Route::change("/kinds/{kind}/default", Right::ManageAccess, "kind.default", "Gives this kind to all users who have none", team::set_default_kind),
        Route::change("/kinds/{kind}/remove", Right::ManageAccess, "kind.remove", "Removes a kind: its users may do nothing", team::remove_kind),
    ]
}

/// Returns the routes of word lists and the check (the moderation webhook). Setting the check needs
/// `Right::ManageAccess`, because whoever chooses its URL can read all messages.
#[rustfmt::skip]
fn of_words() -> Vec<Route> {
    vec![
        Route::read("/moderation", Right::Moderate, "Shows the word lists, the check, and for how long people count as new", words::show),
        Route::change("/word-lists", Right::Moderate, "words.set", "Adds or changes a word list. With `add`, it keeps the words that the list has. With the list that you have read as `before`, it fails if the list has changed since", words::set_list).hiding(&["before"]).body_up_to(words::BODY_MAX),
        Route::change("/word-lists/{list}/remove", Right::Moderate, "words.remove", "Removes a word list", words::remove_list),
        Route::ask("/word-lists/read", Right::Moderate, "Reads the words of a text or CSV file, given in base64", words::read_file).body_up_to(words::BODY_MAX),
        Route::ask("/word-lists/test", Right::Moderate, "Shows what the word lists do with a text", words::test_text),
        Route::change("/new-people", Right::Moderate, "new_people.set", "Sets for how long new people have smaller limits", words::set_new_people),
        Route::change("/groups/{group}/freeze", Right::Moderate, "group.freeze", "Freezes a group, or ends that", console::groups::freeze),
        Route::change("/check", Right::ManageAccess, "check.set", "Lets a server judge each message before its delivery", words::set_check),
        Route::change("/check/off", Right::ManageAccess, "check.off", "Turns the check off", words::turn_check_off),
        Route::change("/check/test", Right::OperateCluster, "check.test", "Sends the check a test message", connections::test_check),
    ]
}

/// Returns the routes for signing in. A sign-in has no caller yet, so its handler writes the audit
/// log entry instead of the gate.
#[rustfmt::skip]
fn sign_in() -> Vec<Route> {
    vec![
        Route::read("/sign-in", Right::Public, "Tells how to sign in to the console", session::methods),
        Route::ask("/sign-in", Right::Public, "Signs in to the console for 12 hours", session::sign_in),
        Route::ask("/sign-out", Right::Public, "Ends the sign-in to the console, and removes its cookie", session::sign_out),
        Route::read("/session", Right::SignedIn, "Shows the caller and its rights", session::show),
        Route::change("/session/passkeys", Right::SignedIn, "console.passkey", "Allows a further passkey of the caller for the console", console_passkeys::allow_another).hiding(&["passkey"]),
        Route::change("/console-link", Right::ManageAccess, "console.link", "Makes a link that opens the console of a development cluster", session::link),
        Route::ask("/logins", Right::Public, "Asks for the key of a laptop, and tells whether a person has confirmed it", device_login::ask),
        Route::read("/logins/{code}", Right::SignedIn, "Shows which laptop has this code", device_login::show),
        Route::change("/logins/{code}/confirm", Right::SignedIn, "laptop.login", "Gives a laptop a key with the caller's role", device_login::confirm),
        Route::change("/logout", Right::SignedIn, "laptop.logout", "Revokes the key of the laptop that calls", device_login::log_out),
    ]
}

#[cfg(test)]
mod tests;
