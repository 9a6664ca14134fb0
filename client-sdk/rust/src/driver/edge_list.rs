//! The edges that a client knows, in the order in which it tries them.

/// The edges of a client. If the application named the cluster instead of its edges, the current
/// edge recommends others, and these come first.
#[derive(Debug)]
pub(crate) struct EdgeList {
    /// The edges that the application has configured.
    configured: Vec<String>,
    /// Whether the client follows recommendations.
    pub(crate) follows: bool,
    order: Vec<String>,
}

impl EdgeList {
    /// Creates the list. `remembered` holds the best edges of an earlier session, which come first.
    pub(crate) fn new(configured: Vec<String>, follows: bool, remembered: Vec<String>) -> Self {
        let mut list = Self {
            configured,
            follows,
            order: Vec::new(),
        };
        list.recommend(remembered);
        list
    }

    /// Puts these edges first in the order of attempts, before the configured ones.
    pub(crate) fn recommend(&mut self, edges: Vec<String>) {
        self.order = edges;
        for edge in &self.configured {
            if !self.order.contains(edge) {
                self.order.push(edge.clone());
            }
        }
    }

    /// All edges, in the order in which to try them.
    pub(crate) fn all(&self) -> &[String] {
        &self.order
    }

    /// Moves the first edge to the end of the list, after it has failed.
    pub(crate) fn first_failed(&mut self) {
        if !self.order.is_empty() {
            self.order.rotate_left(1);
        }
    }

    /// Tries this edge first, because the client uses it now.
    pub(crate) fn use_first(&mut self, edge: &str) {
        if let Some(at) = self.order.iter().position(|known| known == edge) {
            self.order.rotate_left(at);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(names: &[&str]) -> Vec<String> {
        names.iter().map(|name| (*name).to_owned()).collect()
    }

    #[test]
    fn edges_take_turns() {
        let mut edges = EdgeList::new(list(&["a", "b", "c"]), false, Vec::new());
        edges.first_failed();
        assert_eq!(edges.all(), ["b", "c", "a"]);
        edges.use_first("a");
        assert_eq!(edges.all(), ["a", "b", "c"]);
        edges.use_first("unknown");
        assert_eq!(edges.all(), ["a", "b", "c"]);
    }

    #[test]
    fn the_name_of_the_cluster_is_the_last_resort() {
        let mut edges = EdgeList::new(list(&["cluster"]), true, list(&["old"]));
        assert_eq!(edges.all(), ["old", "cluster"]);
        edges.recommend(list(&["near", "far"]));
        assert_eq!(edges.all(), ["near", "far", "cluster"]);
        edges.recommend(Vec::new());
        assert_eq!(edges.all(), ["cluster"]);
    }
}
