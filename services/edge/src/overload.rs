//! Admission, quotas and memory budgets, so that no client or crowd starves the others.

pub(crate) mod admission;
pub(crate) mod compression;
pub(crate) mod history_budget;
pub(crate) mod newcomer;
pub(crate) mod report_quota;
mod token_bucket;
pub(crate) mod user_quota;
mod work_time;
