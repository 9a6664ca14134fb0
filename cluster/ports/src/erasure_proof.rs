//! What an erasure needs of the program around the cluster: its backup, its files and its audit
//! log. An *erasure* deletes a person's data. Its *sweep* is the task that removes the data from
//! all groups.

use async_trait::async_trait;
use folkmoot_wire::{Fault, UserId};

/// Records an erasure in the backup, so that it survives a restore, and certifies it.
#[async_trait]
pub trait ErasureProof: Send + Sync {
    /// Notes the erasure in the backup, so that a restore repeats it. Repeating the call costs little.
    ///
    /// # Errors
    /// When the backup fails, and under a legal hold. The sweep (the recall of the person's
    /// messages) can go on regardless: only the certificate must wait.
    async fn note(&self, user: UserId) -> Result<(), Fault>;

    /// Makes all nodes purge their files, once the sweep has ended. When all nodes have done so,
    /// writes the certificate, and returns its seq in the audit log of the user's region. `None`:
    /// the sweep or a purge has not ended yet.
    ///
    /// # Errors
    /// When the user's home or the audit log does not answer.
    async fn certify(&self, user: UserId) -> Result<Option<u64>, Fault>;
}
