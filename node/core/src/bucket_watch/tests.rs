use super::*;

/// A store that can be listed, and that takes no trial of node 1: a folder has that name.
fn refusing_writes() -> (tempfile::TempDir, Objects) {
    let folder = tempfile::tempdir().unwrap();
    std::fs::create_dir_all(folder.path().join("runs/trial-1/taken")).unwrap();
    let objects = Objects::in_folder(folder.path()).unwrap();
    (folder, objects)
}

#[tokio::test]
async fn a_trial_leaves_no_object() {
    let folder = tempfile::tempdir().unwrap();
    let objects = Objects::in_folder(folder.path()).unwrap();
    assert_eq!(try_out(&objects, Some(NodeId(1))).await, Ok(()));
    assert_eq!(
        objects.get("runs/trial-1").await,
        Err(ObjectError::NotFound)
    );
}

#[tokio::test]
async fn a_trial_without_a_writer_only_lists() {
    let (_folder, objects) = refusing_writes();
    assert_eq!(try_out(&objects, None).await, Ok(()));
}

#[tokio::test]
async fn the_first_trial_finds_a_store_that_refuses_only_writes() {
    let (_folder, objects) = refusing_writes();
    let watch = BucketWatch::default();
    let first = async {
        while watch.last().is_none() {
            sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::select! {
        () = watch.watch(&objects, || Some(NodeId(1))) => {}
        () = first => {}
    }
    assert!(watch.failure().unwrap().starts_with("cannot write: "));
}

#[test]
fn a_reason_is_one_line_that_ends_with_the_code_of_the_server() {
    let answer = "403\n<Code>SignatureDoesNotMatch</Code><Request>token</Request>";
    assert_eq!(
        reason("list", &ObjectError::Failed(answer.to_owned())),
        "cannot list: 403 <Code>SignatureDoesNotMatch</Code>"
    );
}
