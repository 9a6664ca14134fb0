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
        Route::read("/status", Right::SeeCluster, "Shows the state of this node. With `all_nodes=true`, the answer includes the findings of the other nodes", views::status).open_on_machine(),
        Route::read("/doctor", Right::SeeCluster, "Shows the findings of the cluster, and checks the ports, clock, names, certificate, disk and settings of this node", doctor::examine),
        Route::read("/nodes", Right::SeeCluster, "Lists the nodes", nodes::list).open_on_machine(),
        Route::change("/nodes/{node}/drain", Right::OperateCluster, "node.drain", "Moves all shards off a node. `undo` cancels the drain. With `keep_files`, the request is refused if removing the node afterwards would lose uploaded files", previews::drain),
        Route::change("/nodes/{node}/remove", Right::OperateCluster, "node.remove", "Removes a drained node permanently. `accept_loss=true` accepts the loss of the uploaded files that no other node stores", previews::remove),
        Route::read("/ca", Right::SeeCluster, "Shows the `fingerprint` of the CA, and the number of the latest CA rotation in `change`. During a rotation, `waits_for` lists the nodes that have not completed the current `step`", ca::show),
        Route::change("/ca/rotate", Right::OperateCluster, "ca.rotate", "Begins a rotation to a new CA, provided that `after` equals `change` in the answer of `GET /ca`", ca::rotate),
        Route::read("/regions", Right::SeeCluster, "Lists the regions", regions::list).open_on_machine(),
        Route::change("/regions/{region}/remove", Right::OperateCluster, "region.remove", "Hands the shards of a region over to the region `to`, and drains the old region's nodes. Remove these nodes afterwards. Confirm the request with `yes`, or with `accept_loss` if data would be lost", super::region_removal::remove),
        Route::change("/regions/{region}/admit", Right::ManageAccess, "region.admit", "Restores access for all users whose shards were lost when this region was removed. This includes users who had been disabled", super::region_removal::admit),
        Route::change("/regions/{region}/goal", Right::OperateCluster, "region.goal", "Sets which failure the shards of a region must survive. `survival_goal` is `node`, `region` or `topology`; `voters` is optional. `will_survive` in the answer says which failure the shards will survive. With `keep_survival`, the request is refused if the shards would survive fewer failures than at present", previews::set_goal),
        Route::change("/jurisdictions", Right::OperateCluster, "region.jurisdiction", "Puts regions into a jurisdiction permanently, so that their data is stored only on nodes in that jurisdiction. Confirm the request with `yes`, or with `accept_fewer_voters` if a shard would lose voters", super::jurisdictions::set),
        Route::read("/shards", Right::SeeCluster, "Lists the shards", shards::list).open_on_machine(),
        Route::read("/shards/{shard}", Right::SeeCluster, "Lists the nodes that store a replica of a shard", holders::show).open_on_machine(),
        Route::change("/shards/{shard}/split", Right::OperateCluster, "shard.split", "Splits a shard in two. `at` is the first slot of the new shard, by default the middle of the old shard's range", previews::split),
        Route::read("/indexes", Right::SeeCluster, "Shows the search index of each node", search_index::list),
        Route::change("/indexes/rebuild", Right::OperateCluster, "search.rebuild", "Makes every node rebuild its search index", search_index::rebuild),
    ]
}

#[rustfmt::skip]
fn of_hooks() -> Vec<Route> {
    vec![
        Route::read("/hooks", Right::SeeCluster, "Lists the hooks", hooks::list),
        Route::change("/hooks", Right::OperateCluster, "hook.add", "Adds a hook", hooks::add),
        Route::change("/hooks/{hook}/remove", Right::OperateCluster, "hook.remove", "Removes a hook", hooks::remove),
        Route::change("/hooks/{hook}/skip", Right::OperateCluster, "hook.skip", "Skips an event whose delivery to a hook keeps failing, so that the group's later events can be delivered", hooks::skip),
    ]
}

#[rustfmt::skip]
fn of_push_templates() -> Vec<Route> {
    vec![
        Route::read("/push-templates", Right::SeeCluster, "Lists the languages for which push templates are set", push_templates::list),
        Route::read("/push-templates/{language}", Right::SeeCluster, "Shows the push templates that are used for devices with this language", push_templates::show),
        Route::change("/push-templates/{language}", Right::OperateCluster, "push_templates.set", "Replaces the templates of a language. If one template is invalid, the whole request is refused", push_templates::set),
        Route::change("/push-templates/{language}/remove", Right::OperateCluster, "push_templates.remove", "Removes the templates of a language", push_templates::remove),
    ]
}

#[rustfmt::skip]
fn of_retention() -> Vec<Route> {
    vec![
        Route::read("/retention", Right::SeeCluster, "Shows the retention limits, and how much data has expired under them", retention::show),
        Route::change("/retention", Right::OperateCluster, "retention.propose", "Proposes retention limits without enforcing them, and shows what they would delete", retention::propose),
        Route::change("/retention/enforce", Right::OperateCluster, "retention.enforce", "Enforces the proposed limits: nodes delete what has expired", retention::enforce),
        Route::change("/retention/archive", Right::OperateCluster, "retention.archive", "Sets the age at which messages move into the archive. 0 stops further archiving", retention::archive),
        Route::ask("/archive/check", Right::OperateCluster, "Reads every object of the archive. Answers 409 if some are missing or damaged", archive::check),
        Route::change("/archive/accept-loss", Right::ManageAccess, "archive.accept_loss", "Accepts the loss of the archive's missing and damaged objects", archive::accept_loss),
        Route::change("/archive/purge", Right::ManageAccess, "archive.purge", "Deletes the archive's obsolete objects, which are kept only for restores. Without `accept_loss`, it answers 409 and describes what a restore would lose", archive::delete_former),
        Route::read("/holds", Right::OperateCluster, "Lists the legal holds", holds::list),
        Route::change("/holds", Right::OperateCluster, "hold.add", "Adds a legal hold, which preserves expired and recalled messages. The hold covers the listed `groups` and the groups of the listed `users`. Without either list, it covers all groups", holds::add).hiding(&["users"]),
        Route::change("/holds/{hold}/end", Right::OperateCluster, "hold.end", "Ends a legal hold. Nodes then delete the data that only this hold preserved", holds::end),
        Route::audited_read("/holds/{hold}/export", Right::ReadGroups, "hold.export", "Exports the data that a legal hold covers, as a pack. The request must come from a node's machine", holds::export),
    ]
}

/// Returns the routes of the backup. Setting it up needs `Right::ManageAccess`, because whoever
/// chooses its location and key can read all messages.
#[rustfmt::skip]
fn of_backups() -> Vec<Route> {
    vec![
        Route::read("/backup", Right::SeeCluster, "Shows the destination of the backup, and the time up to which the data is saved", backup::show),
        Route::change("/backup", Right::ManageAccess, "backup.set", "Sets the destination of the backup, and the public key that encrypts it", backup::set).hiding(&["public_key"]),
        Route::change("/backup/off", Right::ManageAccess, "backup.off", "Stops the backups", backup::turn_off),
        Route::read("/backup/periods", Right::SeeCluster, "Lists the time ranges to which the backup can restore the cluster", backup::periods),
        Route::ask("/backup/now", Right::OperateCluster, "Makes all nodes back up their new data immediately", backup::now),
        Route::change("/backup/accept-loss", Right::ManageAccess, "backup.accept_loss", "Accepts the loss of the uploaded files that are missing from the nodes", backup::accept_loss),
        Route::change("/backup/check", Right::OperateCluster, "backup.check", "Reads the whole backup, and reports damage", backup::check),
        Route::change("/backup/checked", Right::OperateCluster, "backup.checked", "Records that the backup has passed a check with the recovery key (the private key that decrypts it)", backup::checked),
        Route::change("/restore/go-live", Right::OperateCluster, "restore.go_live", "Lets a restored cluster send requests to other systems, and write backups. If the original cluster may still be running, the request needs `accept_loss`", backup::go_live),
    ]
}

#[rustfmt::skip]
fn of_groups() -> Vec<Route> {
    vec![
        Route::read("/groups", Right::SeeGroups, "Lists the groups of which this node stores a replica", groups::list),
        Route::change("/groups", Right::OperateCluster, "group.create", "Creates a group. Only `name` is required. `region` is the group's home region. Without an `owner`, no member can moderate the group. `nick` is the owner's display name in the group. `open`, by default false, lets every user join and read. `member_cap` is 500 members by default, and at most 1,000,000. In the name and the nick, line breaks become spaces. Other control characters, text direction overrides, and leading and trailing spaces are removed. If that leaves the name empty, the request fails with `invalid`", groups::create).hiding(&["owner", "nick"]),
        Route::read("/groups/{group}", Right::SeeGroups, "Shows a group. With `node`, it shows that node's replica of the group", groups::show),
        Route::read("/groups/search", Right::SeeGroups, "Finds groups by a part of their name or id", console::groups::search),
        Route::read("/groups/{group}/details", Right::SeeGroups, "Shows the owner, traffic, webhooks and settings of a group", console::groups::details),
        Route::read("/groups/{group}/members", Right::SeeGroups, "Lists the members of a group", console::groups::members),
        Route::change("/groups/{group}/owner", Right::Moderate, "group.owner", "Transfers the ownership of a group to one of its members, or to a colleague in the team", console::groups::set_owner).hiding(&["user"]),
        Route::change("/groups/{group}/dissolve", Right::Moderate, "group.dissolve", "Dissolves a group, clears its profile and removes its members", console::groups::dissolve),
        Route::audited_read("/groups/{group}/log", Right::ReadGroups, "group.read", "Returns the entries of a group's log whose seq is greater than `after`. It returns one entry, unless you set `limit`. With `node`, it reads that node's replica", groups::log),
        Route::audited_read("/groups/{group}/export", Right::ReadGroups, "group.export", "Exports a group as a pack", packs::export_group),
        Route::audited_read("/people/{user}/export", Right::ReadGroups, "person.export", "Exports the data of a person as a ZIP archive. The request must come from a node's machine", packs::export_person),
        Route::read("/imports", Right::ManageAccess, "Shows the limits for imports, and the progress of the running import", packs::status),
        Route::ask("/imports/people", Right::ManageAccess, "Shows which user each person in a pack would become, without importing anything", packs::try_people),
        Route::change("/imports", Right::ManageAccess, "group.import", "Imports a pack", packs::import),
        Route::read("/groups/{group}/home", Right::SeeGroups, "Shows the home region of a group, and whether the group is moving to another region", homes::show),
        Route::read("/groups/{group}/copies", Right::OperateCluster, "Lists the copies of a group's data on all nodes, and marks the copies that are stored outside the group's jurisdiction", super::data_copies::of_group),
        Route::change("/groups/{group}/home", Right::OperateCluster, "group.move", "Starts to move a group to another region", previews::rehome),
    ]
}

#[rustfmt::skip]
fn pages() -> Vec<Route> {
    vec![
        Route::read("/now", Right::SeeCluster, "Shows the problems of the cluster, and its load statistics for the last day", now::show),
        Route::change("/now/ca-key-copied", Right::OperateCluster, "ca.copied", "Records that you have made a copy of the CA's key", now::ca_key_copied),
        Route::read("/map", Right::SeeCluster, "Shows the regions with their nodes and shards", map::show),
        Route::read("/shards/{shard}/groups", Right::SeeCluster, "Lists the busiest groups of a shard", map::busiest_groups),
        Route::read("/storage", Right::SeeCluster, "Shows the disks and the largest groups", storage::show),
        Route::ask("/preview", Right::OperateCluster, "Shows what a change would do, without making the change (a dry run). `action` selects the change, and determines which other fields apply. `confirm` in the answer is the request that makes the change. That request has the parameter `previewed`, which makes it fail if the plan has changed since the dry run", previews::show),
        Route::read("/connections", Right::SeeCluster, "Shows the results of the latest requests to hooks, push services and bots, and of those made with API keys", connections::show),
        Route::change("/hooks/{hook}/test", Right::OperateCluster, "hook.test", "Sends a hook a test event", connections::test_hook),
        Route::change("/bots/{bot}/test", Right::OperateCluster, "bot.test", "Sends a bot a test event", connections::test_bot),
    ]
}

#[rustfmt::skip]
fn of_people() -> Vec<Route> {
    vec![
        Route::read("/people", Right::ManagePeople, "Finds people by a part of a name, e-mail address, `sub` or id", people::search),
        Route::read("/people/{user}", Right::ManagePeople, "Shows a person, their devices, and any reasons why they get no notifications", people::show),
        Route::read("/people/{user}/erasure", Right::ManagePeople, "Shows the progress of a person's erasure, and the audit log entry that certifies its completion", super::erasure_status::show),
        Route::read("/people/{user}/copies", Right::OperateCluster, "Lists the copies of a person's account and private data on all nodes, and marks the copies that are stored outside the person's jurisdiction", super::data_copies::of_person),
        Route::read("/people/{user}/groups", Right::ManagePeople, "Lists the groups of a person", people::groups),
        Route::change("/people/{user}/sign-out", Right::ManagePeople, "person.sign_out", "Ends all sessions of a person", person_access::sign_out),
        Route::change("/people/{user}/disable", Right::ManagePeople, "person.disable", "Disables a person, or enables them again. Disabling pauses the API keys, hooks and bots that the person has created. With `adopt`, the caller adopts these credentials, and they keep working", person_access::disable),
        Route::read("/people/{user}/sweep", Right::ManagePeople, "Shows the progress of a person's sweep or erasure", console::sweeps::show),
        Route::change("/people/{user}/sweep", Right::Moderate, "person.sweep", "Starts a sweep, which recalls a person's recent messages or all their messages", console::sweeps::begin),
        Route::change("/people/{user}/erase", Right::ManageAccess, "person.erase", "Permanently erases a person and their messages", console::sweeps::erase),
        Route::change("/people/{user}/anonymize", Right::ManageAccess, "person.anonymize", "Permanently erases a person, but keeps their messages without the author's name", console::sweeps::anonymize),
        Route::change("/people/{user}/password-link", Right::MakePasswordLinks, "person.password_link", "Makes a link with which a person sets a new password", person_access::password_link),
        Route::change("/people/{user}/email", Right::ManageAccess, "person.email", "Changes or removes the e-mail address of an account", person_access::set_email).hiding(&["email"]),
        Route::change("/people/{user}/kind", Right::ManageAccess, "person.kind", "Sets the kind of a person, and when their access ends", person_access::set_kind),
        Route::change("/people/{user}/push-test", Right::ManagePeople, "person.push_test", "Sends the devices of a person a test notification", people::test_push),
    ]
}

#[rustfmt::skip]
fn of_cases() -> Vec<Route> {
    vec![
        Route::read("/cases", Right::Moderate, "Lists the open cases of all regions, the oldest first. To get the next page, pass the answer's `next` as `page`. With `author`, it lists the last 20 decided cases about that person", console::cases::list),
        Route::audited_read("/cases/{group}/{seq}", Right::Moderate, "case.read", "Shows a case with its evidence, the paths of its files, and the possible decisions in `allowed`", console::cases::show),
        Route::audited_read("/cases/{group}/{seq}/files/{file}", Right::Moderate, "case.file", "Downloads a file from the evidence of a case", console::cases::file),
        Route::change("/cases/{group}/{seq}/decide", Right::Moderate, "case.decide", "Carries out a decision, and notifies the author and the reporters. Only `decision` is required. If you pass the case's `version`, the request fails with 409 when the case has received a decision, an appeal or evidence since that version", console::cases::decide).hiding(&["version"]),
    ]
}

#[rustfmt::skip]
fn access() -> Vec<Route> {
    vec![
        Route::read("/roles", Right::ManageAccess, "Lists the people who have a role", roles::list),
        Route::change("/roles", Right::ManageAccess, "role.set", "Gives a person a role, or takes it away", roles::set).hiding(&["user"]),
        Route::change("/roles/passkey", Right::ManageAccess, "role.passkey", "Sets whether signing in to the console requires a passkey. If not, passwords and providers work too", console_passkeys::require),
        Route::change("/people/{user}/passkey-link", Right::ManageAccess, "person.passkey_link", "Makes a link with which a person authorises their first passkey for the console", console_passkeys::make_link),
        Route::change("/owner-link", Right::ManageAccess, "owner.link", "Makes a link with which somebody becomes an owner of the cluster", owner_link::create),
        Route::read("/providers", Right::ManageAccess, "Lists the OpenID Connect providers", providers::list),
        Route::change("/providers", Right::ManageAccess, "provider.set", "Adds or changes a provider. Only `name` is always required. The fields are the flags of `folkmoot provider set`; `people` is `same` or `other`", providers::set),
        Route::change("/providers/{provider}/attach", Right::ManageAccess, "provider.attach", "Links an identity at a provider (`sub`) to an existing account, so that the person can sign in to that account through the provider. If the identity is linked to another account, `take` unlinks it from there", providers::attach).hiding(&["user", "sub"]),
        Route::change("/providers/{provider}/detach", Right::ManageAccess, "provider.detach", "Unlinks a provider from an account, and ends the account's sessions that began through that provider", providers::detach).hiding(&["user"]),
        Route::change("/passwords", Right::ManageAccess, "passwords.set", "Sets who may sign in with a password: `for` is `owners` or `everybody`", providers::set_passwords),
        Route::change("/providers/{provider}/remove", Right::ManageAccess, "provider.remove", "Removes a provider, and ends the sessions that began through it", providers::remove),
        Route::read("/config", Right::ManageAccess, "Lists the configuration that all nodes share, and for each value the nodes on which it is not in effect", shared_config::list),
        Route::change("/config", Right::ManageAccess, "config.set", "Changes the configuration that all nodes share. `values` maps each configuration key to its new value, or to null to remove the key", shared_config::set),
        Route::read("/keys", Right::ManageAccess, "Lists the API keys", keys::list),
        Route::change("/keys", Right::ManageAccess, "key.create", "Creates an API key for an application or a script", keys::create),
        Route::change("/keys/revoke", Right::ManageAccess, "key.revoke", "Revokes an API key", keys::revoke),
        Route::change("/credentials/adopt", Right::ManageAccess, "credential.adopt", "Records the caller as the creator of the given API keys, hooks and bots. Any of them that were paused work again", super::credentials::adopt),
        Route::change("/tokens", Right::ManageAccess, "node.invite", "Creates a token with which a new node joins the cluster. The token is valid for an hour, unless `seconds` sets a shorter time. With `region`, the new node must be in that region", views::join_token),
        Route::change("/client-token", Right::ManageAccess, "person.token", "Signs a token for a chat client with the cluster's secret. The token is either for the user whose `sub` is `subject`, or for anonymous visitors of the groups in `watch`. It is valid for a day, unless you set `seconds`. The token works only while the caller remains an owner", views::client_token).hiding(&["subject"]),
        Route::read("/audit", Right::SignedIn, "Lists the actions in the audit log, the newest first. Operators and moderators see only their own actions", audit::list),
        Route::audited_read("/audit/export", Right::ReadWholeAudit, "audit.export", "Exports the audit log of a region, with the hash chain that proves its integrity", audit::export),
    ]
}

#[rustfmt::skip]
fn of_team() -> Vec<Route> {
    vec![
        Route::read("/team", Right::ManageAccess, "Shows the team, and the groups that colleagues join automatically", team::show),
        Route::read("/team/preview", Right::ManageAccess, "Lists the open groups. While the team is on, all colleagues can see these groups", team::preview),
        Route::change("/team", Right::ManageAccess, "team.set", "Turns the team on, or changes its name and its list of disabled features (`off`)", team::set),
        Route::change("/team/off", Right::ManageAccess, "team.off", "Turns the team off", team::turn_off),
        Route::change("/team/groups", Right::ManageAccess, "team.add_group", "Makes colleagues join a group automatically", team::add_group),
        Route::change("/team/groups/{group}/remove", Right::ManageAccess, "team.remove_group", "Stops adding colleagues to a group automatically", team::remove_group),
        Route::read("/kinds", Right::ManageAccess, "Lists the kinds of users, and the rights of each kind", team::list_kinds),
        Route::change("/kinds/{kind}", Right::ManageAccess, "kind.set", "Adds or changes a kind of users", team::set_kind),
        Route::change("/kinds/{kind}/default", Right::ManageAccess, "kind.default", "Makes this kind the default, which applies to all users who have no kind of their own", team::set_default_kind),
        Route::change("/kinds/{kind}/remove", Right::ManageAccess, "kind.remove", "Removes a kind. Its users lose all rights that the kind gave them", team::remove_kind),
    ]
}

/// Returns the routes of word lists and the check (the moderation webhook). Setting the check needs
/// `Right::ManageAccess`, because whoever chooses its URL can read all messages.
#[rustfmt::skip]
fn of_words() -> Vec<Route> {
    vec![
        Route::read("/moderation", Right::Moderate, "Shows the word lists, the settings of the moderation check, and how long new users have stricter limits", words::show),
        Route::change("/word-lists", Right::Moderate, "words.set", "Adds or changes a word list (blocklist). With `add`, the list keeps its existing words. To detect concurrent changes, pass the list as you last read it in `before`: the request fails if the list has changed since", words::set_list).hiding(&["before"]).body_up_to(words::BODY_MAX),
        Route::change("/word-lists/{list}/remove", Right::Moderate, "words.remove", "Removes a word list", words::remove_list),
        Route::ask("/word-lists/read", Right::Moderate, "Extracts the words from a text file or CSV file, which you send in base64", words::read_file).body_up_to(words::BODY_MAX),
        Route::ask("/word-lists/test", Right::Moderate, "Shows which word lists match a sample text, and which action would apply", words::test_text),
        Route::change("/new-people", Right::Moderate, "new_people.set", "Sets how long new users have stricter limits, such as on messages per minute", words::set_new_people),
        Route::change("/groups/{group}/freeze", Right::Moderate, "group.freeze", "Freezes or unfreezes a group. In a frozen group, users cannot write, join or change settings", console::groups::freeze),
        Route::change("/check", Right::ManageAccess, "check.set", "Sets up the moderation check: a webhook that approves or refuses each message before delivery", words::set_check),
        Route::change("/check/off", Right::ManageAccess, "check.off", "Turns the moderation check off", words::turn_check_off),
        Route::change("/check/test", Right::OperateCluster, "check.test", "Sends a test message to the moderation check", connections::test_check),
    ]
}

/// Returns the routes for signing in. A sign-in has no caller yet, so its handler writes the audit
/// log entry instead of the gate.
#[rustfmt::skip]
fn sign_in() -> Vec<Route> {
    vec![
        Route::read("/sign-in", Right::Public, "Shows the available ways to sign in to the console", session::methods),
        Route::ask("/sign-in", Right::Public, "Signs in to the console for 12 hours", session::sign_in),
        Route::ask("/sign-out", Right::Public, "Ends the console session, and removes its cookie", session::sign_out),
        Route::read("/session", Right::SignedIn, "Shows the caller and its rights", session::show),
        Route::change("/session/passkeys", Right::SignedIn, "console.passkey", "Authorises another of the caller's passkeys for the console", console_passkeys::allow_another).hiding(&["passkey"]),
        Route::change("/console-link", Right::ManageAccess, "console.link", "Makes a link that opens the console of a development cluster", session::link),
        Route::ask("/logins", Right::Public, "Requests an API key for a laptop that runs `folkmoot login`. The answer has a code that a person must confirm in the console, and says whether the code is confirmed yet", device_login::ask),
        Route::read("/logins/{code}", Right::SignedIn, "Shows the laptop that is waiting for this login code to be confirmed", device_login::show),
        Route::change("/logins/{code}/confirm", Right::SignedIn, "laptop.login", "Confirms a login code, which gives the laptop an API key with the caller's role", device_login::confirm),
        Route::change("/logout", Right::SignedIn, "laptop.logout", "Revokes the API key of the laptop that sends this request", device_login::log_out),
    ]
}

#[cfg(test)]
mod tests;
