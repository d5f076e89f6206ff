//! Picture of a cluster's resources: where they run, and the orders and colocations between them.

mod layout;

use crate::render::text::clean;
use askama::Template;
use client::Style;
use layout::{Layout, Point};
use scheduler::constraint::{self, OrderSymmetry};
use scheduler::facts::{self, Facts, resource::Kind};
use scheduler::graph::Task;
use scheduler::index::{NodeIx, ResourceIx};
use scheduler::role::Role;
use scheduler::situation::{OrderKind, Situation};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use unicode_width::UnicodeWidthStr;

/// Maximum number of nodes to name in a box.
const MAX_NODES: usize = 4;

/// Height of a line of text, and width of a character, in pixels.
const LINE_HEIGHT: f64 = 18.0;
const CHARACTER_WIDTH: f64 = 7.5;

/// Distance between a text and the border of its box, in pixels.
const PADDING: f64 = 10.0;

/// Resources and the constraints between them. Members of a group or clone are in one box.
#[derive(Debug)]
pub struct Picture {
    boxes: Vec<ResourceBox>,
    /// Constraints, with the indexes of their boxes.
    links: BTreeMap<(usize, usize), Link>,
}

#[derive(Debug)]
struct ResourceBox {
    name: String,
    /// Text: the name, the nodes on which the resource runs, and the members of a group or clone.
    lines: Vec<String>,
    style: Style,
    /// Primitives and instances in the box, with their nodes.
    parts: Vec<(String, Vec<String>)>,
}

/// Constraints between the resources of two boxes.
#[derive(Debug, Default)]
struct Link {
    /// Text for the order, such as "then"; empty without one.
    order: String,
    /// Text for the colocation, such as "same node"; empty without one.
    place: String,
}

impl Picture {
    /// Draws the resources of a situation.
    pub fn new(situation: &Situation) -> Picture {
        let facts = &facts::read(situation);
        let shown: Vec<ResourceIx> =
            facts.all_resources().filter(|at| facts[*at].parent.is_none() && !facts[*at].removed).collect();
        let mut picture =
            Picture { boxes: shown.iter().map(|at| ResourceBox::new(facts, *at)).collect(), links: BTreeMap::new() };
        let ends = |from: ResourceIx, to: ResourceIx| {
            let position = |at| shown.iter().position(|it| *it == facts.top_level(at));
            Some((position(from)?, position(to)?)).filter(|(from, to)| from != to)
        };
        let constraints = constraint::resolve(facts);
        for order in constraints.orders.iter().filter(|order| order.symmetry != OrderSymmetry::Inverse) {
            let words = match (order.kind, order.first_task) {
                (OrderKind::Serialize, _) => "not at the same time",
                (OrderKind::Optional, _) if !order.mandatory => "then, if both start",
                (_, Task::Promote) => "then, once promoted",
                _ => "then",
            };
            ends(order.first, order.then).into_iter().for_each(|ends| picture.link(ends).order = words.to_owned());
        }
        for order in &constraints.gatherings {
            for (first, then) in order.firsts.iter().flat_map(|first| order.thens.iter().map(move |then| (first, then)))
            {
                let words = format!("then, with {} of {}", order.enough, order.firsts.len());
                ends(*first, *then).into_iter().for_each(|ends| picture.link(ends).order.clone_from(&words));
            }
        }
        for colocation in constraints.colocations.iter().filter(|colocation| !colocation.implied) {
            let score = colocation.score;
            let which = if score.value() < 0 { "other" } else { "same" };
            let place = colocation.node_attribute.as_deref().unwrap_or("node");
            let firm = if score.is_mandatory() || score.is_never() { "" } else { " if possible" };
            let ends = ends(colocation.primary, colocation.dependent);
            ends.into_iter().for_each(|ends| picture.link(ends).place = format!("{which} {place}{firm}"));
        }
        picture
    }

    /// Returns the link between two boxes, in any direction.
    fn link(&mut self, (from, to): (usize, usize)) -> &mut Link {
        let ends = if self.links.contains_key(&(to, from)) { (to, from) } else { (from, to) };
        self.links.entry(ends).or_default()
    }

    /// Returns the boxes and links.
    pub fn to_json(&self) -> Value {
        let resources = self.boxes.iter().map(|it| {
            let parts = it.parts.iter().map(|(name, nodes)| json!({ "name": name, "nodes": nodes }));
            json!({ "name": it.name, "parts": Value::from_iter(parts) })
        });
        let links = self.links.iter().map(|((from, to), link)| {
            let [order, colocation] = [&link.order, &link.place].map(|text| Some(text).filter(|it| !it.is_empty()));
            let [from, to] = [from, to].map(|at| &self.boxes[*at].name);
            json!({ "from": from, "to": to, "order": order, "colocation": colocation })
        });
        json!({ "resources": Value::from_iter(resources), "links": Value::from_iter(links) })
    }

    /// Returns the picture for Graphviz.
    pub fn to_dot(&self) -> String {
        let mut text = "digraph cluster {\n  node [shape=box, style=rounded, fontname=\"sans-serif\"]\n".to_owned();
        text += "  edge [fontname=\"sans-serif\", fontsize=10]\n";
        for ResourceBox { name, lines, style, .. } in &self.boxes {
            text += &format!("  {name:?} [label={:?}, color={:?}]\n", lines.join("\n"), colour(*style));
        }
        for ((from, to), link) in &self.links {
            let (from, to) = (&self.boxes[*from].name, &self.boxes[*to].name);
            let look = if link.order.is_empty() { ", dir=none, style=dashed" } else { "" };
            text += &format!("  {from:?} -> {to:?} [label={:?}{look}]\n", link.text());
        }
        text + "}\n"
    }

    /// Returns the picture as SVG.
    pub fn to_svg(&self) -> String {
        let size = |it: &ResourceBox| {
            let width = it.lines.iter().map(|line| line.width()).max().unwrap_or_default() as f64;
            (width * CHARACTER_WIDTH + 2.0 * PADDING, it.lines.len() as f64 * LINE_HEIGHT + PADDING)
        };
        let sizes: Vec<(f64, f64)> = self.boxes.iter().map(size).collect();
        let links: Vec<(usize, usize)> = self.links.keys().copied().collect();
        let Layout { size, corners, routes } = layout::arrange(&sizes, &links);
        let boxes = self.boxes.iter().zip(corners).zip(sizes).map(|((it, (x, y)), (width, height))| SvgBox {
            x,
            y,
            width,
            height,
            middle: x + width / 2.0,
            class: it.style.class(),
            colour: colour(it.style),
            lines: it
                .lines
                .iter()
                .zip(1..)
                .map(|(line, at)| (y + LINE_HEIGHT * f64::from(at), line.as_str()))
                .collect(),
        });
        let links = self.links.values().zip(&routes).zip(0..).map(|((link, route), number)| SvgLink {
            path: path(route),
            has_order: !link.order.is_empty(),
            text: link.text(),
            // In the middle of the first curve. Texts next to each other have different heights.
            at: ((route[0].0 + route[1].0) / 2.0, (route[0].1 + route[1].1) / 2.0 + f64::from(number % 2) * 14.0 - 5.0),
        });
        let template = Svg { width: size.0, height: size.1, boxes: boxes.collect(), links: links.collect() };
        template.render().expect("templates only write text")
    }
}

impl ResourceBox {
    fn new(facts: &Facts<'_>, at: ResourceIx) -> ResourceBox {
        let kind = match facts[at].kind {
            Kind::Primitive => "",
            Kind::Group => " (group)",
            Kind::Clone => " (clone)",
        };
        let mut has_failure = false;
        // Instances of a clone are one line.
        let mut members: Vec<(&str, Vec<String>)> = Vec::new();
        for part in facts.primitives(at).into_iter().map(|part| &facts[part]) {
            let name = part.base.split(':').next().unwrap_or_default();
            let promoted = |node: NodeIx| part.roles_on.contains(&(node, Role::Promoted));
            let remark = |node: NodeIx| match () {
                () if !facts[node].online => " (lost)",
                () if part.failed => " (failed)",
                () if promoted(node) => " (promoted)",
                () => "",
            };
            has_failure |= part.on.iter().any(|node| part.failed || !facts[*node].online);
            let place = |node: NodeIx| format!("{}{}", facts[node].name, remark(node));
            let places = part.on.iter().map(|node| place(*node));
            match members.iter_mut().find(|(known, _)| *known == name) {
                Some((_, known)) => known.extend(places),
                None => members.push((name, places.collect())),
            }
        }
        let running = members.iter().filter(|(_, places)| !places.is_empty()).count();
        let style = match running {
            _ if has_failure => Style::Bad,
            0 => Style::Dim,
            _ if running < members.len() => Style::Warn,
            _ => Style::Good,
        };
        let name = facts[at].id.clone();
        let mut lines = vec![format!("{name}{kind}")];
        let common = members.first().map(|(_, places)| places.clone()).unwrap_or_default();
        if members.iter().all(|(_, places)| *places == common) {
            lines.push(format_places(&common));
            lines.extend(members.iter().filter(|(member, _)| *member != name).map(|(member, _)| (*member).to_owned()));
        } else {
            lines.extend(members.iter().map(|(member, places)| format!("{member}: {}", format_places(places))));
        }
        let nodes = |part: ResourceIx| facts[part].on.iter().map(|on| facts[*on].name.to_string()).collect();
        let parts = facts.primitives(at).into_iter().map(|part| (facts[part].id.clone(), nodes(part))).collect();
        ResourceBox { name, parts, lines: lines.iter().map(|line| clean(line)).collect(), style }
    }
}

impl Link {
    fn text(&self) -> String {
        let parts = [self.order.as_str(), self.place.as_str()];
        parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", ")
    }
}

fn format_places(places: &[String]) -> String {
    match places.len() {
        0 => "stopped".to_owned(),
        1..=MAX_NODES => format!("on {}", places.join(", ")),
        number => format!("on {number} nodes"),
    }
}

/// Returns the colour of a border, the same as in the console.
fn colour(style: Style) -> &'static str {
    match style {
        Style::Good => "#1a7f4b",
        Style::Warn => "#a35f00",
        Style::Bad => "#c22f2f",
        Style::Head | Style::Dim => "#69737c",
    }
}

/// Returns a curve through these points, for the attribute `d` of a path. It leaves and reaches each point vertically.
fn path(route: &[Point]) -> String {
    let curve = |ends: &[Point]| {
        let ((x, y), (next_x, next_y)) = (ends[0], ends[1]);
        let middle = (y + next_y) / 2.0;
        format!(" C{x:.1} {middle:.1} {next_x:.1} {middle:.1} {next_x:.1} {next_y:.1}")
    };
    format!("M{:.1} {:.1}", route[0].0, route[0].1) + &route.windows(2).map(curve).collect::<String>()
}

#[derive(Template)]
#[template(path = "picture.svg", escape = "html")]
struct Svg<'a> {
    width: f64,
    height: f64,
    boxes: Vec<SvgBox<'a>>,
    links: Vec<SvgLink>,
}

struct SvgBox<'a> {
    x: f64,
    y: f64,
    width: f64,
    height: f64,
    /// Horizontal centre.
    middle: f64,
    class: &'static str,
    colour: &'static str,
    /// Lines of text with their positions.
    lines: Vec<(f64, &'a str)>,
}

struct SvgLink {
    path: String,
    has_order: bool,
    text: String,
    /// Position of the text.
    at: Point,
}

#[cfg(test)]
mod tests {
    use super::*;
    use scheduler::loss::simulate_until_idle;

    const FILE: &str = "
[cluster]
name = \"shop\"

[properties]
fencing-enabled = false

[nodes.alpha]
addresses = [\"10.0.0.1\"]
[nodes.beta]
addresses = [\"10.0.0.2\"]

[resources.db]
agent = \"ocf:heartbeat:pgsql\"
[resources.data]
agent = \"ocf:heartbeat:Filesystem\"
[resources.site]
agent = \"systemd:nginx\"
[resources.backup]
agent = \"systemd:backup\"
target-role = \"stopped\"
[resources.alone]
agent = \"systemd:alone\"

[groups.web]
members = [\"data\", \"site\"]
after = [\"db\"]
with = [\"db\"]

[[colocation]]
dependent = \"backup\"
primary = \"web\"
score = \"never\"
";

    fn situation() -> Situation {
        let parsed = config::parse(FILE);
        let config = parsed.config.unwrap_or_else(|| panic!("{:?}", parsed.problems));
        let situation = Situation::just_started(config.written, 1_700_000_000_000);
        simulate_until_idle(&situation).expect("it becomes idle")
    }

    #[test]
    fn a_service_of_a_lost_node_is_red() {
        let mut situation = situation();
        situation.configuration_mut().properties.clear();
        scheduler::injection::Injection::NodeFail("beta".to_owned()).apply(&mut situation).expect("it is a node");
        let dot = Picture::new(&situation).to_dot();
        assert!(dot.contains(r##"[label="alone\non beta (lost)", color="#c22f2f"]"##), "{dot}");
    }

    #[test]
    fn graphviz_gets_places_and_constraints() {
        let dot = Picture::new(&situation()).to_dot();
        let lines: Vec<&str> = dot.lines().skip(3).map(str::trim).collect();
        let expected = [
            r##""db" [label="db\non alpha", color="#1a7f4b"]"##,
            r##""backup" [label="backup\nstopped", color="#69737c"]"##,
            r##""alone" [label="alone\non beta", color="#1a7f4b"]"##,
            r##""web" [label="web (group)\non alpha\ndata\nsite", color="#1a7f4b"]"##,
            r##""db" -> "web" [label="then, same node"]"##,
            r##""web" -> "backup" [label="other node", dir=none, style=dashed]"##,
            "}",
        ];
        assert_eq!(lines, expected);
    }

    #[test]
    fn links_lead_downwards_and_texts_are_no_markup() {
        let mut picture = Picture::new(&situation());
        picture.boxes[0].lines.push("<script>\"&".to_owned());
        let svg = picture.to_svg();
        assert!(svg.contains("&#60;script&#62;&#34;&#38;") && !svg.contains("<script"), "{svg}");
        assert_eq!(svg.matches("<rect").count(), 4, "{svg}");
        assert_eq!((svg.matches("marker-end").count(), svg.matches("stroke-dasharray").count()), (1, 1), "{svg}");
    }
}
