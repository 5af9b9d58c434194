//! Encodes text as a QR code in the form of a single SVG path.

use std::fmt::Write as _;

use qrcodegen::{QrCode, QrCodeEcc, QrSegment, Version};

/// Width of the blank border that scanners require, in modules (squares).
const QUIET_ZONE: i32 = 4;

/// The largest QR version that a phone can scan across a room: 117 modules per side.
const MAX_VERSION: u8 = 25;

/// The number of arbitrary bytes that fit in the largest version.
pub const MAX_BYTES: usize = 1_273;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QrPath {
    /// Modules per side, including the quiet zone.
    pub side: u32,
    /// SVG path data for the dark modules.
    pub path: String,
}

/// Encodes `text`, or returns `None` if it is too long.
pub fn encode(text: &str) -> Option<QrPath> {
    let segments = QrSegment::make_segments(text);
    let min_version = Version::MIN;
    let max_version = Version::new(MAX_VERSION);
    let mask = None;
    // The last argument raises the error correction level as far as the size allows.
    let code = QrCode::encode_segments_advanced(
        &segments,
        QrCodeEcc::Low,
        min_version,
        max_version,
        mask,
        true,
    );
    let code = code.ok()?;
    let size = code.size();
    let mut path = String::new();
    for y in 0..size {
        let mut x = 0;
        while x < size {
            // Merge each horizontal run of dark modules into one rectangle.
            let start = x;
            while x < size && code.get_module(x, y) {
                x += 1;
            }
            if x > start {
                let left = start + QUIET_ZONE;
                let top = y + QUIET_ZONE;
                let width = x - start;
                write!(path, "M{left} {top}h{width}v1h-{width}z")
                    .expect("writing to a String cannot fail");
            }
            x += 1;
        }
    }
    Some(QrPath {
        side: (size + 2 * QUIET_ZONE) as u32,
        path,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finder_patterns_are_in_three_corners() {
        let code = encode("https://quorate.example/#s=AQEEdm90ZQ").expect("the URL fits");
        assert_eq!(code.side, 29 + 8);
        for (row, runs) in [
            (4, ["M4 4h7v1h-7z", "M26 4h7v1h-7z"]),
            (5, ["M4 5h1v1h-1z", "M10 5h1v1h-1z"]),
            (6, ["M6 6h3v1h-3z", "M28 6h3v1h-3z"]),
            (26, ["M4 26h7v1h-7z", "M4 32h7v1h-7z"]),
        ] {
            for run in runs {
                assert!(code.path.contains(run), "row {row} lacks {run}");
            }
        }
    }

    #[test]
    fn oversized_input_yields_no_qr_code() {
        assert!(encode(&"a".repeat(MAX_BYTES)).is_some());
        assert_eq!(encode(&"a".repeat(MAX_BYTES + 1)), None);
    }
}
