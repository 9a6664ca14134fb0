//! Checks `Hello` and sends `Welcome`.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_actions::{erasure, team};
use folkmoot_ports::UserCreation;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ClientFrame, Groups, Welcome, server_frame};
use folkmoot_wire::version::{self, Range};
use folkmoot_wire::{Code, Fault, RegionId, Slot, UserId, limits};
use prost::Message;
use tokio::time::Instant;

use crate::auth::{Identity, accounts};
use crate::frames::{encode, push};
use crate::overload::user_quota::SessionQuota;
use crate::reauthorization::Access;
use crate::requests::edges::best_edges;
use crate::requests::{activation, directory, groups, opening, people};
use crate::session::{Greeting, Session};
use crate::state::Core;
use crate::stats::Counters;

/// Maximum number of activated groups in the `Welcome` frame itself.
const WELCOME_ACTIVE: usize = 400;

/// Checks the first frame of a stream. A refusal contains the id of the request to reply to,
/// or 0 for none.
pub(super) async fn check(core: &Core, frame: Bytes) -> Result<Greeting, (u64, Fault)> {
    let frame = ClientFrame::decode(frame)
        .map_err(|error| (0, Fault::new(Code::MalformedFrame, error.to_string())))?;
    let id = frame.id;
    let Some(Request::Hello(hello)) = frame.request else {
        return Err((id, Code::HelloExpected.into()));
    };
    let fault = |fault: Fault| (id, fault);
    let theirs = Range {
        min: hello.version_min,
        max: hello.version_max,
    };
    let Some(version) = version::CLIENT.negotiate(theirs) else {
        let Range { min, max } = version::CLIENT;
        let detail = format!(
            "the client supports versions {} to {}, this node {min} to {max}",
            theirs.min, theirs.max
        );
        return Err(fault(Fault::new(Code::UnsupportedVersion, detail)));
    };
    if hello.active.len() > limits::ACTIVE_GROUPS_MAX {
        let detail = format!("at most {} active groups", limits::ACTIVE_GROUPS_MAX);
        return Err(fault(Fault::new(Code::Invalid, detail)));
    }
    let (identity, user, access) = authenticate(core, &hello.token).await.map_err(fault)?;
    let quota = open_quota(core, user, &identity).map_err(fault)?;
    // A user who is over the quota still has to wait: a new session does not reset it.
    quota
        .wait_for_debt(limits::USER_DEBT / 2)
        .await
        .map_err(fault)?;
    let Some(admitted) = core.greetings.enter().await else {
        return Err(fault(core.retry_within(limits::GREETING_WAIT, Code::Busy)));
    };
    let mut features = version::common_features(&hello.features);
    features.retain(|feature| !hello.visit || feature != "bumps");
    Ok(Greeting {
        id,
        stamp: core.cluster_port.stamp().map_err(fault)?,
        user,
        identity,
        version,
        features,
        access,
        quota: Arc::new(quota),
        _admitted: admitted,
        hello,
    })
}

/// Counts a new session and returns its quota. Fails with `busy` if the user has too many sessions
/// or, for a visitor, if the node has.
fn open_quota(core: &Core, user: UserId, identity: &Identity) -> Result<SessionQuota, Fault> {
    let detail = if identity.visitor.is_some() {
        let most =
            (core.options.sessions).saturating_mul(limits::live::VISITOR_SESSIONS_PERCENT) / 100;
        if core.session_count() <= most {
            return Ok(core.quotas.open_visitor_session(Instant::now()));
        }
        "this node keeps its remaining sessions for users".to_owned()
    } else if let Some(quota) = core.quotas.open_session(user, Instant::now()) {
        return Ok(quota);
    } else {
        let max = core.quotas.limits().sessions;
        format!("at most {max} sessions for each user")
    };
    let fault = core.retry_within(limits::GREETING_WAIT, Code::Busy);
    Err(Fault { detail, ..fault })
}

/// Checks a token, and whether the user whom it names has access.
pub(crate) async fn authenticate(
    core: &Core,
    token: &str,
) -> Result<(Identity, UserId, Access), Fault> {
    let (identity, mut user) = identify(core, token).await?;
    let mut access = core.check_identity(user, &identity).await;
    // The cache or the claim may name an erased user, whose `sub` now belongs to a new user.
    if matches!(&access, Err(fault) if fault.code == Code::UserDisabled)
        && accounts::signer(token).is_none()
        && erasure::is_outdated(&*core.cluster_port, user).await
    {
        user = ask_directory(core, &identity).await?;
        access = core.check_identity(user, &identity).await;
    }
    Ok((identity, user, access?))
}

/// Checks a token, and finds the user whom it names.
async fn identify(core: &Core, token: &str) -> Result<(Identity, UserId), Fault> {
    let now = core.cluster_port.latest_ms();
    if let Some(node) = accounts::signer(token) {
        let key = accounts::token_key(&core.cluster_port.placement(), node);
        let checked = accounts::check(token, key, &core.cluster_port.cluster(), now);
        return checked.inspect_err(|_| Counters::add(&core.counters.refused_tokens));
    }
    let auth = Arc::clone(&core.auth.borrow());
    let checked = auth.check_with_new_keys(token, now).await;
    let identity = checked.inspect_err(|_| Counters::add(&core.counters.refused_tokens))?;
    if identity.visitor.is_some() {
        let mut unique = [0; 11];
        core.cluster_port.random(&mut unique);
        // Visitors get random ids in region 0. No region has this number, so no user has such an
        // id.
        return Ok((identity, UserId::new(RegionId(0), Slot(0), unique)));
    }
    let user = resolve_user(core, &identity).await?;
    Ok((identity, user))
}

/// Finds the user of a token: in this node's cache, by a valid `folkmoot_user` claim, or else in
/// the directory. The directory may be slow, and a new user costs a commit. Its lookups therefore
/// have their own limit, and do not delay other clients.
async fn resolve_user(core: &Core, identity: &Identity) -> Result<UserId, Fault> {
    let (realm, subject) = (&identity.realm, &identity.subject);
    if let Some(user) = core.cluster_port.known_user(realm, subject) {
        return Ok(user);
    }
    if let Some(claim) = &identity.user_claim
        && let Some(user) = core.cluster_port.claimed_user(realm, subject, claim).await
    {
        return Ok(user);
    }
    ask_directory(core, identity).await
}

/// Finds or creates the user of a token in the user directory. Fails with `busy` if too many
/// lookups are waiting.
async fn ask_directory(core: &Core, identity: &Identity) -> Result<UserId, Fault> {
    let (realm, subject) = (&identity.realm, &identity.subject);
    let Some(_admitted) = core.user_lookups.enter().await else {
        return Err(core.retry_within(limits::GREETING_WAIT, Code::Busy));
    };
    let port = &core.cluster_port;
    // A token without `iat` counts as issued a limited time ago. If it counted as infinitely old,
    // other new users with such tokens would be locked out for ever.
    let undated_ms = port
        .wall_ms()
        .saturating_sub(limits::erasure::UNDATED_TOKEN_MS);
    let creation = UserCreation {
        token_ms: Some(identity.issued_ms.unwrap_or(undated_ms)),
        region: identity.region.as_deref(),
    };
    let resolved = port.resolve_user_with(realm, subject, creation).await;
    resolved.map_err(|fault| match fault.code {
        // Clients know what to do about a wrong token.
        Code::UnknownRegion if identity.region.is_some() => {
            let detail = format!("folkmoot_region: {}", fault.detail);
            Fault::new(Code::TokenMalformed, detail)
        }
        _ => fault,
    })
}

impl Session {
    /// Sends `Welcome` with the groups that changed since the client's last session, and with
    /// the groups that the client activates.
    pub(super) async fn welcome(self: &Arc<Self>, greeting: Box<Greeting>) {
        let hello = &greeting.hello;
        let is_visitor = self.recipient.is_visitor;
        let (changed, own_data) = match is_visitor {
            true => (Groups::default(), opening::OwnData::default()),
            false => tokio::join!(
                biased;
                groups::changed_since(self, &hello.changed_since),
                Box::pin(opening::own_data(self, hello)),
            ),
        };
        let prepared = activation::prepare(self, &hello.active).await;
        let chooses = greeting.features.iter().any(|f| f == version::EDGES);
        let edges = chooses.then(|| best_edges(&self.core, self.connection.remote().ip()));
        let cluster_port = &self.core.cluster_port;
        let mut welcome = Welcome {
            version: greeting.version,
            features: greeting.features,
            user: self.user.to_bytes(),
            node: cluster_port.node().0,
            region: cluster_port.region(),
            stamp: greeting.stamp.as_u64(),
            heartbeat_ms: limits::HEARTBEAT.as_millis() as u32,
            changed: Some(changed),
            active: Vec::new(),
            max_frame: limits::CLIENT_FRAME_MAX as u32,
            cluster: cluster_port.cluster(),
            edges,
            team: team::info(cluster_port.placement().state()).filter(|_| !is_visitor),
            rights: greeting.access.rights.clone(),
            encryption: self.core.options.encryption as i32,
            calls: self.calls.is_some() && !is_visitor,
            own: own_data.own,
            contacts: own_data.contacts,
            me: own_data.me,
            keys: own_data.keys,
            visitor: is_visitor,
        };
        // `Welcome` is the first frame, because the new session delays all pushes.
        let outbound = &self.recipient.outbound;
        let mut active = activation::go_live(self, prepared);
        Box::pin(opening::add_openings(self, &hello.active, &mut active)).await;
        let tentative = activation::tentative(self, &active);
        // Further groups follow as pushes.
        let rest = active.split_off(active.len().min(WELCOME_ACTIVE));
        welcome.active = active;
        let mut frames = vec![self.welcome_frame(greeting.id, welcome)];
        let activated = |a| push(server_frame::Body::Activated(a));
        frames.extend(rest.into_iter().map(activated));
        frames.extend(tentative);
        outbound.uncork(frames);
        if is_visitor {
            return;
        }
        let (session, is_visit) = (Arc::clone(self), greeting.hello.visit);
        self.spawn(async move {
            groups::follow_own_list(&session).await;
            tokio::join!(
                biased;
                session.core.check_session_again(&session.recipient),
                people::store_name_and_sub(&session),
                async {
                    if !is_visit && session.is_in_team() {
                        Box::pin(directory::join_team_groups(&session)).await;
                    }
                },
            );
        });
    }

    /// Encodes `Welcome` as the reply to the request `id`. If it is too large, leaves out the
    /// user's own data and the groups' openings.
    fn welcome_frame(&self, id: u64, mut welcome: Welcome) -> Bytes {
        if welcome.encoded_len() > limits::PAGE_BYTES {
            (welcome.own, welcome.contacts, welcome.keys) = (None, None, None);
            for activated in &mut welcome.active {
                activated.opening = None;
            }
        }
        // Do not compress secrets: the size would tell a stranger about drafts, invitations and
        // devices.
        let has_secrets = welcome.own.iter().any(|own| !own.groups.is_empty())
            || (welcome.contacts.iter()).any(|list| !list.contacts.is_empty())
            || welcome.keys.iter().any(|keys| keys.devices.is_some());
        let mut welcome = server_frame::Body::Welcome(welcome);
        self.withhold(&mut welcome);
        match has_secrets {
            true => encode(id, welcome),
            false => self.deflate(id, encode(id, welcome)),
        }
    }
}
