//! A route of the admin API. Its constructors require a right and, for a change, the name of an
//! action for the audit log, so no route can lack them.

use std::sync::Arc;

use axum::handler::Handler;
use axum::http::Method;
use axum::routing::MethodRouter;

use super::contract::{Contract, Typed};
use super::schema::Type;
use super::state::Admin;
use crate::access::Right;
use crate::routing::{get, post};

/// Default maximum size of a request body, in bytes.
const BODY_MAX: usize = 64 * 1024;

/// What the gate and the OpenAPI document know about a route.
#[derive(Debug, Clone)]
pub(super) struct Rule {
    pub(super) method: Method,
    /// The path after `/v1` or `/admin/v1`.
    pub(super) path: &'static str,
    pub(super) right: Right,
    /// The action in the audit log; `None`: the route changes nothing, and shows no messages.
    pub(super) action: Option<&'static str>,
    pub(super) summary: &'static str,
    pub(super) contract: Contract,
    /// The names of the query parameters and of the body's fields.
    pub(super) fields: Vec<String>,
    /// Fields that the audit log leaves out, beside those whose name says that they are secret.
    pub(super) hidden: &'static [&'static str],
    /// On the admin port, the route needs no key.
    pub(super) is_open_on_machine: bool,
    /// Maximum size of a request body that is not a file, in bytes.
    pub(super) body_max: usize,
}

/// A rule with its handler.
pub(super) struct Route {
    pub(super) rule: Rule,
    pub(super) handler: MethodRouter<Arc<Admin>>,
}

impl Route {
    fn new(
        method: Method,
        path: &'static str,
        right: Right,
        summary: &'static str,
        contract: Contract,
        handler: MethodRouter<Arc<Admin>>,
    ) -> Self {
        let mut fields = Vec::new();
        for request in [contract.query, contract.body].into_iter().flatten() {
            let request = Type::of(request);
            fields.extend(request.fields().iter().map(|field| field.name.to_owned()));
        }
        let rule = Rule {
            method,
            path,
            right,
            action: None,
            summary,
            contract,
            fields,
            hidden: &[],
            is_open_on_machine: false,
            body_max: BODY_MAX,
        };
        Self { rule, handler }
    }

    /// Creates a `GET` route that writes nothing to the audit log.
    pub(super) fn read<H: Handler<T, Arc<Admin>> + Typed<T>, T: 'static>(
        path: &'static str,
        right: Right,
        summary: &'static str,
        handler: H,
    ) -> Self {
        Self::new(
            Method::GET,
            path,
            right,
            summary,
            H::contract(),
            get(handler),
        )
    }

    /// Creates a `GET` route whose requests are recorded in the audit log.
    pub(super) fn audited_read<H: Handler<T, Arc<Admin>> + Typed<T>, T: 'static>(
        path: &'static str,
        right: Right,
        action: &'static str,
        summary: &'static str,
        handler: H,
    ) -> Self {
        let mut route = Self::read(path, right, summary, handler);
        route.rule.action = Some(action);
        route
    }

    /// Creates a `POST` route that changes something, and whose requests are recorded in the audit
    /// log.
    pub(super) fn change<H: Handler<T, Arc<Admin>> + Typed<T>, T: 'static>(
        path: &'static str,
        right: Right,
        action: &'static str,
        summary: &'static str,
        handler: H,
    ) -> Self {
        let mut route = Self::ask(path, right, summary, handler);
        route.rule.action = Some(action);
        route
    }

    /// Creates a `POST` route that changes nothing in the cluster, and writes nothing to the audit
    /// log.
    pub(super) fn ask<H: Handler<T, Arc<Admin>> + Typed<T>, T: 'static>(
        path: &'static str,
        right: Right,
        summary: &'static str,
        handler: H,
    ) -> Self {
        Self::new(
            Method::POST,
            path,
            right,
            summary,
            H::contract(),
            post(handler),
        )
    }

    /// Keeps these fields out of the audit log, which names people only by their id.
    pub(super) fn hiding(mut self, names: &'static [&'static str]) -> Self {
        self.rule.hidden = names;
        self
    }

    /// Sets the maximum size of the JSON body, in bytes.
    pub(super) fn body_up_to(mut self, bytes: usize) -> Self {
        self.rule.body_max = bytes;
        self
    }

    /// Makes the route readable without a key on the admin port, for monitoring scripts.
    pub(super) fn open_on_machine(mut self) -> Self {
        self.rule.is_open_on_machine = true;
        self
    }
}
