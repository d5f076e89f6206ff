//! Arranges boxes in rows so that links lead downwards, and routes long links between the boxes.

/// Position in pixels, from the top left corner.
pub(super) type Point = (f64, f64);

/// Distance between rows, which has room for the texts of links.
const ROW_GAP: f64 = 60.0;

/// Distance between boxes in a row, and around the picture.
const GAP: f64 = 30.0;

/// Width of the gap that a link needs in a row that it passes.
const LINK_WIDTH: f64 = 10.0;

/// Maximum width of a row of boxes without links.
const ROW_WIDTH: f64 = 1000.0;

/// Number of passes that move boxes closer to those that they are linked to.
const PASSES: usize = 24;

/// Arranged boxes and links, in the order of the arguments.
pub(super) struct Layout {
    /// Width and height of the picture.
    pub(super) size: (f64, f64),
    /// Top left corner of each box.
    pub(super) corners: Vec<Point>,
    /// Points of each link, from its first box to its second.
    pub(super) routes: Vec<Vec<Point>>,
}

/// Box, or gap for a link that passes a row.
struct Item {
    width: f64,
    height: f64,
    row: usize,
    /// Horizontal centre.
    x: f64,
    /// Linked items in the row above and in the row below.
    linked: [Vec<usize>; 2],
}

/// Arranges boxes with these widths and heights. A link has the indexes of its boxes.
pub(super) fn arrange(sizes: &[(f64, f64)], links: &[(usize, usize)]) -> Layout {
    let downward = remove_circles(sizes.len(), links);
    let rows = assign_rows(sizes, &downward);
    let item = |(size, row): (&(f64, f64), usize)| Item {
        width: size.0,
        height: size.1,
        row,
        x: 0.0,
        linked: [Vec::new(), Vec::new()],
    };
    let mut items: Vec<Item> = sizes.iter().zip(rows).map(item).collect();
    // Items that each link connects, from top to bottom.
    let mut chains: Vec<Vec<usize>> = Vec::new();
    for &(from, to) in &downward {
        let mut chain = vec![from];
        for row in items[from].row + 1..items[to].row {
            chain.push(items.len());
            items.push(item((&(LINK_WIDTH, 0.0), row)));
        }
        chain.push(to);
        for pair in chain.windows(2) {
            items[pair[0]].linked[1].push(pair[1]);
            items[pair[1]].linked[0].push(pair[0]);
        }
        chains.push(chain);
    }
    let mut rows: Vec<Vec<usize>> = vec![Vec::new(); items.iter().map(|item| item.row + 1).max().unwrap_or(0)];
    (0..items.len()).for_each(|at| rows[items[at].row].push(at));
    rows.iter().for_each(|row| spread(row, &mut items));
    for pass in 0..PASSES {
        // Alternately downwards and upwards, towards the row that was moved before.
        let side = pass % 2;
        for number in 0..rows.len() {
            let number = if side == 0 { number } else { rows.len() - 1 - number };
            let row = &mut rows[number];
            for &at in &*row {
                let linked = &items[at].linked[side];
                if !linked.is_empty() {
                    items[at].x = linked.iter().map(|it| items[*it].x).sum::<f64>() / linked.len() as f64;
                }
            }
            row.sort_by(|a, b| items[*a].x.total_cmp(&items[*b].x));
            spread(row, &mut items);
        }
    }
    place(&items, &rows, sizes.len(), links, &chains)
}

/// Returns the links, turned around where they would close a circle.
fn remove_circles(count: usize, links: &[(usize, usize)]) -> Vec<(usize, usize)> {
    let mut below: Vec<Vec<usize>> = vec![Vec::new(); count];
    let mut downward = Vec::with_capacity(links.len());
    for &(from, to) in links {
        let (mut open, mut seen) = (vec![to], vec![false; count]);
        while let Some(at) = open.pop() {
            if !std::mem::replace(&mut seen[at], true) {
                open.extend(&below[at]);
            }
        }
        let (from, to) = if seen[from] { (to, from) } else { (from, to) };
        below[from].push(to);
        downward.push((from, to));
    }
    downward
}

/// Returns the row of each box: below all boxes that have a link to it. Boxes without links are in further rows.
fn assign_rows(sizes: &[(f64, f64)], links: &[(usize, usize)]) -> Vec<usize> {
    let mut rows = vec![0; sizes.len()];
    let mut has_changed = true;
    while has_changed {
        has_changed = false;
        for &(from, to) in links {
            if rows[to] <= rows[from] {
                rows[to] = rows[from] + 1;
                has_changed = true;
            }
        }
    }
    let mut row = if links.is_empty() { 0 } else { rows.iter().max().map_or(0, |last| last + 1) };
    let mut width = 0.0;
    for at in (0..sizes.len()).filter(|at| links.iter().all(|(from, to)| from != at && to != at)) {
        if width > 0.0 && width + sizes[at].0 > ROW_WIDTH {
            (row, width) = (row + 1, 0.0);
        }
        width += sizes[at].0 + GAP;
        rows[at] = row;
    }
    rows
}

/// Moves the items of a row apart, each as little as possible.
fn spread(row: &[usize], items: &mut [Item]) {
    let distance = |a: usize, b: usize, items: &[Item]| (items[a].width + items[b].width) / 2.0 + GAP;
    let targets: Vec<f64> = row.iter().map(|at| items[*at].x).collect();
    // Both results have enough distance, and so has their average.
    let (mut right, mut left) = (targets.clone(), targets);
    for at in 1..row.len() {
        right[at] = right[at].max(right[at - 1] + distance(row[at - 1], row[at], items));
    }
    for at in (1..row.len()).rev() {
        left[at - 1] = left[at - 1].min(left[at] - distance(row[at - 1], row[at], items));
    }
    for (at, (right, left)) in row.iter().zip(right.into_iter().zip(left)) {
        items[*at].x = (right + left) / 2.0;
    }
}

/// Returns the positions of boxes and links.
fn place(items: &[Item], rows: &[Vec<usize>], boxes: usize, links: &[(usize, usize)], chains: &[Vec<usize>]) -> Layout {
    let left = items.iter().map(|item| item.x - item.width / 2.0).fold(f64::INFINITY, f64::min) - GAP;
    let right = items.iter().map(|item| item.x + item.width / 2.0).fold(f64::NEG_INFINITY, f64::max) + GAP;
    let mut tops = Vec::with_capacity(rows.len());
    let mut bottom = GAP;
    for row in rows {
        tops.push(bottom);
        bottom += row.iter().map(|at| items[*at].height).fold(0.0, f64::max) + ROW_GAP;
    }
    // Each link has its own place on the border of a box.
    let port = |at: usize, side: usize, other: usize| {
        let item = &items[at];
        let linked = &item.linked[side];
        let before = linked.iter().filter(|it| items[**it].x < items[other].x).count() + 1;
        item.x - left + item.width * (before as f64 / (linked.len() + 1) as f64 - 0.5)
    };
    let route = |(chain, link): (&Vec<usize>, &(usize, usize))| {
        let mut route = Vec::new();
        for pair in chain.windows(2) {
            let (from, to) = (&items[pair[0]], &items[pair[1]]);
            // A gap is as high as its row.
            let end = if from.height > 0.0 { tops[from.row] + from.height } else { tops[to.row] - ROW_GAP };
            route.push((port(pair[0], 1, pair[1]), end));
            route.push((port(pair[1], 0, pair[0]), tops[to.row]));
        }
        if chain.first() != Some(&link.0) {
            route.reverse();
        }
        route
    };
    Layout {
        size: ((right - left).max(0.0), (bottom - ROW_GAP + GAP).max(0.0)),
        corners: items[..boxes].iter().map(|item| (item.x - left - item.width / 2.0, tops[item.row])).collect(),
        routes: chains.iter().zip(links).map(route).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn boxes_do_not_overlap_and_links_go_between_them() {
        let mut random = fastrand::Rng::with_seed(7);
        for count in 1..40_usize {
            let sizes: Vec<(f64, f64)> =
                (0..count).map(|_| (random.f64() * 90.0 + 10.0, random.f64() * 60.0 + 10.0)).collect();
            let any = |random: &mut fastrand::Rng| (random.usize(..count), random.usize(..count));
            let links: Vec<(usize, usize)> =
                (0..count).map(|_| any(&mut random)).filter(|(from, to)| from != to).collect();
            let layout = arrange(&sizes, &links);
            let edges = |at: usize| {
                let ((x, y), (width, height)) = (layout.corners[at], sizes[at]);
                assert!(x >= 0.0 && y >= 0.0 && x + width <= layout.size.0 && y + height <= layout.size.1);
                (x, x + width, y, y + height)
            };
            for (one, other) in (0..count).flat_map(|one| (0..one).map(move |other| (one, other))) {
                let (one, other) = (edges(one), edges(other));
                let is_apart = one.1 < other.0 || other.1 < one.0 || one.3 < other.2 || other.3 < one.2;
                assert!(is_apart, "{one:?} {other:?}");
            }
            for ((from, to), route) in links.iter().zip(&layout.routes) {
                for (at, (x, y)) in [(*from, route[0]), (*to, route[route.len() - 1])] {
                    let (left, right, top, bottom) = edges(at);
                    assert!(left <= x && x <= right && (y == top || y == bottom), "{at} {x} {y}");
                }
                // Points inside a row are in the gaps between its boxes.
                for (x, y) in &route[1..route.len() - 1] {
                    let is_inside = |at| {
                        matches!(edges(at), (left, right, top, bottom)
                        if left < *x && *x < right && top < *y && *y < bottom)
                    };
                    assert!(!(0..count).any(is_inside), "{x} {y}");
                }
            }
        }
    }
}
