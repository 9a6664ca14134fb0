//! Steps 2 to 7 of "Three regions". Only addresses and paths differ, and the test stands in for systemd.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use folkmoot_demo::supervisor::Process;

use super::{address_keys, blocks, commands, filled, free_addresses, refusal};
use crate::node::{Running, command, until};

const MANUAL: &str = include_str!("../../../../docs/operating/cluster.md");
const SERVICE: &str = include_str!("../../../../deploy/folkmoot.service");
const CONFIG: &str = "/etc/folkmoot/folkmoot.toml";

struct Machine {
    folder: PathBuf,
    at: Running,
    service: Option<Process>,
}

impl Machine {
    fn new(folder: PathBuf) -> Self {
        fs::create_dir(&folder).expect("a folder");
        let names = ["localhost".to_owned(), "127.0.0.1".to_owned()];
        let own = rcgen::generate_simple_self_signed(names).expect("a certificate");
        fs::write(folder.join("chat.pem"), own.cert.pem()).expect("written");
        fs::write(folder.join("chat.key"), own.signing_key.serialize_pem()).expect("written");
        Self {
            folder,
            at: free_addresses(),
            service: None,
        }
    }

    fn path(&self, name: &str) -> String {
        self.folder.join(name).display().to_string()
    }

    /// Writes a printed configuration. `values`: those that do not follow from the machine.
    fn configure(&self, printed: &str, values: &[(&'static str, String)]) {
        let mut all = address_keys(&self.at);
        all.extend_from_slice(values);
        all.push(("data", self.path("data")));
        all.push(("certificate", self.path("chat.pem")));
        all.push(("certificate_key", self.path("chat.key")));
        fs::write(self.path("folkmoot.toml"), filled(printed, &all)).expect("written");
    }

    fn command(&self, words: &[&str]) -> Command {
        let config = self.path("folkmoot.toml");
        let mut command = command();
        command
            .args(words.iter().map(|word| word.replace(CONFIG, &config)))
            // The machines share the ports and processors of one.
            .env("FOLKMOOT_ADMIN", &self.at.admin)
            .env("FOLKMOOT_LOCAL_HTTP", "off")
            .env("FOLKMOOT_SHARDS", "1");
        command
    }

    /// Runs a command with this input, which must succeed; returns what it has printed.
    fn run(&self, words: &[&str], input: &str) -> String {
        let typed = self.path("input");
        fs::write(&typed, input).expect("written");
        let typed = fs::File::open(typed).expect("the input");
        let output = self.command(words).stdin(typed).output().expect("it runs");
        assert!(output.status.success(), "{words:?}: {}", refusal(&output));
        String::from_utf8(output.stdout).expect("UTF-8")
    }

    fn start_service(&mut self) {
        let mut lines = SERVICE.lines();
        let line = lines.find_map(|line| line.strip_prefix("ExecStart="));
        let mut start = self.command(&commands(line.expect("a command"))[0]);
        let process = Process::start(start.stdout(Stdio::null()), &self.folder.join("log"));
        let process = self.service.insert(process.expect("the node runs"));
        let data = self.folder.join("data");
        self.at = until("a ready node", || {
            process.must_run().expect("the node runs");
            Running::read(&data).filter(Running::ready)
        });
    }
}

fn value_of(flag: &str, printed: &str) -> String {
    let mut words = printed.split_whitespace().skip_while(|word| *word != flag);
    words.nth(1).expect(flag).to_owned()
}

fn set_up(folder: &Path) -> [Machine; 3] {
    let [config, joining] = blocks(MANUAL, "Three regions", "toml")[..] else {
        panic!("steps 2 and 5 each have a configuration");
    };
    let [.., init, token, _, _] = blocks(MANUAL, "Three regions", "sh")[..] else {
        panic!("steps 3 to 6 each have commands");
    };
    let [mut eu, mut us, mut ap] = ["eu", "us", "ap"].map(|name| Machine::new(folder.join(name)));
    let url = format!("https://{}", eu.at.listen.replace("127.0.0.1", "localhost"));
    eu.configure(config, &[("url", url.clone())]);
    eu.run(&commands(init)[0], "");
    eu.start_service();
    for (machine, region) in [(&mut us, "us"), (&mut ap, "ap")] {
        let create = token.replace("--region us", &format!("--region {region}"));
        let printed = eu.run(&commands(&create)[0], "");
        let values = [
            ("url", url.clone()),
            ("region", region.to_owned()),
            ("join", value_of("--join", &printed)),
            ("token", value_of("--token", &printed)),
        ];
        machine.configure(&format!("{config}\n{joining}"), &values);
        machine.start_service();
    }
    [eu, us, ap]
}

#[test]
fn three_regions_start_as_the_manual_says() {
    let folder = tempfile::tempdir().expect("a folder");
    let [eu, _us, ap] = set_up(folder.path());
    let checks = blocks(MANUAL, "Three regions", "sh").pop();
    let checks = commands(checks.expect("step 6"));
    let [status, nodes, create, chat] = &checks[..] else {
        panic!("step 6 has four commands");
    };
    until("a healthy cluster that survives each loss", || {
        let shown = ap.command(status).output().expect("it runs").stdout;
        let shown = String::from_utf8_lossy(&shown);
        (shown.starts_with("healthy") && !shown.contains("not survived")).then_some(())
    });
    assert_eq!(ap.run(nodes, "").matches("alive").count(), 3);
    ap.run(create, "");
    assert!(ap.run(chat, "hello\n").contains("<ann> hello"));
    assert!(eu.run(&["owner"], "").contains("https://localhost:"));
}
