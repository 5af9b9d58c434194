//! Automatic indentation by four spaces. Offsets are in UTF-16 code units, as in the DOM.

/// Replaces the range `from..to` with new text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Edit {
    pub from: usize,
    pub to: usize,
    pub with: String,
    /// Select the new text instead of placing the cursor after it.
    pub select: bool,
}

const STEP: usize = 4;
const BLANK: u16 = b' ' as u16;
const LINE: u16 = b'\n' as u16;

/// Returns the edit for a key press with the given selection, or `None` to keep the browser's
/// default behavior.
pub fn typed(key: &str, shift: bool, text: &str, (from, to): (usize, usize)) -> Option<Edit> {
    let text: Vec<u16> = text.encode_utf16().collect();
    let (from, to) = (from.min(text.len()), to.min(text.len()));
    let begins = text[..from].iter().rposition(|c| *c == LINE);
    let begins = begins.map_or(0, |at| at + 1);
    let before = &text[begins..from];
    let indent = before.iter().take_while(|c| **c == BLANK).count();
    let insert = |from, with: String| Edit {
        from,
        to,
        with,
        select: false,
    };
    match key {
        "Enter" => {
            let last = before.iter().rev().find(|c| **c != BLANK);
            let deeper = matches!(last, Some(c) if *c == u16::from(b':') || *c == '：' as u16);
            let blanks = indent + if deeper { STEP } else { 0 };
            Some(insert(from, format!("\n{}", " ".repeat(blanks))))
        }
        "Tab" if shift || text[from..to].contains(&LINE) => {
            let lines = String::from_utf16_lossy(&text[begins..to]);
            let moved = lines.split('\n').map(|line| match shift {
                true => {
                    line[line.bytes().take(STEP).take_while(|c| *c == b' ').count()..].to_owned()
                }
                false if line.is_empty() => String::new(),
                false => format!("{}{line}", " ".repeat(STEP)),
            });
            let with = moved.collect::<Vec<_>>().join("\n");
            let select = lines.contains('\n');
            Some(Edit {
                select,
                ..insert(begins, with)
            })
        }
        "Tab" => Some(insert(from, " ".repeat(STEP - before.len() % STEP))),
        "Backspace" if from == to && indent > 0 && indent == before.len() => {
            let back = (indent - 1) % STEP + 1;
            Some(insert(from - back, String::new()))
        }
        _ => None,
    }
}

/// Returns the offsets of a 1-based line, excluding its indentation.
pub fn place_of(line: u32, text: &str) -> (usize, usize) {
    let length = |text: &str| text.encode_utf16().count();
    let before = text.split_inclusive('\n').take(line as usize - 1);
    let begins = before.map(length).sum::<usize>();
    let line = text.split('\n').nth(line as usize - 1).unwrap_or_default();
    let blanks = line.len() - line.trim_start().len();
    (begins + blanks, begins + length(line))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns `program` after pressing `key`. Brackets in `program` mark the selection.
    fn after(key: &str, shift: bool, program: &str) -> String {
        let from = program
            .find('[')
            .expect("the input marks the selection start");
        let to = program
            .find(']')
            .expect("the input marks the selection end")
            - 1;
        let text = program.replace(['[', ']'], "");
        let edit = typed(key, shift, &text, (from, to)).expect("the key produces an edit");
        format!("{}{}{}", &text[..edit.from], edit.with, &text[edit.to..])
    }

    #[test]
    fn lines_are_indented_by_four() {
        assert_eq!(after("Enter", false, "if a:[]"), "if a:\n    ");
        assert_eq!(
            after("Enter", false, "    b = 1[]\nc"),
            "    b = 1\n    \nc"
        );
        assert_eq!(after("Tab", false, "ab[]"), "ab  ");
        assert_eq!(after("Tab", false, "a\nb[b\n\nc]c"), "a\n    bb\n\n    cc");
        assert_eq!(after("Tab", true, "a\n      b[b\n  c]c"), "a\n  bb\ncc");
        assert_eq!(after("Backspace", false, "a\n      []b"), "a\n    b");
        assert_eq!(typed("Backspace", false, "ab", (2, 2)), None);
        assert_eq!(typed("x", false, "ab", (2, 2)), None);
    }

    #[test]
    fn a_line_has_its_place() {
        let program = "# 一\n  return 1\n";
        assert_eq!(place_of(1, program), (0, 3));
        assert_eq!(place_of(2, program), (6, 14));
    }
}
