//! Accounts for imported people, who set their first password with a link.

use folkmoot_edge::auth::accounts::ACCOUNT_REALM;
use folkmoot_wire::proto::CredentialsValue;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::{Code, Fault, UserId};

use crate::names;
use crate::state::{SignIn, Source};

impl SignIn {
    /// The account with this sign-in name, as its home has it.
    ///
    /// # Errors
    /// When no account can have this name, or when the directory or the home is unreachable.
    pub async fn find_account(
        &self,
        name: &str,
    ) -> Result<Option<(UserId, CredentialsValue)>, Fault> {
        names::check(name)?;
        let Some(user) = self.find(name).await? else {
            return Ok(None);
        };
        let account = self.account(user, Source::Home).await?;
        Ok(account.exists().then_some((user, account.credentials)))
    }

    /// Creates an account without a password. `imported_as` names the person in the source.
    /// `region` is as for [`SignIn::resolve_in`].
    ///
    /// # Errors
    /// As [`SignIn::find_account`], and when somebody else has the name.
    pub async fn import_account(
        &self,
        name: &str,
        email: &str,
        imported_as: &str,
        region: Option<&str>,
    ) -> Result<UserId, Fault> {
        let (_, name) = names::check(name)?;
        let user = self.resolve_in(ACCOUNT_REALM, &name, region).await?;
        let create = Change::Create(CredentialsValue {
            name: name.clone(),
            email: email.to_owned(),
            imported_as: imported_as.to_owned(),
            ..CredentialsValue::default()
        });
        match self.change(user, create).await {
            Err(fault) if fault.code == Code::AlreadyExists => {
                let detail = format!(
                    "somebody else has the account {name}: say with --map who this person is"
                );
                Err(Fault::new(Code::Invalid, detail))
            }
            created => created.map(|()| user),
        }
    }

    /// Sets the name that others see, unless the user has one.
    ///
    /// # Errors
    /// When the home of the user is unreachable.
    pub async fn name_if_nameless(&self, user: UserId, nick: &str) -> Result<(), Fault> {
        let person = self.account(user, Source::Home).await?.person;
        match person.name.is_empty() {
            true => self.set_display_name(user, person, nick).await,
            false => Ok(()),
        }
    }
}
