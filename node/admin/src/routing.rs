//! axum's `get` and `post`, for routers with many handlers.
//!
//! axum compiles its layers of services anew for each type of handler, and proves in each layer that
//! the handler's future is `Send`. Here all handlers of a router become one type first.

use std::sync::Arc;

use axum::extract::Request;
use axum::handler::Handler;
use axum::response::Response;
use axum::routing::MethodRouter;
use futures_util::future::BoxFuture;

type Answer = BoxFuture<'static, Response>;

/// Any handler with the state `S`.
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
