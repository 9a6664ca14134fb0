//! Extractors for the body, query and path of a request. All of them report errors in the same
//! format.

use std::str::FromStr;

use axum::Json;
use axum::extract::rejection::JsonRejection;
use axum::extract::{FromRequest, FromRequestParts, Request};
use bytes::Bytes;
use folkmoot_actions::access::person_of;
use folkmoot_actions::people::{Asker, find_person};
use folkmoot_wire::app_data::check_size;
use folkmoot_wire::proto::PersonValue;
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, UserId, limits};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};
use utoipa::IntoParams;

use crate::app_data::{self, AppData};
use crate::surrogates::replace_lone_surrogates;
use crate::{Api, Application, Failure};

/// Maximum number of items in a page.
pub(crate) const PAGE_MAX: u32 = 100;

/// Extracts a request body that must be a JSON object.
pub(crate) struct Body<T>(pub(crate) T);

impl<S: Send + Sync, T: DeserializeOwned> FromRequest<S> for Body<T> {
    type Rejection = Failure;

    async fn from_request(request: Request, state: &S) -> Result<Self, Failure> {
        let (parts, body) = request.into_parts();
        let json = Bytes::from_request(Request::from_parts(parts.clone(), body), state).await;
        let json = replace_lone_surrogates(&json.map_err(JsonRejection::from)?);
        let request = Request::from_parts(parts, json.into());
        // Parse into a map first, because serde would also accept an array of the field values.
        let fields = Json::<Map<String, Value>>::from_request(request, state);
        let Json(fields) = fields.await?;
        for (name, value) in &fields {
            check_number(name, value.as_u64())?;
        }
        let body = serde_json::from_value(Value::Object(fields));
        body.map(Self)
            .map_err(|error| Failure::invalid(error.to_string()))
    }
}

/// Rejects integers above `i64::MAX`, which many programming languages cannot represent.
pub(crate) fn check_number(name: &str, number: Option<u64>) -> Result<(), Failure> {
    let fits = number <= Some(i64::MAX as u64);
    fits.ok_or_else(|| Failure::invalid(format!("{name}: is too large")))
}

/// A change of the data of a group or of a user.
#[derive(Debug, Default)]
pub(crate) struct DataChange(Option<String>);

impl<'de> Deserialize<'de> for DataChange {
    /// A missing field leaves the data unchanged, whereas `null` removes it.
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let data = Option::<AppData>::deserialize(deserializer)?;
        Ok(Self(Some(app_data::to_text(data))))
    }
}

impl DataChange {
    /// Checks the size of the new data and returns it, or `None` if the request lacks the field.
    pub(crate) fn checked(&self) -> Result<Option<String>, Fault> {
        check_size(
            "data",
            self.0.as_deref().unwrap_or_default(),
            limits::ROW_DATA_MAX,
        )?;
        Ok(self.0.clone())
    }
}

/// Extracts the query string of a request.
#[derive(FromRequestParts)]
#[from_request(via(axum::extract::Query), rejection(Failure))]
pub(crate) struct Params<T>(pub(crate) T);

/// Extracts the path parameters of a request.
#[derive(FromRequestParts)]
#[from_request(via(axum::extract::Path), rejection(Failure))]
pub(crate) struct PathParams<T>(pub(crate) T);

/// Checks the number of items that a request wants in a page.
pub(crate) fn page_limit(limit: u32, max: u32) -> Result<u32, Failure> {
    match (1..=max).contains(&limit) {
        true => Ok(limit),
        false => Err(Failure::invalid(format!("limit: must be 1 to {max}"))),
    }
}

/// Encodes the cursor of the next page as text. Returns `None` if there is no further page.
pub(crate) fn next_page(next: &[u8]) -> Option<String> {
    (!next.is_empty()).then(|| hex::encode(next))
}

/// Decodes a cursor that `next_page` has encoded. An empty cursor means the first page.
pub(crate) fn page_start(page: Option<&str>) -> Result<Bytes, Failure> {
    let start = hex::decode(page.unwrap_or_default());
    start.map(Bytes::from).map_err(|_| invalid_page())
}

/// Like `page_start`, but also checks that the cursor is the key of a row of this `kind`.
pub(crate) fn rows_after(page: Option<&str>, kind: RowKind) -> Result<Bytes, Failure> {
    let after = page_start(page)?;
    match after.is_empty() || RowKey::from_slice(&after).is_ok_and(|key| key.kind() == kind) {
        true => Ok(after),
        false => Err(invalid_page()),
    }
}

/// Parses a cursor that is a number or an id. A missing or empty one means the first page.
pub(crate) fn parse_page<T: FromStr>(page: Option<&str>) -> Result<Option<T>, Failure> {
    let page = page.filter(|page| !page.is_empty());
    page.map(str::parse).transpose().map_err(|_| invalid_page())
}

/// The query of a list that has no filters.
#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct PageQuery {
    /// The value of `next` in the previous answer.
    pub(crate) page: Option<String>,
    /// The maximum page size, 100 items by default.
    #[param(minimum = 1, maximum = 100)]
    limit: Option<u32>,
}

impl PageQuery {
    pub(crate) fn limit(&self) -> Result<u32, Failure> {
        page_limit(self.limit.unwrap_or(PAGE_MAX), PAGE_MAX)
    }
}

fn invalid_page() -> Failure {
    Failure::invalid("page: use `next` of the previous answer")
}

impl Api {
    /// Resolves the text with which a request names a user to the user's id.
    pub(crate) async fn user(
        &self,
        application: &Application,
        text: &str,
    ) -> Result<UserId, Failure> {
        let asker = Asker::Application(&application.realm);
        Ok(find_person(&*self.cluster_port, asker, text).await?)
    }

    /// Reads the user's `Person` row, which is what others see of them.
    pub(crate) async fn person(&self, user: UserId) -> Result<PersonValue, Fault> {
        let row = self
            .cluster_port
            .row_at_home(user.self_group(), RowKey::Person);
        Ok(person_of(row.await?))
    }
}

#[cfg(test)]
mod tests;
