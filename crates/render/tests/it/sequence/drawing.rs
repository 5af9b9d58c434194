//! Where text, notes and shading are drawn.

use quorate_core::i18n::Lang;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_render::geometry::Rect;
use quorate_render::geometry::outline::Outline;
use quorate_render::picture::Shape;
use quorate_render::sequence::{Columns, ROW_HEIGHT, SequenceViewport, row_top};
use quorate_sim::action::Action;
use quorate_view::diagram::sequence::{Detail, NoteKind};

use super::{act, advance_ms, is_note, log_of, settled_run, write_on_both_sides};

const PHONE_WIDTH: f64 = 390.0;
const PANEL_WIDTH: f64 = 470.0;

fn rectangles(shapes: &[Shape]) -> Vec<Rect> {
    let rectangle = |shape: &Shape| match shape {
        Shape::Path(Outline::Rect(rect, _), _) => Some(*rect),
        _ => None,
    };
    shapes.iter().filter_map(rectangle).collect()
}

/// Returns the names of the lifelines that pass through `rect`.
fn lifelines_in(columns: &Columns, rect: Rect) -> String {
    let header = columns.header();
    let names = header.iter().filter_map(|shape| match shape {
        Shape::Text { position, text, .. } if (rect.x..rect.x + rect.w).contains(&position.x) => {
            Some(text.as_str())
        }
        _ => None,
    });
    names.collect::<Vec<_>>().join(" ")
}

#[test]
fn text_fits_a_phone_without_overlap() {
    for nodes in [3, 7, 9, 15, 31] {
        let mut run = settled_run("raft", nodes);
        write_on_both_sides(&mut run, NodeSet::all(nodes as u8 / 2));
        advance_ms(&mut run, 500);
        let sequence = log_of(&run, Detail::Summary, usize::MAX).to_sequence(&run);
        for lang in Lang::ALL {
            let columns = Columns::new(&sequence.lifelines, PHONE_WIDTH, lang);
            let header = columns.header();
            let names: Vec<Rect> = header.iter().filter_map(Shape::text_bounds).collect();
            for (index, name) in names.iter().enumerate() {
                assert!(!names[..index].iter().any(|other| other.overlaps(*name)));
            }
            let bounds = Rect {
                w: PHONE_WIDTH,
                h: ROW_HEIGHT,
                ..Rect::default()
            };
            for row in &sequence.rows {
                let shapes = columns.draw(row);
                let mut texts = shapes.iter().filter_map(Shape::text_bounds);
                assert!(texts.all(|text| bounds.contains_rect(text)), "{row:?}");
            }
        }
    }
}

#[test]
fn shade_and_verdicts_stay_on_their_sides_of_an_interleaved_partition() {
    let mut run = settled_run("vote", 7);
    write_on_both_sides(&mut run, [1, 3, 5].into_iter().map(NodeId).collect());
    advance_ms(&mut run, 300);
    act(&mut run, Action::HealAll);
    let mut viewport = SequenceViewport::default();
    viewport.set_height(row_top(40));
    let frame = viewport.frame(&run);
    let columns = Columns::new(&frame.lifelines, PANEL_WIDTH, Lang::En);
    for (kind, expected) in [
        (NoteKind::Decision, "1 3 5 7"),
        (NoteKind::Shortfall, "2 4 6"),
    ] {
        let verdict = frame.rows.iter().rfind(|row| is_note(row, kind));
        let note = rectangles(&columns.draw(verdict.expect("both sides have a verdict")))[0];
        let covered = lifelines_in(&columns, note);
        assert_eq!(covered.trim_matches(['A', 'B', ' ']), expected);
    }

    let [shade] = rectangles(&columns.backdrop(&frame, row_top(40)))[..] else {
        panic!("one side is shaded");
    };
    assert_eq!(lifelines_in(&columns, shade), "2 4 6 B");
    let notes = frame.rows.iter().enumerate();
    let notes = notes.filter(|(_, row)| is_note(row, NoteKind::Network));
    let middles: Vec<f64> = notes
        .map(|(index, _)| row_top(index) + ROW_HEIGHT / 2.0)
        .collect();
    assert_eq!(middles, [shade.y, shade.y + shade.h]);
}

#[test]
fn note_that_covers_other_nodes_is_pinned_to_its_participants() {
    for (crashed, expected) in [(&[1, 5][..], &["2", "6"][..]), (&[1, 2, 3, 4, 5], &[])] {
        let mut run = settled_run("vote", 7);
        for node in crashed {
            act(&mut run, Action::Kill(NodeId(*node)));
        }
        let sequence = log_of(&run, Detail::Summary, usize::MAX).to_sequence(&run);
        let columns = Columns::new(&sequence.lifelines, PANEL_WIDTH, Lang::En);
        let mut rows = sequence.rows.iter();
        let note = rows.rfind(|row| is_note(row, NoteKind::Crash));
        let shapes = columns.draw(note.expect("the crashes have a note"));
        let pinned = shapes.iter().filter_map(|shape| match shape {
            Shape::Path(Outline::Circle(center, r), _) => {
                Some(lifelines_in(&columns, Rect::from_center(*center, *r, *r)))
            }
            _ => None,
        });
        assert_eq!(pinned.collect::<Vec<_>>(), expected);
    }
}
