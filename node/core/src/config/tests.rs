use std::path::Path;
use std::time::Duration;

use super::{Config, ConfigError, Layers};
use folkmoot_edge::{DailyLimits, UserLimits};
use folkmoot_ops::Kind;

fn layers(
    toml: &str,
    environment: &[(&str, &str)],
    flags: &[(&'static str, &str)],
) -> Result<Config, ConfigError> {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("folkmoot.toml");
    std::fs::write(&path, toml).expect("a file");
    Config::load(Layers {
        file: Some(path),
        environment: environment
            .iter()
            .map(|(k, v)| ((*k).into(), (*v).into()))
            .collect(),
        flags: flags.iter().map(|(k, v)| (*k, (*v).to_owned())).collect(),
    })
}

#[test]
fn the_error_of_an_invalid_file_names_the_line_but_does_not_quote_it() {
    let text = "name = \"a\"\njwt_secret = \"not to be seen\n";
    let error = layers(text, &[], &[]).expect_err("invalid").to_string();
    assert!(
        error.contains("line 2") && !error.contains("not to be seen"),
        "{error}"
    );
}

#[test]
fn the_error_of_an_invalid_file_names_a_character_that_editors_hide() {
    for (line, expected) in [
        ("region\u{a0}= 'eu'", "column 7: a no-break space (U+00A0)"),
        ("region = 'eu'\u{200b}", "column 14: an invisible character"),
        ("region = “eu”", "column 10: a typographic quote (U+201C)"),
        ("region =\u{3000}'eu'", "column 9: a special space"),
    ] {
        let error = layers(&format!("name = 'a'\n{line}\n"), &[], &[]).expect_err("invalid");
        let error = error.to_string();
        assert!(error.contains(&format!("line 2, {expected}")), "{error}");
    }
    let error = layers("app_title = 'a\u{a0}b' x # \u{a0}", &[], &[]).expect_err("invalid");
    assert!(!error.to_string().contains("U+00A0"), "{error}");
}

#[test]
fn an_empty_text_is_the_default() {
    let text = "app_title = ''\nlocal_http = ''\nshards = 8\njoin = 'a:1'\n";
    let config = layers(text, &[], &[("shards", ""), ("join", "")]).expect("valid");
    assert_eq!(config.text("app_title"), "Folkmoot");
    assert_eq!(config.text("shards"), "1");
    assert_eq!(config.optional("join"), None);
    assert!(!config.is_set("local_http"));
    layers("", &[], &[("app_title", &"ழ".repeat(64))]).expect("64 letters");
}

#[test]
fn the_error_of_an_invalid_region_names_the_key() {
    let config = layers("", &[], &[("region", "ｅｕ")]).expect("only new nodes use it");
    let error = config.new_region().expect_err("not ASCII").to_string();
    assert!(error.starts_with("--region: `region`"), "{error}");
}

#[test]
fn the_admin_login_can_be_turned_off_only_on_loopback() {
    let login = |admin, login| {
        layers("", &[], &[("admin", admin), ("admin_login", login)])?.admin_login(Kind::Cluster)
    };
    assert!(!login("127.0.0.1:1", "off").expect("valid"));
    assert!(login("0.0.0.0:1", "on").expect("valid"));
    assert!(login("0.0.0.0:1", "off").is_err());
    assert!(login("127.0.0.1:1", "yes").is_err());
}

#[test]
fn only_a_development_cluster_on_loopback_has_no_admin_login_by_default() {
    let login = |kind, key, value| {
        let config = layers("", &[], &[(key, value)]).expect("valid");
        config.admin_login(kind).expect("valid")
    };
    assert!(!login(Kind::Development, "admin", "[::1]:1"));
    assert!(login(Kind::Cluster, "admin", "[::1]:1"));
    for admin in ["0.0.0.0:1", "[::]:1", "10.0.0.5:1"] {
        assert!(login(Kind::Development, "admin", admin), "{admin}");
    }
    assert!(login(Kind::Development, "url", "https://chat.example.org"));
    let secret = "the secret with which a shop signs its tokens";
    assert!(login(Kind::Development, "jwt_secret", secret));
}

#[test]
fn the_packaged_configuration_has_a_login() {
    let packaged = include_str!("../../../../deploy/debian/folkmoot.toml");
    let config = layers(packaged, &[], &[]).expect("valid");
    assert!(config.admin_login(Kind::Development).expect("valid"));
    assert_eq!(config.text("log_format"), "json");
}

#[test]
fn flags_override_the_environment_then_the_file_then_the_defaults() {
    let config = layers(
        "region = 'file'\nname = 'file'\nlog = 'file'\n",
        &[
            ("FOLKMOOT_NAME", "env"),
            ("FOLKMOOT_LOG", "env"),
            ("HOME", "x"),
        ],
        &[("log", "flag")],
    )
    .expect("a valid configuration");
    assert_eq!(config.text("follow"), "active");
    assert_eq!(config.text("region"), "file");
    assert_eq!(config.text("name"), "env");
    assert_eq!(config.text("log"), "flag");
    assert!(!config.is_set("follow"));
    assert!(config.is_set("region"));
}

#[test]
fn the_error_of_an_unknown_key_suggests_a_similar_key() {
    let error = layers("advertize = '1.2.3.4:5'\n", &[], &[]).expect_err("unknown");
    assert!(
        error.to_string().contains("did you mean `advertise`?"),
        "{error}"
    );
    let error = layers("", &[("FOLKMOOT_REGOIN", "x")], &[]).expect_err("unknown");
    assert!(error.to_string().contains("FOLKMOOT_REGOIN"), "{error}");
    assert!(error.to_string().contains("`region`"), "{error}");
}

#[test]
fn a_secret_can_come_from_a_file_and_is_never_printed() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("token");
    std::fs::write(&path, "hush\n").expect("a file");
    let config = layers(
        "",
        &[("FOLKMOOT_TOKEN_FILE", path.to_str().expect("utf-8"))],
        &[],
    )
    .expect("a valid configuration");
    assert_eq!(config.text("token"), "hush");
    assert!(!format!("{config:?}").contains("hush"));
}

#[test]
fn the_error_of_an_invalid_value_names_its_origin() {
    let error = layers("", &[("FOLKMOOT_LISTEN", "here")], &[]).expect_err("not an address");
    assert!(error.to_string().contains("FOLKMOOT_LISTEN"), "{error}");
    let error = layers("voters = 2\n", &[], &[]).expect_err("1 or 3");
    assert!(error.to_string().contains("1 or 3"), "{error}");
}

/// Kubernetes sets the first ones for services called `folkmoot` and `folkmoot-admin`.
#[test]
fn variables_of_others_do_not_stop_the_node() {
    let config = layers(
        "",
        &[
            ("FOLKMOOT_PORT", "tcp://10.0.0.11:7443"),
            ("FOLKMOOT_SERVICE_HOST", "10.0.0.11"),
            ("FOLKMOOT_SERVICE_PORT_HTTPS", "7443"),
            ("FOLKMOOT_PORT_7443_UDP_ADDR", "10.0.0.11"),
            ("FOLKMOOT_ADMIN_SERVICE_PORT", "7445"),
            ("FOLKMOOT_ADMIN_PORT", "tcp://10.0.0.12:7445"),
            ("FOLKMOOT_VERSION", "1.2"),
            ("FOLKMOOT_API", "https://chat.example.org"),
            ("FOLKMOOT_CONFIG", "/etc/folkmoot.toml"),
        ],
        &[],
    );
    let config = config.expect("a valid configuration");
    assert_eq!(config.text("admin"), "127.0.0.1:7445");
    let notes = config.notes().join("\n");
    assert!(notes.contains("FOLKMOOT_VERSION"), "{notes}");
    assert_eq!(config.notes().len(), 2, "{notes}");
}

#[test]
fn a_variable_that_is_not_utf_8_matters_only_for_a_key() {
    use std::ffi::OsStr;
    use std::os::unix::ffi::OsStrExt;
    let odd = OsStr::from_bytes(b"\xff");
    let load = |name: &OsStr| {
        Config::load(Layers {
            environment: vec![(name.to_owned(), odd.to_owned())],
            ..Layers::default()
        })
    };
    load(odd).expect("the variable of another program");
    load(OsStr::new("LS_COLORS")).expect("the variable of another program");
    let error = load(OsStr::new("FOLKMOOT_NAME")).expect_err("not text");
    assert!(error.to_string().contains("FOLKMOOT_NAME"), "{error}");
}

/// As `docker run --env-file` and Compose pass them.
#[test]
fn empty_variables_are_not_set_and_quotes_around_a_value_are_ignored() {
    let variables = [
        ("FOLKMOOT_REGION", ""),
        ("FOLKMOOT_TOKEN", "\"\""),
        ("FOLKMOOT_NAME", "\"eu-1\""),
        ("FOLKMOOT_LISTEN", "'127.0.0.1:1'\r"),
        ("FOLKMOOT_JWT_SECRET", "'secret'"),
    ];
    let config = layers("region = 'eu'\n", &variables, &[]).expect("a valid configuration");
    assert_eq!(config.text("region"), "eu");
    assert_eq!(config.optional("token"), None);
    assert_eq!(config.text("name"), "eu-1");
    assert_eq!(config.text("listen"), "127.0.0.1:1");
    // The application that signs the tokens may use the same variable.
    assert_eq!(config.text("jwt_secret"), "'secret'");
    assert!(config.notes()[0].contains("FOLKMOOT_JWT_SECRET"));
    for key in ["data", "region"] {
        let error = layers("", &[], &[(key, "")]).expect_err("empty");
        assert!(error.to_string().contains(key), "{error}");
    }
}

#[test]
fn paths_begin_at_the_home_folder_or_at_the_folder_of_their_file() {
    let home = std::env::home_dir().expect("a home folder");
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("folkmoot.toml");
    std::fs::write(folder.path().join("secret"), "hush\n").expect("a file");
    let text = "data = 'data'\ntoken_file = 'secret'\ncertificate = '~/a.pem'\ncertificate_key = '/a.key'\n";
    std::fs::write(&file, text).expect("a file");
    let load = |flags| {
        let file = Some(file.clone());
        Config::load(Layers {
            file,
            flags,
            ..Layers::default()
        })
        .expect("a valid configuration")
    };
    let config = load(Vec::new());
    assert_eq!(Path::new(config.text("data")), folder.path().join("data"));
    assert_eq!(config.text("token"), "hush");
    assert_eq!(Path::new(config.text("certificate")), home.join("a.pem"));
    assert_eq!(config.text("certificate_key"), "/a.key");
    let config = load(vec![("data", "~/chat".to_owned())]);
    assert_eq!(Path::new(config.text("data")), home.join("chat"));
    let config = load(vec![("data", "chat".to_owned())]);
    assert_eq!(config.text("data"), "chat");
}

#[test]
fn a_certificate_and_its_key_need_each_other() {
    for (key, other) in [
        ("certificate", "certificate_key"),
        ("certificate_key", "certificate"),
    ] {
        let error = layers("", &[], &[(key, "/a.pem")]).expect_err("incomplete");
        assert!(error.to_string().contains(&format!("`{other}`")), "{error}");
    }
}

#[test]
fn a_list_can_be_an_array_or_text_with_commas() {
    let config =
        layers("join = ['127.0.0.1:1', '127.0.0.1:2']\n", &[], &[]).expect("a valid configuration");
    assert_eq!(config.joins().expect("addresses").len(), 2);
}

#[test]
fn streams_and_templates_have_their_default_limits_unless_they_are_set() {
    use folkmoot_wire::limits::push_templates::SETTING_BYTES;
    use folkmoot_wire::limits::streamed::StreamLimits;

    let limits = |text: &str| {
        let config = layers(text, &[], &[]).expect("a valid configuration");
        let streams = config.stream_limits().expect("numbers");
        (streams, config.push_templates_bytes().expect("a number"))
    };
    assert_eq!(limits(""), (StreamLimits::default(), SETTING_BYTES));
    let text = "user_streams = 3\nnode_streams = 4\nstream_text_kib = 2\n\
                stream_pause_seconds = 5\npush_templates_kib = 512\n";
    let set = StreamLimits {
        of_user: 3,
        of_edge: 4,
        request_bytes: 2_048,
        request_pause: Duration::from_secs(5),
    };
    assert_eq!(limits(text), (set, 512 * 1024));
    for wrong in [("push_templates_kib", "513"), ("node_streams", "0")] {
        assert!(layers("", &[], &[wrong]).is_err(), "{wrong:?}");
    }
}

#[test]
fn batches_and_lists_have_their_default_limits_unless_they_are_set() {
    use folkmoot_api::BatchLimits;
    use folkmoot_wire::limits::conversations::LISTED;

    let limits = |text: &str| {
        let config = layers(text, &[], &[]).expect("a valid configuration");
        let batches = config.batch_limits().expect("numbers");
        (batches, config.listed_conversations().expect("a number"))
    };
    assert_eq!(limits(""), (BatchLimits::default(), LISTED));
    let text = "api_batch_users = 1000\napi_batch_messages = 2\nlisted_conversations = 3\n";
    let set = BatchLimits {
        users: 1_000,
        messages: 2,
    };
    assert_eq!(limits(text), (set, 3));
    for wrong in [
        ("api_batch_users", "1001"),
        ("api_batch_messages", "501"),
        ("listed_conversations", "0"),
    ] {
        assert!(layers("", &[], &[wrong]).is_err(), "{wrong:?}");
    }
}

#[test]
fn user_limits_have_the_defaults_of_the_edge_unless_they_are_set() {
    let config = layers("", &[], &[]).expect("a valid configuration");
    assert_eq!(
        config.user_limits().expect("numbers"),
        UserLimits::default()
    );
    let text = "sends_per_second = 7\nwork_ms = 5\nuser_sessions = 3\nmessages_daily_mb = 2\n\
                groups_daily = 4\nadds_daily = 6\nadded_daily = 8\nlookups_daily = 10\n";
    let config = layers(text, &[], &[("sends_burst", "9")]).expect("a valid configuration");
    let set = UserLimits {
        sends: (7, 9),
        work: Duration::from_millis(5),
        sessions: 3,
        daily: DailyLimits {
            bytes: 2_000_000,
            groups: 4,
            adds: 6,
            added: 8,
            lookups: 10,
        },
    };
    assert_eq!(config.user_limits().expect("numbers"), set);
    let error = layers("", &[], &[("sends_burst", "0")]).expect_err("not above 0");
    assert!(error.to_string().contains("above 0"), "{error}");
}

#[test]
fn windows_have_the_defaults_of_the_edge_unless_they_are_set() {
    use folkmoot_edge::{EdgeOptions, WindowOptions};
    let window = |config: Config| config.window().expect("numbers");
    let config = layers("", &[], &[]).expect("a valid configuration");
    assert_eq!(window(config), EdgeOptions::default().window);
    let text = "window_ms = 0\nwindow_entries = 3\n";
    let config = layers(text, &[], &[("window_bytes", "99")]).expect("a valid configuration");
    let expected = WindowOptions {
        time: Duration::ZERO,
        entries: 3,
        bytes: 99,
        ..WindowOptions::default()
    };
    assert_eq!(window(config), expected);
    for (key, value) in [
        ("window_ms", "1001"),
        ("window_entries", "0"),
        ("window_bytes", "0"),
    ] {
        let error = layers("", &[], &[(key, value)]).expect_err("an invalid value");
        assert!(error.to_string().contains(key), "{error}");
    }
}

#[test]
fn quic_sockets_are_bounded() {
    let config = |value| layers("", &[], &[("quic_sockets", value)]);
    assert_eq!(config("16").unwrap().quic_sockets().unwrap(), 16);
    for value in ["0", "17", "many"] {
        let error = config(value).expect_err("an invalid value");
        assert!(error.to_string().contains("from 1 to 16"), "{error}");
    }
}

#[test]
fn a_restored_node_takes_clients_although_the_writer_of_the_kit_took_none() {
    for (sessions, is_kept) in [("0", false), ("5000", true)] {
        let config = layers("", &[], &[("sessions", sessions)]).expect("valid");
        assert_eq!(config.portable().contains_key("sessions"), is_kept);
    }
}
