//! Checks the disk and the limits of the process.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;
use std::time::{Duration, Instant};

use folkmoot_node_core::boot::Running;
use folkmoot_node_core::file_budget::FileBudget;
use rustix::fs::statvfs;
use rustix::process::{Resource, getrlimit};

use super::Check;

/// Percentage of free space below which the disk counts as nearly full.
const FREE_PERCENT_MIN: u64 = 10;
/// Number of synced test writes, whose median duration is reported.
const WRITES: usize = 5;
/// Duration above which a synced write counts as slow. Each commit waits for one such write.
const SLOW_WRITE: Duration = Duration::from_millis(20);
/// Minimum limit on open files that is enough for a server.
const OPEN_FILES_MIN: u64 = 16_384;

pub(super) async fn disk(running: &Running) -> [Check; 2] {
    let data = running.data_folder().to_owned();
    let writes = tokio::task::spawn_blocking(move || synced_write(&data)).await;
    let writes = writes.unwrap_or_else(|error| Err(io::Error::other(error)));
    [check_disk_space(running), check_disk_speed(writes)]
}

fn check_disk_space(running: &Running) -> Check {
    let data = running.data_folder();
    let disk = match statvfs(data) {
        Ok(disk) => disk,
        Err(error) => return Check::unknown("disk", format!("cannot measure the disk: {error}")),
    };
    let gb = |blocks: u64| blocks.saturating_mul(disk.f_frsize) as f64 / 1e9;
    let (free, size) = (gb(disk.f_bavail), gb(disk.f_blocks));
    let finding = format!("{free:.1} of {size:.1} GB are free");
    let next = format!("free some space in {}, or drain the node", data.display());
    if disk.f_bavail < disk.f_blocks / 100 * FREE_PERCENT_MIN {
        let check = Check::warning("disk", finding);
        check
            .so("a shard refuses new messages unless most of its voters have more than `reserve_mb` free")
            .next(next)
    } else {
        Check::good("disk", finding)
    }
}

fn check_disk_speed(write: io::Result<Duration>) -> Check {
    match write {
        Err(error) => Check::bad("disk", format!("a write to the data folder fails: {error}"))
            .so("the node stops at its next failed write")
            .next("sudo dmesg | tail"),
        Ok(time) => {
            let finding = format!("a synced write takes {:.1} ms", time.as_secs_f64() * 1e3);
            match time > SLOW_WRITE {
                false => Check::good("disk", finding),
                true => Check::warning("disk", finding)
                    .so("each message waits at least as long")
                    .next("move the data folder to a local SSD"),
            }
        }
    }
}

/// Returns the median duration of [`WRITES`] small synced writes in the folder `data`.
fn synced_write(data: &Path) -> io::Result<Duration> {
    let path = data.join("doctor.tmp");
    let mut file = File::create(&path)?;
    // Unlink the file while it is open, so that nothing is left behind.
    let _ = fs::remove_file(&path);
    let mut times = [Duration::ZERO; WRITES];
    for time in &mut times {
        let began = Instant::now();
        file.write_all(&[0; 4_096])?;
        file.sync_data()?;
        *time = began.elapsed();
    }
    times.sort_unstable();
    Ok(times[WRITES / 2])
}

/// Checks that the limit on open files is enough for `sessions` clients over TCP.
pub(super) fn open_files(sessions: usize) -> Check {
    let Some(limit) = getrlimit(Resource::Nofile).current else {
        return Check::good("files", "the node may open any number of files");
    };
    let clients = FileBudget::of(limit).sessions;
    let finding = format!(
        "the node may open {limit} files, enough for {clients} clients over TCP; `sessions` is {sessions}"
    );
    match limit < OPEN_FILES_MIN || clients < sessions {
        false => Check::good("files", finding),
        true => Check::warning("files", finding)
            .so("each client over TCP takes one, and further clients cannot connect")
            .next(format!(
                "sudo systemctl edit folkmoot, and set LimitNOFILE={}",
                (2 * sessions).max(1 << 20)
            )),
    }
}
