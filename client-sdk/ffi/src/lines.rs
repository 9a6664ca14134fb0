//! A "line" declares one SDK call in the table of calls. This file has its type and its macro.

use std::sync::Arc;

use folkmoot_client::{Client, Group, GroupId, UserId};
use futures_util::future::{BoxFuture, ready};
use futures_util::stream::BoxStream;
use futures_util::{StreamExt, TryStreamExt};
use serde_json::{Value, json};

use crate::datum::{Datum, Input, Kept, Output};
use crate::failure::{Failure, Result};
use crate::feed::Stream;
use crate::shared::Shared;
use crate::types::{self, Field, Type, Typed};

pub(crate) struct Line {
    /// The class that has this call.
    pub(crate) owner: &'static str,
    pub(crate) name: &'static str,
    pub(crate) doc: &'static str,
    pub(crate) parameters: &'static [Field],
    pub(crate) result: Type,
    pub(crate) needs: Needs,
    pub(crate) run: fn(Arc<Shared>, Arguments) -> BoxFuture<'static, Result<Outcome>>,
}

impl Line {
    pub(crate) fn describe(&self) -> Value {
        json!({
            "owner": self.owner,
            "name": self.name,
            "doc": self.doc,
            "parameters": types::describe(self.parameters),
            "result": self.result.describe(),
        })
    }
}

/// What a call waits for before it begins. A stream always waits for the client, without a deadline.
pub(crate) enum Needs {
    /// A free slot under the limit of concurrent calls that use the network.
    Turn,
    /// Only a client that knows its user.
    Client,
    Nothing,
}

/// The arguments of a call: the object on which it is made, then a value for each parameter.
pub(crate) struct Arguments(pub(crate) std::vec::IntoIter<Datum>);

impl Arguments {
    pub(crate) fn take<T: Input>(&mut self, name: &str) -> Result<T> {
        T::from_datum(self.0.next().unwrap_or(Datum::Absent)).map_err(|failure| Failure {
            reason: format!("{name}: {}", failure.reason),
            ..failure
        })
    }
}

/// The Rust value on which the calls of a generated class are made, such as a client or a group.
pub(crate) trait Owner: Sized {
    const CLASS: &'static str;

    fn take(shared: &Shared, arguments: &mut Arguments) -> Result<Self>;
}

impl Owner for Client {
    const CLASS: &'static str = "Folkmoot";

    fn take(shared: &Shared, _: &mut Arguments) -> Result<Self> {
        shared.session.running_client().ok_or_else(Failure::closed)
    }
}

impl Owner for GroupId {
    const CLASS: &'static str = "Group";

    fn take(_: &Shared, arguments: &mut Arguments) -> Result<Self> {
        arguments.take("group")
    }
}

impl Owner for Group {
    const CLASS: &'static str = "Group";

    fn take(shared: &Shared, arguments: &mut Arguments) -> Result<Self> {
        Ok(Client::take(shared, arguments)?.group(arguments.take("group")?))
    }
}

impl<T: Typed + Send + Sync + 'static> Owner for Kept<T> {
    const CLASS: &'static str = match T::TYPE {
        Type::Record { name, .. } => name,
        _ => panic!("only a record can have calls"),
    };

    fn take(_: &Shared, arguments: &mut Arguments) -> Result<Self> {
        arguments.take(Self::CLASS)
    }
}

pub(crate) enum Outcome {
    Value(Datum),
    Stream(BoxStream<'static, Result<Datum>>),
}

pub(crate) trait IntoOutcome: Typed {
    fn into_outcome(self, reader: Option<UserId>) -> Outcome;
}

impl<T: Output> IntoOutcome for T {
    fn into_outcome(self, reader: Option<UserId>) -> Outcome {
        Outcome::Value(self.to_datum(reader))
    }
}

impl<T: Typed> Typed for Stream<T> {
    const TYPE: Type = Type::Of("stream", &T::TYPE);
}

impl<T: Output + 'static> IntoOutcome for Stream<T> {
    fn into_outcome(self, reader: Option<UserId>) -> Outcome {
        let (mut last, skips_repeats) = (None, self.skips_repeats);
        let is_news = move |datum: &Datum| {
            ready(!skips_repeats || last.replace(datum.clone()).as_ref() != Some(datum))
        };
        let values = self.values.map_ok(move |value| value.to_datum(reader));
        Outcome::Stream(values.try_filter(is_news).boxed())
    }
}

/// Makes the constant `LINES` of a part of the table. `table.rs` explains the form.
macro_rules! lines {
    (@type) => { () };
    (@type $result:ty) => { $result };
    (@value $body:expr) => {{ $body; }};
    (@value $body:expr, $result:ty) => { $body };
    ($shared:ident; $(
        on $owner:ident: $class:ty, needs $needs:ident {$(
            $(#[doc = $doc:literal])+
            $name:ident($(
                $(#[swift = $label:literal])? $parameter:ident: $type:ty $(= $default:tt)?
            ),* $(,)?) $(-> $result:ty)? = $body:expr;
        )*}
    )*) => {
        pub(super) const LINES: &[crate::lines::Line] = &[$($(crate::lines::Line {
            owner: <$class as crate::lines::Owner>::CLASS,
            name: stringify!($name),
            doc: concat!($($doc),+),
            parameters: &[$(crate::types::Field {
                name: stringify!($parameter),
                doc: "",
                of: <$type as crate::types::Typed>::TYPE,
                default: stringify!($($default)?),
                swift_label: concat!($($label)?),
            }),*],
            result: <lines!(@type $($result)?) as crate::types::Typed>::TYPE,
            needs: crate::lines::Needs::$needs,
            run: |$shared, mut arguments| Box::pin(async move {
                let $owner = <$class as crate::lines::Owner>::take(&$shared, &mut arguments)?;
                $(let $parameter: $type = arguments.take(stringify!($parameter))?;)*
                let result: lines!(@type $($result)?) = lines!(@value $body $(, $result)?);
                Ok(crate::lines::IntoOutcome::into_outcome(result, $shared.session.user()))
            }),
        },)*)*];
    };
}
pub(crate) use lines;
