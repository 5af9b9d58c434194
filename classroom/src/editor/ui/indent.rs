//! Automatic indentation by four spaces. Offsets are in UTF-16 code units, as in the DOM.

/// Replaces the range `from..to` with new text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Edit {
    pub from: usize,
    pub to: usize,
    pub replacement: String,
    /// Select the new text instead of placing the cursor after it.
    pub select: bool,
}

const INDENT_WIDTH: usize = 4;
const SPACE: u16 = b' ' as u16;
const TAB: u16 = b'\t' as u16;
const NEWLINE: u16 = b'\n' as u16;

/// Returns the edit for a key press with the given selection, or `None` to keep the browser's
/// default behavior.
pub(crate) fn edit_for_key(
    key: &str,
    shift: bool,
    text: &str,
    (from, to): (usize, usize),
) -> Option<Edit> {
    let text: Vec<u16> = text.encode_utf16().collect();
    let (from, to) = (from.min(text.len()), to.min(text.len()));
    let line_start = text[..from].iter().rposition(|c| *c == NEWLINE);
    let line_start = line_start.map_or(0, |index| index + 1);
    let before = &text[line_start..from];
    let indent = before.iter().take_while(|c| **c == SPACE).count();
    let insert = |from, replacement: String| Edit {
        from,
        to,
        replacement,
        select: false,
    };
    match key {
        "Enter" => {
            let last = before.iter().rev().find(|c| **c != SPACE);
            let opens_block = matches!(last, Some(c) if *c == u16::from(b':') || *c == '：' as u16);
            let tabs = before.iter().take_while(|c| **c == TAB).count();
            let spaces = before[tabs..].iter().take_while(|c| **c == SPACE).count();
            let spaces = spaces + if opens_block { INDENT_WIDTH } else { 0 };
            let indentation = "\t".repeat(tabs) + &" ".repeat(spaces);
            Some(insert(from, format!("\n{indentation}")))
        }
        "Tab" if shift || text[from..to].contains(&NEWLINE) => {
            // Include the indentation of the last line, unless a selection stops before that line.
            let to = if from < to && text[to - 1] == NEWLINE {
                to
            } else {
                to + text[to..].iter().take_while(|c| **c == SPACE).count()
            };
            let lines = String::from_utf16_lossy(&text[line_start..to]);
            let reindented = lines.split('\n').map(|line| match shift {
                true => line[line
                    .bytes()
                    .take(INDENT_WIDTH)
                    .take_while(|c| *c == b' ')
                    .count()..]
                    .to_owned(),
                false if line.is_empty() => String::new(),
                false => format!("{}{line}", " ".repeat(INDENT_WIDTH)),
            });
            let replacement = reindented.collect::<Vec<_>>().join("\n");
            let select = lines.contains('\n');
            Some(Edit {
                from: line_start,
                to,
                replacement,
                select,
            })
        }
        "Tab" => Some(insert(
            from,
            " ".repeat(INDENT_WIDTH - before.len() % INDENT_WIDTH),
        )),
        "Backspace" if from == to && indent > 0 && indent == before.len() => {
            let removed = (indent - 1) % INDENT_WIDTH + 1;
            Some(insert(from - removed, String::new()))
        }
        _ => None,
    }
}

/// Returns the offsets of a 1-based line, excluding its indentation.
pub(crate) fn line_range(line: u32, text: &str) -> (usize, usize) {
    let length = |text: &str| text.encode_utf16().count();
    let before = text.split_inclusive('\n').take(line as usize - 1);
    let line_start = before.map(length).sum::<usize>();
    let line = text.split('\n').nth(line as usize - 1).unwrap_or_default();
    let spaces = line.len() - line.trim_start().len();
    (line_start + spaces, line_start + length(line))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns `program` after pressing `key`. Brackets in `program` mark the selection.
    fn press(key: &str, shift: bool, program: &str) -> String {
        let from = program
            .find('[')
            .expect("the input marks the selection start");
        let to = program
            .find(']')
            .expect("the input marks the selection end")
            - 1;
        let text = program.replace(['[', ']'], "");
        let edit = edit_for_key(key, shift, &text, (from, to)).expect("the key produces an edit");
        format!(
            "{}{}{}",
            &text[..edit.from],
            edit.replacement,
            &text[edit.to..]
        )
    }

    #[test]
    fn lines_are_indented_by_four() {
        assert_eq!(press("Enter", false, "if a:[]"), "if a:\n    ");
        assert_eq!(
            press("Enter", false, "    b = 1[]\nc"),
            "    b = 1\n    \nc"
        );
        assert_eq!(press("Enter", false, "\tif a:[]"), "\tif a:\n\t    ");
        assert_eq!(press("Tab", false, "ab[]"), "ab  ");
        assert_eq!(press("Tab", false, "a\nb[b\n\nc]c"), "a\n    bb\n\n    cc");
        assert_eq!(press("Tab", true, "a\n      b[b\n  c]c"), "a\n  bb\ncc");
        for program in ["a\n[]      b", "a\n  []    b", "a\n      b[]"] {
            assert_eq!(press("Tab", true, program), "a\n  b");
        }
        assert_eq!(press("Tab", true, "[    a\n]    b"), "a\n    b");
        assert_eq!(press("Backspace", false, "a\n      []b"), "a\n    b");
        assert_eq!(edit_for_key("Backspace", false, "ab", (2, 2)), None);
        assert_eq!(edit_for_key("x", false, "ab", (2, 2)), None);
    }

    #[test]
    fn line_range_counts_utf16_and_skips_indentation() {
        let program = "# 一\n  return 1\n";
        assert_eq!(line_range(1, program), (0, 3));
        assert_eq!(line_range(2, program), (6, 14));
    }
}
