//! The route behind `folkmoot doctor`.

use axum::Json;
use folkmoot_ops::api::status::DoctorReport;

use super::state::AdminState;

pub(super) async fn examine(admin: AdminState) -> Json<DoctorReport> {
    // One at a time: the checks write to the disk, and probe all nodes.
    let _turn = admin.doctor_turn.lock().await;
    let has_login = admin.login.is_some();
    let checks = crate::doctor::examine(&admin.running, has_login).await;
    Json(DoctorReport { checks })
}
