//! The `.py` files that students download, edit elsewhere and hand in.

use quorate_content::validate::check_id;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_sim::scenario::parse::is_bidi_control;

/// The maximum size of a program file. The longest program that compiles fits in any encoding.
pub const MAX_BYTES: usize = 256 << 10;

/// The maximum length of a student's name, in characters.
const MAX_NAME_CHARS: usize = 100;

const TASK_PREFIX: &str = "# Quorate task:";
const STUDENT_PREFIX: &str = "# Student:";

/// Decodes GBK, the default encoding of Chinese Windows, or returns `None` for invalid input.
///
/// The caller provides this so that the web app can use the browser's tables.
pub type GbkDecoder<'a> = &'a dyn Fn(&[u8]) -> Option<String>;

/// Decodes a program in UTF-8, UTF-16 or GBK, removes any byte order mark and converts line endings
/// to `\n`.
pub fn decode(bytes: &[u8], decode_gbk: GbkDecoder) -> Result<String, LocalizedMsg> {
    if bytes.len() > MAX_BYTES {
        let max_kb = (MAX_BYTES >> 10) as u32;
        return Err(msg!("program_file.too_large", max = max_kb));
    }
    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => decode_utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => decode_utf16(rest, u16::from_be_bytes),
        // Of the three encodings, only UTF-16 has zero bytes: one in each ASCII character.
        _ if bytes.contains(&0) => {
            let zeros_from = |start| {
                let every_other = bytes.iter().skip(start).step_by(2);
                every_other.filter(|byte| **byte == 0).count()
            };
            if zeros_from(0) > zeros_from(1) {
                decode_utf16(bytes, u16::from_be_bytes)
            } else {
                decode_utf16(bytes, u16::from_le_bytes)
            }
            // Most binary data is also valid UTF-16, but a program has several lines.
            .filter(|text| text.contains(['\n', '\r']))
        }
        _ => match std::str::from_utf8(bytes) {
            Ok(text) => Some(text.trim_start_matches('\u{feff}').to_owned()),
            Err(_) => decode_gbk(bytes),
        },
    };
    text.filter(|text| !text.contains('\0'))
        .map(|text| text.replace("\r\n", "\n").replace('\r', "\n"))
        .ok_or_else(|| msg!("program_file.not_text"))
}

fn decode_utf16(bytes: &[u8], to_code_unit: fn([u8; 2]) -> u16) -> Option<String> {
    let (pairs, []) = bytes.as_chunks() else {
        return None;
    };
    let code_units = pairs.iter().copied().map(to_code_unit);
    char::decode_utf16(code_units).map(Result::ok).collect()
}

/// Returns the name under which the program for a task, or one outside any task, is downloaded.
pub fn file_name(task_id: Option<&str>) -> String {
    format!("{}.py", task_id.unwrap_or("program"))
}

/// The comment lines at the top of a downloaded program, which identify it even if it is renamed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Header {
    /// The id of the task.
    pub task: Option<String>,
    pub student: Option<String>,
}

impl Header {
    /// Returns the contents of a file with this header, which replaces any that `source` has.
    pub fn prepend_to(&self, source: &str) -> String {
        let mut file = String::new();
        if let Some(task) = &self.task {
            file += &format!("{TASK_PREFIX} {task}\n");
        }
        if let Some(student) = self.student.as_deref().and_then(normalize_name) {
            file += &format!("{STUDENT_PREFIX} {student}\n");
        }
        let (_, program) = Header::split(source);
        file + program
    }

    /// Returns the header of a file and the text that follows it.
    ///
    /// A header is also recognized below other comments, such as a `#!` line. The text is then
    /// returned whole.
    pub fn split(text: &str) -> (Header, &str) {
        let is_comment = |line: &&str| line.starts_with('#') || line.trim().is_empty();
        let field = |prefix| {
            let mut comments = text.lines().take_while(is_comment);
            comments.find_map(|line| line.strip_prefix(prefix).map(str::trim))
        };
        let task = field(TASK_PREFIX).filter(|id| check_id(id).is_ok());
        let header = Header {
            task: task.map(str::to_owned),
            student: field(STUDENT_PREFIX).and_then(normalize_name),
        };
        let is_header =
            |line: &&str| line.starts_with(TASK_PREFIX) || line.starts_with(STUDENT_PREFIX);
        let header_lines = text.split_inclusive('\n').take_while(is_header);
        (header, &text[header_lines.map(str::len).sum()..])
    }
}

/// Shortens a student's name to one line of bounded length, without bidirectional control characters.
/// Returns `None` if it is blank.
pub(crate) fn normalize_name(name: &str) -> Option<String> {
    let name = name.replace(is_bidi_control, "");
    let words = name.split(|c: char| c.is_whitespace() || c.is_control());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    (!words.is_empty()).then(|| words.join(" ").chars().take(MAX_NAME_CHARS).collect())
}

#[cfg(test)]
mod tests {
    use quorate_core::key;

    use super::*;

    /// U+4E00 has a zero byte on the opposite side to ASCII characters.
    const PROGRAM: &str = "# 一个\nx = 1\n";
    const PROGRAM_IN_GBK: &[u8] = b"# \xd2\xbb\xb8\xf6\nx = 1\n";

    fn decode_file(bytes: &[u8]) -> Result<String, LocalizedMsg> {
        decode(bytes, &|bytes| {
            (bytes == PROGRAM_IN_GBK).then(|| PROGRAM.to_owned())
        })
    }

    #[test]
    fn every_encoding_gives_the_same_text() {
        let mut files = vec![PROGRAM_IN_GBK.to_vec()];
        for byte_order_mark in ["", "\u{feff}"] {
            for line_ending in ["\n", "\r\n", "\r"] {
                let text = format!("{byte_order_mark}{}", PROGRAM.replace('\n', line_ending));
                files.push(text.encode_utf16().flat_map(u16::to_le_bytes).collect());
                files.push(text.encode_utf16().flat_map(u16::to_be_bytes).collect());
                files.push(text.into_bytes());
            }
        }
        for file in files {
            assert_eq!(decode_file(&file).as_deref(), Ok(PROGRAM), "{file:?}");
        }
    }

    #[test]
    fn binary_and_truncated_files_are_rejected() {
        let files: [&[u8]; 4] = [
            b"PK\x03\x04\x14\x00\x06\x00",
            b"\xff\xfex\x00\n",
            b"\xff\xfe\x00\x00x\x00\x00\x00",
            b"\x89PNG\xff",
        ];
        for file in files {
            let error = decode_file(file).map_err(|error| error.key);
            assert_eq!(error, Err(key!("program_file.not_text")), "{file:?}");
        }
    }

    #[test]
    fn oversized_file_is_rejected() {
        assert!(decode_file(&vec![b' '; MAX_BYTES]).is_ok());
        assert!(decode_file(&vec![b' '; MAX_BYTES + 1]).is_err());
    }

    #[test]
    fn header_round_trips_and_is_not_repeated() {
        let header = Header {
            task: Some("durability".to_owned()),
            student: Some("张三".to_owned()),
        };
        let file = header.prepend_to(PROGRAM);
        assert_eq!(header.prepend_to(&file), file);
        assert_eq!(Header::split(&file), (header, PROGRAM));
    }

    #[test]
    fn header_is_found_below_comments_but_not_below_code() {
        let task_of = |text| Header::split(text).0.task;
        let task = task_of("#!/usr/bin/python\n\n# Quorate task: durability\n");
        assert_eq!(task.as_deref(), Some("durability"));
        assert_eq!(task_of("x = 1\n# Quorate task: durability\n"), None);
    }

    #[test]
    fn name_cannot_add_code_to_the_file() {
        let header = Header {
            task: None,
            student: Some("Ann\nx = 2".to_owned()),
        };
        assert_eq!(header.prepend_to(""), "# Student: Ann x = 2\n");
    }
}
