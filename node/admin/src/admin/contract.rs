//! Derives the request and response types of a route from the signature of its handler. A handler
//! whose request or response has no schema does not compile as a route.

use axum::Json;
use axum::body::{Body, Bytes};
use axum::extract::{Extension, FromRequest, Path, Query, Request, State};
use axum::http::HeaderMap;
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use folkmoot_wire::{Code, Fault};
use serde::de::DeserializeOwned;
use utoipa::ToSchema;
use utoipa::openapi::{RefOr, Schema};

use super::state::Refusal;
use crate::access::Caller;

/// Schemas with their names.
pub(super) type Schemas = Vec<(String, RefOr<Schema>)>;

/// A function that appends the schema of a type, after the schemas that it refers to.
pub(super) type AddSchemas = fn(&mut Schemas);

fn add_schemas<T: ToSchema>(schemas: &mut Schemas) {
    T::schemas(schemas);
    schemas.push((T::name().into_owned(), T::schema()));
}

/// The types of a route's query, request body and response.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Contract {
    pub(super) query: Option<AddSchemas>,
    pub(super) body: Option<AddSchemas>,
    /// The body is a file of any size, which the handler reads itself.
    pub(super) takes_file: bool,
    /// The type of the response; `None` for a [`Download`].
    pub(super) answer: Option<AddSchemas>,
}

/// A JSON body that may be absent, because scripts written for earlier releases send none.
pub(super) struct OptionalJson<T>(pub(super) T);

impl<T: DeserializeOwned + Default, S: Send + Sync> FromRequest<S> for OptionalJson<T> {
    type Rejection = Refusal;

    async fn from_request(request: Request, state: &S) -> Result<Self, Refusal> {
        let body = Bytes::from_request(request, state).await;
        let body = body.map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
        if body.is_empty() {
            return Ok(Self(T::default()));
        }
        let fields = serde_json::from_slice(&body).map(Self);
        fields.map_err(|error| Fault::new(Code::Invalid, error.to_string()).into())
    }
}

/// A response that is a file.
pub(super) struct Download(pub(super) Response);

impl IntoResponse for Download {
    fn into_response(self) -> Response {
        self.0
    }
}

/// A parameter of a handler, which can add its type to the route's contract.
pub(super) trait Part {
    fn describe(_: &mut Contract) {}
}

impl<T> Part for State<T> {}
impl<T> Part for Extension<T> {}
impl<T> Part for Path<T> {}
impl Part for Caller {}
impl Part for HeaderMap {}
impl Part for Parts {}

impl<T: ToSchema> Part for Query<T> {
    fn describe(contract: &mut Contract) {
        contract.query = Some(add_schemas::<T>);
    }
}

impl<T: ToSchema> Part for Json<T> {
    fn describe(contract: &mut Contract) {
        contract.body = Some(add_schemas::<T>);
    }
}

impl<T: ToSchema> Part for OptionalJson<T> {
    fn describe(contract: &mut Contract) {
        contract.body = Some(add_schemas::<T>);
    }
}

impl Part for Body {
    fn describe(contract: &mut Contract) {
        contract.takes_file = true;
    }
}

/// The return type of a handler, which provides the schemas of the response.
pub(super) trait ResponseSchemas {
    const SCHEMAS: Option<AddSchemas>;
}

impl<T: ToSchema> ResponseSchemas for Json<T> {
    const SCHEMAS: Option<AddSchemas> = Some(add_schemas::<T>);
}

impl ResponseSchemas for Download {
    const SCHEMAS: Option<AddSchemas> = None;
}

/// A response with a status or headers has the schemas of its body.
impl<H, A: ResponseSchemas> ResponseSchemas for (H, A) {
    const SCHEMAS: Option<AddSchemas> = A::SCHEMAS;
}

impl<A: ResponseSchemas, E> ResponseSchemas for Result<A, E> {
    const SCHEMAS: Option<AddSchemas> = A::SCHEMAS;
}

/// A handler whose contract can be derived from its signature. As in axum's `Handler`, `T` is a
/// tuple of a marker and the parameter types.
pub(super) trait Typed<T> {
    fn contract() -> Contract;
}

macro_rules! typed {
    ($($parameter:ident),*) => {
        impl<F, R, M, $($parameter: Part),*> Typed<(M, $($parameter,)*)> for F
        where
            F: FnOnce($($parameter),*) -> R,
            R: Future<Output: ResponseSchemas>,
        {
            fn contract() -> Contract {
                let mut contract = Contract::default();
                let parts: &[fn(&mut Contract)] = &[$($parameter::describe),*];
                parts.iter().for_each(|describe| describe(&mut contract));
                let answer = <R::Output as ResponseSchemas>::SCHEMAS;
                Contract { answer, ..contract }
            }
        }
    };
}

typed!();
typed!(A);
typed!(A, B);
typed!(A, B, C);
typed!(A, B, C, D);
typed!(A, B, C, D, E);
