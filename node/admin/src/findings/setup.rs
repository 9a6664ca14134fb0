//! Advice about what a new server still lacks.

use super::finding::{Area, Finding};
use crate::survey::Survey;

pub(super) fn of(survey: &Survey) -> Vec<Finding> {
    let lack =
        |kind, text: &str, meaning: &str| Finding::new(Area::Setup, kind, text, meaning).advice();
    if survey.is_development {
        let meaning =
            "This is a development cluster: only this machine reaches it, and no node can join.";
        let command = "folkmoot start --url https://chat.example.org --data NEW_FOLDER";
        return vec![lack("development", "Start a real server", meaning).next(command)];
    }
    let (placement, mut lacks) = (&survey.placement, Vec::new());
    let join = "folkmoot token create";
    match placement.nodes_with_votes().count() {
        1 => {
            let meaning = "All messages are on one disk. With three nodes, the chat survives the loss of one.";
            lacks.push(lack("second_node", "Add a second node", meaning).next(join));
        }
        2 => {
            let meaning = "Two nodes share the load, but only three survive the loss of one.";
            lacks.push(lack("third_node", "Add a third node", meaning).next(join));
        }
        _ => {}
    }
    let has_location = |name: &str| {
        let mut nodes = placement.nodes().filter(|(_, node)| node.region == name);
        nodes.any(|(id, _)| !survey.has_answered(id) || survey.located.contains(&id))
    };
    let mut nodes = placement.nodes();
    if placement.regions().count() > 1 && !nodes.all(|(_, node)| has_location(&node.region)) {
        let meaning = "Set `location` on a node of each region: it leads new users to the nearest one, and puts it on the map.";
        lacks.push(lack("location", "Say where the regions are", meaning));
    }
    lacks
}
