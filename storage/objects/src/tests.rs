use std::ops::Range;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use futures_util::stream::TryStreamExt;
use object_store::ObjectStoreExt;
use object_store::client::{
    HttpClient, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
};
use object_store::memory::InMemory;

use super::deadlines::WithDeadlines;
use super::transfer::{PART, Transfers, part_size};
use super::{Bucket, Name, ObjectError, Objects, ROLE_VARIABLES, builder_with_role};

#[tokio::test]
async fn a_folder_keeps_objects() -> Result<(), ObjectError> {
    let folder = tempfile::tempdir()?;
    let objects = Objects::in_folder(folder.path())?;
    objects.put("7/small", "hello").await?;
    let file = folder.path().join("uploads");
    std::fs::create_dir(&file)?;
    let file = file.join("x");
    std::fs::write(&file, "0123456789")?;
    objects.put_file("7/ab/large", &file).await?;
    assert!(!file.exists());
    assert_eq!(objects.read("7/ab/large", 2..5).await?, "234");
    assert_eq!(objects.read("7/ab/large", 8..20).await?, "89");
    assert!(objects.read("7/ab/large", 10..20).await.is_err());
    assert_eq!(objects.read("7/no", 0..1).await, Err(ObjectError::NotFound));
    objects.copy("7/ab/large", "7/copy", 10).await?;
    objects.delete("7/ab/large").await?;
    objects.delete("7/ab/large").await?;
    assert_eq!(objects.get("7/copy").await?, "0123456789");
    assert_eq!(objects.get("7/ab/large").await, Err(ObjectError::NotFound));
    let mut names: Vec<String> = objects
        .list("7")
        .map_ok(|one| one.name)
        .try_collect()
        .await?;
    names.sort();
    assert_eq!(names, ["7/copy", "7/small"]);
    Ok(())
}

/// A server that answers after so many seconds.
#[derive(Debug)]
struct AnswersAfter(u64);

#[async_trait]
impl HttpService for AnswersAfter {
    async fn call(&self, _: HttpRequest) -> Result<HttpResponse, HttpError> {
        tokio::time::sleep(Duration::from_secs(self.0)).await;
        Ok(HttpResponse::new(Bytes::from("done").into()))
    }
}

#[tokio::test(start_paused = true)]
async fn a_large_request_may_take_longer_than_a_small_one() {
    let send = async |bytes: u64, seconds| {
        let client = WithDeadlines(HttpClient::new(AnswersAfter(seconds)));
        let request = HttpRequest::new(vec![0; bytes as usize].into());
        let answer = client.call(request).await.map_err(|error| error.kind())?;
        let body = answer.into_body().bytes().await;
        body.map_err(|error| error.kind())
    };
    assert_eq!(send(PART, 400).await, Ok("done".into()));
    assert_eq!(send(100, 400).await, Err(HttpErrorKind::Timeout));
    assert_eq!(send(PART, 4_000).await, Err(HttpErrorKind::Timeout));
}

#[tokio::test]
async fn parts_arrive_in_order_or_not_at_all() -> Result<(), ObjectError> {
    let (store, transfers) = (InMemory::new(), Transfers::default());
    let parts = [1, 2, 3, 4, 5].map(|byte| vec![byte; PART as usize]);
    let all = Bytes::from(parts.concat());
    for size in [0, PART, 4 * PART + 1] {
        let read = |range: Range<u64>| {
            std::future::ready(Ok(all.slice(range.start as usize..range.end as usize)))
        };
        let name = Name::from("whole");
        transfers.send(&store, &name, size, read).await?;
        assert!(store.get(&name).await?.bytes().await? == all[..size as usize]);
    }
    let breaks = |range: Range<u64>| {
        std::future::ready(match range.start {
            0 => Ok(all.slice(..PART as usize)),
            _ => Err(ObjectError::Full),
        })
    };
    let name = Name::from("broken");
    let result = transfers.send(&store, &name, 2 * PART, breaks).await;
    assert_eq!(result, Err(ObjectError::Full));
    assert!(store.get(&name).await.is_err());
    Ok(())
}

#[test]
fn no_object_has_more_parts_than_s3_accepts() {
    for size in [1_u64, 83_886_080_001, 200_000_000_000, 5_000_000_000_000] {
        assert!(size.div_ceil(part_size(size)) <= 10_000, "{size}");
        assert!(part_size(size) >= 5 * 1024 * 1024, "{size}");
    }
}

#[test]
fn the_bucket_can_stand_before_the_host() {
    let endpoint = |is_in_host| {
        let bucket = Bucket {
            name: "files".into(),
            endpoint: Some("https://oss.example.org/".into()),
            is_in_host,
            ..Bucket::default()
        };
        bucket.full_endpoint().unwrap_or_default()
    };
    assert_eq!(endpoint(true), "https://files.oss.example.org");
    assert_eq!(endpoint(false), "https://oss.example.org");
}

#[test]
fn the_environment_gives_the_keys_of_a_role_but_no_other_server() {
    let builder = builder_with_role(|name| Some(name.to_owned()));
    let value = |name: &str| builder.get_config_value(&name.to_lowercase().parse().unwrap());
    for name in ROLE_VARIABLES {
        assert_eq!(value(name).as_deref(), Some(name));
    }
    assert_eq!(value("AWS_ENDPOINT_URL"), None);
    assert_eq!(value("AWS_ENDPOINT_URL_S3"), None);
}

#[test]
fn values_that_fit_into_no_request_are_refused() {
    let opens = |endpoint: &str, name: &str, region: &str, key_id: &str| {
        let bucket = Bucket {
            endpoint: (!endpoint.is_empty()).then(|| endpoint.to_owned()),
            name: name.to_owned(),
            region: region.to_owned(),
            key_id: key_id.to_owned(),
            ..Bucket::default()
        };
        bucket.check().is_ok()
    };
    let (endpoint, region) = ("http://[::1]:9000/s3/", "eu-west-1");
    assert!(opens(endpoint, "tenant:My_files.2", region, "a/b+c"));
    assert!(opens("HTTPS://s3.example.org", "files/chat", "", "key"));
    assert!(opens("", "files", region, "key") && !opens("", "files", "eu:west", "key"));
    for wrong in [
        "127.0.0.1:9000",
        "localhost:9000",
        "s3://files",
        "http://",
        "http://a/b c",
        "http://a:b",
    ] {
        assert!(!opens(wrong, "files", region, "key"), "{wrong}");
    }
    assert!(!opens(endpoint, "my files", region, "key"));
    assert!(!opens(endpoint, "files", "é", "key"));
    assert!(!opens(endpoint, "files", region, "key\n"));
}
