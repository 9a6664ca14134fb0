//! Replacements for axum's `get` and `post` that compile faster in routers with many handlers.
//!
//! axum's layers of services are compiled again for each handler type, and each layer proves that
//! the handler's future is `Send`. These functions first convert all handlers of a router to one
//! type.

use std::sync::Arc;

use axum::extract::Request;
use axum::handler::Handler;
use axum::response::Response;
use axum::routing::MethodRouter;
use futures_util::future::BoxFuture;

type Answer = BoxFuture<'static, Response>;

/// A type-erased handler with the state `S`.
#[derive(Clone)]
struct AnyHandler<S>(Arc<dyn Fn(Request, S) -> Answer + Send + Sync>);

impl<S: 'static> AnyHandler<S> {
    fn new<T: 'static>(handler: impl Handler<T, S>) -> Self {
        Self(Arc::new(move |request, state| {
            Box::pin(handler.clone().call(request, state))
        }))
    }
}

impl<S: Clone + 'static> Handler<(), S> for AnyHandler<S> {
    type Future = Answer;

    fn call(self, request: Request, state: S) -> Answer {
        (self.0)(request, state)
    }
}

pub(crate) fn get<T: 'static, S>(handler: impl Handler<T, S>) -> MethodRouter<S>
where
    S: Clone + Send + Sync + 'static,
{
    axum::routing::get(AnyHandler::new(handler))
}

pub(crate) fn post<T: 'static, S>(handler: impl Handler<T, S>) -> MethodRouter<S>
where
    S: Clone + Send + Sync + 'static,
{
    axum::routing::post(AnyHandler::new(handler))
}
