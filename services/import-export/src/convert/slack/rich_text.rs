//! Rewrites the rarer parts of Slack's rich text as the common ones that the converter to Markdown
//! reads, so that none of their words, addresses and numbers are lost.

use serde_json::{Value, json};

use crate::json::{list, text};

/// The largest `indent` of a list in Slack.
const DEPTH_MAX: u64 = 8;

/// Rewrites all rich text in a message or an attachment. `written` is its `text`, which alone has
/// the names of user groups. The recursion is safe, because the parser has limited the depth.
pub(super) fn simplify(part: &mut Value, written: &str) {
    let kind = text(&part["type"]).to_owned();
    for field in ["blocks", "elements", "rows"] {
        if let Some(inner) = part.get_mut(field) {
            simplify(inner, written);
        }
    }
    for item in part.as_array_mut().into_iter().flatten() {
        simplify(item, written);
    }
    let Some(elements) = part.get_mut("elements").and_then(Value::as_array_mut) else {
        return;
    };
    let is_code = match kind.as_str() {
        "rich_text" => return join_lists(elements),
        "rich_text_section" | "rich_text_quote" => false,
        "rich_text_preformatted" => true,
        _ => return,
    };
    for element in elements.iter_mut().filter(|element| element.is_object()) {
        if let Some(words) = words(element, written, is_code) {
            element["text"] = words.into();
            element["type"] = "text".into();
        }
        // Dates, and mentions of messages, files and canvases, can have an address too.
        if element["url"].is_string() && element["type"] != "emoji" {
            element["type"] = "link".into();
        }
    }
}

/// The words of an element that the converter would drop or show by its id.
fn words(element: &Value, written: &str, is_code: bool) -> Option<String> {
    let field = |name: &str| text(&element[name]);
    Some(match field("type") {
        "color" => field("value").to_owned(),
        "team" => format!("@{}", field("team_id")),
        "date" if is_code || element["url"].is_string() => field("fallback").to_owned(),
        "usergroup" => {
            let id = field("usergroup_id");
            format!("@{}", handle(written, id).unwrap_or(id))
        }
        "user" if is_code => format!("@{}", field("user_id")),
        "channel" if is_code => format!("#{}", field("channel_id")),
        "broadcast" if is_code => format!("@{}", field("range")),
        "emoji" if is_code => format!(":{}:", field("name")),
        "emoji" if folkmoot_api::slack_emoji(field("name")).is_none() => {
            let points = field("unicode").split('-');
            let signs = points.map(|point| char::from_u32(u32::from_str_radix(point, 16).ok()?));
            signs.collect::<Option<String>>()?
        }
        "text" | "link" => return None,
        _ => element["label"].as_str()?.to_owned(),
    })
}

/// Finds the name of a user group in a text with `<!subteam^ID|@NAME>`.
fn handle<'a>(written: &'a str, id: &str) -> Option<&'a str> {
    let (_, rest) = written.split_once(&format!("<!subteam^{id}|"))?;
    Some(rest.split_once('>')?.0.trim_start_matches('@'))
}

/// Slack writes a nested list as a run of flat ones, each with its `indent`, and with an `offset`
/// if it continues a numbering. This replaces each run with one block of Markdown.
fn join_lists(elements: &mut Vec<Value>) {
    let is_list = |element: &Value| element["type"] == "rich_text_list";
    let runs = elements.chunk_by(|a, b| is_list(a) && is_list(b));
    let joined = runs.map(|run| match is_list(&run[0]) {
        true => json!({ "type": "markdown", "text": lists_in_markdown(run) }),
        false => run[0].clone(),
    });
    *elements = joined.collect();
}

fn lists_in_markdown(run: &[Value]) -> String {
    let (mut lines, mut deepest) = (String::new(), 0);
    for flat in run {
        let number = |field: &str| flat[field].as_u64().unwrap_or(0);
        // Markdown would show an item that skips a level as code.
        let depth = number("indent").min(deepest).min(DEPTH_MAX);
        deepest = depth + 1;
        let quote = if number("border") > 0 { "> " } else { "" };
        let start = quote.to_owned() + &"    ".repeat(depth as usize);
        for (position, item) in (1..).zip(list(&flat["elements"])) {
            let bullet = match flat["style"] == "ordered" {
                true => format!("{}.", number("offset").saturating_add(position)),
                false => "-".to_owned(),
            };
            let words = folkmoot_api::slack_markdown(&json!({ "blocks": [item] }));
            lines += &format!("{start}{bullet} {words}\n");
        }
    }
    lines
}
