//! Estimates text widths from a table of character advances.
//!
//! Measuring in the browser would be exact, but slow and not testable natively.

/// Returns the estimated width of `text` at font size `size`, in the same unit as `size`.
pub fn text_width(text: &str, size: f64) -> f64 {
    text.chars().map(advance).sum::<f64>() * size
}

/// Returns the width of a character as a fraction of the font size.
fn advance(c: char) -> f64 {
    match c {
        'i' | 'j' | 'l' | '.' | ',' | ':' | ';' | '|' | '\'' | '!' | '(' | ')' | '[' | ']' => 0.3,
        ' ' | 'f' | 'r' | 't' => 0.36,
        'm' | 'w' | 'M' | 'W' => 0.86,
        'A'..='Z' => 0.68,
        // CJK characters and full-width punctuation.
        '\u{2e80}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{ff00}'..='\u{ffef}' => 1.0,
        _ => 0.58,
    }
}

/// Truncates `text` with an ellipsis if it is wider than `max_width`.
pub fn ellipsize(text: &str, size: f64, max_width: f64) -> String {
    if text_width(text, size) <= max_width {
        return text.to_owned();
    }
    let max_width = max_width - text_width("…", size);
    let mut width = 0.0;
    let mut truncated: String = text
        .chars()
        .take_while(|&c| {
            width += advance(c) * size;
            width <= max_width
        })
        .collect();
    truncated.truncate(truncated.trim_end().len());
    truncated.push('…');
    truncated
}

/// The smallest font size on the stage, apart from the numbers of very small nodes.
pub(crate) const MIN_FONT_SIZE: f64 = 12.0;

/// Returns the first of `texts` that fits into `max_width`, with the largest font size up to `size`
/// at which it does.
pub(crate) fn first_fitting(
    texts: impl IntoIterator<Item = String>,
    size: f64,
    max_width: f64,
) -> Option<(String, f64)> {
    texts.into_iter().find_map(|text| {
        let size = size.min(max_width / text_width(&text, 1.0));
        (size >= MIN_FONT_SIZE).then_some((text, size))
    })
}

/// Returns `text`, followed by ever shorter forms that drop a detail after a comma or in parentheses. For
/// example, "Vote (late)" gives itself and "Vote". A list of numbers is never shortened.
pub(crate) fn shortenings(text: &str) -> Vec<String> {
    let details = text
        .rmatch_indices([',', '，', '(', '（'])
        .filter(|(index, mark)| {
            let next = text[index + mark.len()..].trim_start();
            let after_number = next.trim_start_matches(|c: char| c.is_ascii_digit());
            let is_number = after_number.len() < next.len();
            // Neither a list of numbers nor a pair such as "(7,1)" is a detail.
            match *mark {
                "," => !is_number,
                "(" => !(is_number && after_number.starts_with(',')),
                _ => true,
            }
        });
    let ends = [text.len()]
        .into_iter()
        .chain(details.map(|(index, _)| index));
    let texts = ends.map(|end| {
        let start = text[..end].trim_end();
        let unclosed = [('(', ')'), ('（', '）')]
            .into_iter()
            .filter(|(open, close)| end < text.len() && start.rfind(*open) > start.rfind(*close));
        let closing = unclosed.map(|(_, close)| close);
        start.chars().chain(closing).collect::<String>()
    });
    texts.filter(|text| !text.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shortening_drops_details_but_not_list_items() {
        assert_eq!(
            shortenings("x = 7 (1.1), one row"),
            ["x = 7 (1.1), one row", "x = 7 (1.1)", "x = 7"]
        );
        assert_eq!(shortenings("ISR: 1, 2, 3"), ["ISR: 1, 2, 3"]);
        assert_eq!(
            shortenings("(27 ms, node 1)"),
            ["(27 ms, node 1)", "(27 ms)"]
        );
    }

    #[test]
    fn shortening_closes_full_width_parentheses() {
        assert_eq!(
            shortenings("x = 7（v2，经节点 3）"),
            ["x = 7（v2，经节点 3）", "x = 7（v2）", "x = 7"]
        );
    }

    #[test]
    fn only_overlong_text_is_ellipsized() {
        assert_eq!(ellipsize("x = 7", 13.0, 60.0), "x = 7");
        let truncated = ellipsize("waiting for three more votes", 13.0, 100.0);
        assert!(
            truncated.ends_with('…') && text_width(&truncated, 13.0) <= 100.0,
            "{truncated}"
        );
        assert_eq!(ellipsize("等待更多选票", 10.0, 35.0), "等待…");
        assert_eq!(ellipsize("long", 13.0, 0.0), "…");
    }
}
