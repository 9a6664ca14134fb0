//! Files and pictures.

use std::path::{Path, PathBuf};

use folkmoot_client::proto::Attachment;
use folkmoot_client::{Client, Download, Group, Link, Settings, Upload, UserId};
use folkmoot_wire::ObjectId;
use futures_util::stream::try_unfold;
use tokio::io::AsyncWriteExt;
use tokio::sync::watch;

use super::Optionally;
use crate::datum::Kept;
use crate::failure::{Failure, Result};
use crate::feed::Stream;
use crate::file_ids;
use crate::lines::lines;
use crate::records::records;
use crate::source::{Scratch, Source};

lines! { shared;
    on group: Group, needs Turn {
        /// Uploads a file while you read the progress. The last value has the `file`, for `send`.
        upload(path: Source, media_type: Option<String> = None) -> Stream<UploadProgress> = {
            let (upload, scratch) = path.open(&shared).await?;
            with_progress(group, upload.with(media_type, Upload::kind), scratch)
        };
        /// Internal: for `download`.
        save_file(file: String, path: PathBuf) = {
            let file = file_ids::parse(&file)?;
            let download = match file.key.is_empty() {
                true => group.download(&file.object).await?,
                false => group.download_file(&file).await?,
            };
            save(download, &path).await?
        };
        /// Sets the picture of the group.
        set_picture(path: Source) = {
            let (upload, _scratch) = path.open(&shared).await?;
            let picture = group.upload(&mut upload.group_picture()).await?;
            group.set(Settings::new().picture(Some(picture))).await?
        };
        /// Removes the picture of the group.
        remove_picture() = group.set(Settings::new().picture(None)).await?;
    }

    on client: Client, needs Turn {
        /// Internal: for `download_picture`.
        save_picture(user: UserId, picture: ObjectId, path: PathBuf) =
            save(client.people().download_picture(user, &picture.to_bytes()).await?, &path).await?;
        /// Saves the `picture` of a `GroupPreview`.
        download_group_picture(link: Link, picture: ObjectId, to: PathBuf) =
            save(client.picture_by(&link, &picture.to_bytes()).await?, &to).await?;
        /// Sets the picture of this user.
        set_picture(path: Source) = {
            let (mut upload, _scratch) = path.open(&shared).await?;
            client.people().set_picture(Some(&mut upload)).await?
        };
        /// Removes the picture of this user.
        remove_picture() = client.people().set_picture(None).await?;
    }
}

struct UploadProgress {
    sent: u64,
    size: u64,
    file: Option<Kept<Attachment>>,
}

records! {
    /// How far an upload is, in bytes.
    UploadProgress(it: UploadProgress) { sent: u64, size: u64, file: Option<Kept<Attachment>> }
}

fn with_progress(group: Group, upload: Upload, scratch: Option<Scratch>) -> Stream<UploadProgress> {
    let (report, reports) = watch::channel((0, 0));
    let mut upload = upload.progress(move |sent, size| {
        report.send_replace((sent, size));
    });
    let uploading = Box::pin(async move {
        let _scratch = scratch;
        group.upload(&mut upload).await
    });
    Stream::of_states(try_unfold(Some((uploading, reports)), |state| async {
        let Some((mut uploading, mut reports)) = state else {
            return Ok(None);
        };
        let (sent, size, file) = tokio::select! {
            file = &mut uploading => {
                let file = file?;
                (file.size, file.size, Some(Kept::new(file)))
            }
            Ok(()) = reports.changed() => {
                let (sent, size) = *reports.borrow();
                (sent, size, None)
            }
        };
        let state = file.is_none().then_some((uploading, reports));
        Ok(Some((UploadProgress { sent, size, file }, state)))
    }))
}

/// Writes a download to a file, which appears only when it is complete.
async fn save(mut download: Download, path: &Path) -> Result<()> {
    let partial = path.with_added_extension("part");
    let failed = |error| Failure::file("write", path, &error);
    let saved: Result<()> = async {
        let mut file = tokio::fs::File::create(&partial).await.map_err(failed)?;
        while let Some(bytes) = download.next().await? {
            file.write_all(&bytes).await.map_err(failed)?;
        }
        file.flush().await.map_err(failed)?;
        tokio::fs::rename(&partial, path).await.map_err(failed)
    }
    .await;
    if saved.is_err() {
        // It may not exist.
        let _ = tokio::fs::remove_file(&partial).await;
    }
    saved
}
