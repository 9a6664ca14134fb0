//! The templates for the texts of push notifications.

use axum::Json;
use axum::extract::{Extension, Path};
use folkmoot_audit::Notes;
use folkmoot_ops::api::push_templates::{NewPushTemplates, PushLanguages, PushTemplates};
use folkmoot_push::templates::{Sources, Templates};
use folkmoot_wire::Fault;
use folkmoot_wire::limits::push_templates::SETTING_BYTES;
use serde_json::json;

use super::settings;
use super::state::{Admin, AdminState, Answer};

fn current_templates(admin: &Admin) -> Result<Templates, Fault> {
    Templates::of(admin.running.placement().state())
}

fn view(templates: &Templates, language: &str) -> Result<PushTemplates, Fault> {
    let shown = templates.show(language)?;
    Ok(PushTemplates {
        language: shown.language,
        templates: shown.own,
        inherited: shown.inherited,
    })
}

/// Changes the templates of a language. `edit` returns the former ones, for the audit log.
async fn change(
    admin: &Admin,
    notes: &Notes,
    language: &str,
    most_bytes: usize,
    edit: impl Fn(&mut Templates) -> Result<Option<Sources>, Fault>,
) -> Answer<PushTemplates> {
    let changed = settings::replace(admin, None, |state| {
        let mut templates = Templates::of(state)?;
        let former = edit(&mut templates)?;
        let shown = view(&templates, language)?;
        Ok((templates.to_setting(most_bytes)?, (former, shown)))
    });
    let (former, shown) = changed.await?;
    if let Some(former) = former {
        notes.old(json!({ "templates": former }));
    }
    Ok(Json(shown))
}

pub(super) async fn list(admin: AdminState) -> Answer<PushLanguages> {
    let languages = current_templates(&admin)?.languages();
    Ok(Json(PushLanguages { languages }))
}

pub(super) async fn show(admin: AdminState, Path(language): Path<String>) -> Answer<PushTemplates> {
    Ok(Json(view(&current_templates(&admin)?, &language)?))
}

pub(super) async fn set(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Path(language): Path<String>,
    Json(new): Json<NewPushTemplates>,
) -> Answer<PushTemplates> {
    let edit = |all: &mut Templates| all.set(&language, new.templates.clone());
    // A node uses only values that it has checked.
    let most_bytes = admin.running.current_config().push_templates_bytes();
    change(
        &admin,
        &notes,
        &language,
        most_bytes.unwrap_or(SETTING_BYTES),
        edit,
    )
    .await
}

pub(super) async fn remove(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Path(language): Path<String>,
) -> Answer<PushTemplates> {
    let edit = |all: &mut Templates| all.remove(&language).map(Some);
    // A removal must also work after the limit was lowered.
    change(&admin, &notes, &language, usize::MAX, edit).await
}
