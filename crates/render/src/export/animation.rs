//! Encodes an animated GIF from RGBA frames that the caller rasterizes.
//!
//! The fixed palette contains every color token, its blends with the background (for anti-aliased
//! edges), the two partition tints and a uniform color cube. Each frame stores only the pixels that
//! changed.

use std::borrow::Cow;

use gif::{DisposalMethod, Encoder, EncodingError, Frame, Repeat};
use quorate_core::ids::Micros;

use super::Span;
use crate::picture::{Ink, PALE, Theme};

/// Frame duration in centiseconds. Browsers slow down frames shorter than 2 cs.
const FRAME_CS: u16 = 8;
/// Duration of a pause at a notable event, long enough to read its caption.
const STOP_CS: u16 = 220;
/// Duration of the last frame, long enough to read the outcome.
const LAST_CS: u16 = 250;
/// The palette index that lets the previous frame show through.
const CLEAR: u8 = 255;
/// The number of intermediate blends between the background and each color token.
const SHADES: u16 = 5;
/// The number of levels per channel in the color cube.
const CUBE: u16 = 5;
/// Bits per channel in the key of the nearest-color cache.
const BITS: u32 = 5;

/// The simulated time that a frame shows, and its duration in centiseconds.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Shot {
    pub at: Micros,
    pub cs: u16,
}

/// Schedules evenly spaced frames that play `span` in `seconds`, plus a pause at each of `stops`.
pub fn shots(span: Span, seconds: u32, stops: &[Micros]) -> Vec<Shot> {
    let last = (seconds * 100 / u32::from(FRAME_CS)).max(2) - 1;
    let long = span.to.minus(span.from).0;
    let moving = (0..=last).map(|number| Shot {
        at: span
            .from
            .plus(Micros(u64::from(number) * long / u64::from(last))),
        cs: FRAME_CS,
    });
    let within = stops.iter().filter(|at| (span.from..span.to).contains(at));
    let still = within.map(|at| Shot {
        at: *at,
        cs: STOP_CS,
    });
    let mut shots: Vec<Shot> = still.chain(moving).collect();
    shots.sort_by_key(|shot| shot.at);
    shots.dedup_by_key(|shot| shot.at);
    if let Some(last) = shots.last_mut() {
        last.cs = LAST_CS;
    }
    shots
}

/// An incremental GIF encoder.
pub struct Film {
    encoder: Encoder<Vec<u8>>,
    width: u16,
    height: u16,
    palette: Vec<[u8; 3]>,
    /// The nearest palette index for each quantized color seen so far.
    nearest: Vec<Option<u8>>,
    /// The palette indices of the previous frame's pixels.
    shown: Vec<u8>,
}

impl Film {
    pub fn new(width: u16, height: u16, theme: Theme) -> Result<Film, EncodingError> {
        let palette = palette(theme);
        debug_assert!(
            palette.len() <= usize::from(CLEAR),
            "the last palette index is reserved for transparency"
        );
        let mut encoder = Encoder::new(Vec::new(), width, height, palette.as_flattened())?;
        encoder.set_repeat(Repeat::Infinite)?;
        let mut nearest = vec![None; 1 << (3 * BITS)];
        // Pre-fill the cache so that exact colors are not displaced by similar ones with the same
        // key. The background is inserted last and wins any collision.
        let inks = Ink::ALL.iter().rev().map(|(ink, ..)| rgb(*ink, theme));
        for exact in sides(theme).into_iter().chain(inks) {
            let at = palette.iter().position(|colour| *colour == exact);
            nearest[place(exact)] = at.map(|at| at as u8);
        }
        Ok(Film {
            encoder,
            width,
            height,
            palette,
            nearest,
            shown: Vec::new(),
        })
    }

    /// Appends a frame of RGBA pixels that is shown for `cs` centiseconds.
    pub fn add(&mut self, pixels: &[u8], cs: u16) -> Result<(), EncodingError> {
        debug_assert_eq!(
            pixels.len(),
            4 * usize::from(self.width) * usize::from(self.height)
        );
        let next: Vec<u8> = pixels
            .chunks_exact(4)
            .map(|p| self.colour(p[0], p[1], p[2]))
            .collect();
        let mut frame = self.change(&next);
        frame.delay = cs;
        self.encoder.write_frame(&frame)?;
        self.shown = next;
        Ok(())
    }

    /// Returns the bytes of the GIF file.
    pub fn finish(self) -> Result<Vec<u8>, EncodingError> {
        self.encoder.into_inner()
    }

    /// Returns the bounding box of the changed pixels as a frame in which unchanged pixels are
    /// transparent.
    fn change(&self, next: &[u8]) -> Frame<'static> {
        let wide = usize::from(self.width);
        let changed = |at: usize| self.shown.get(at) != Some(&next[at]);
        let rows = (0..next.len() / wide).filter(|row| (0..wide).any(|x| changed(row * wide + x)));
        let (mut top, mut bottom, mut left, mut right) = (usize::MAX, 0, wide, 0);
        for row in rows {
            top = top.min(row);
            bottom = row;
            for x in (0..wide).filter(|x| changed(row * wide + x)) {
                left = left.min(x);
                right = right.max(x);
            }
        }
        // A GIF frame cannot be empty, so an unchanged frame gets one transparent pixel.
        if top == usize::MAX {
            (top, bottom, left, right) = (0, 0, 0, 0);
        }
        let mut buffer = Vec::with_capacity((bottom - top + 1) * (right - left + 1));
        for row in top..=bottom {
            for x in left..=right {
                let at = row * wide + x;
                buffer.push(if changed(at) { next[at] } else { CLEAR });
            }
        }
        Frame {
            top: top as u16,
            left: left as u16,
            width: (right - left + 1) as u16,
            height: (bottom - top + 1) as u16,
            transparent: Some(CLEAR),
            dispose: DisposalMethod::Keep,
            buffer: Cow::Owned(buffer),
            ..Frame::default()
        }
    }

    fn colour(&mut self, red: u8, green: u8, blue: u8) -> u8 {
        let place = place([red, green, blue]);
        if let Some(known) = self.nearest[place] {
            return known;
        }
        let off = |colour: &[u8; 3]| {
            let by = |a: u8, b: u8| (i32::from(a) - i32::from(b)).pow(2);
            by(colour[0], red) + by(colour[1], green) + by(colour[2], blue)
        };
        let nearest = self
            .palette
            .iter()
            .enumerate()
            .min_by_key(|(_, colour)| off(colour));
        let found = nearest.map_or(0, |(at, _)| at as u8);
        self.nearest[place] = Some(found);
        found
    }
}

/// Returns the index of a color in the nearest-color cache.
fn place(colour: [u8; 3]) -> usize {
    let part = |value: u8| usize::from(value >> (8 - BITS));
    (part(colour[0]) << (2 * BITS)) | (part(colour[1]) << BITS) | part(colour[2])
}

fn palette(theme: Theme) -> Vec<[u8; 3]> {
    let mut palette = Vec::new();
    for (ink, ..) in Ink::ALL {
        for shade in 1..=SHADES + 1 {
            palette.push(on_paper(
                ink,
                f64::from(shade) / f64::from(SHADES + 1),
                theme,
            ));
        }
    }
    palette.extend(sides(theme));
    let step = |part: u16| (part * 255 / (CUBE - 1)) as u8;
    for red in 0..CUBE {
        for green in 0..CUBE {
            for blue in 0..CUBE {
                palette.push([step(red), step(green), step(blue)]);
            }
        }
    }
    palette
}

/// Returns the tints of the two sides of a partition.
fn sides(theme: Theme) -> [[u8; 3]; 2] {
    [Ink::Yes, Ink::No].map(|side| on_paper(side, PALE, theme))
}

/// Alpha-blends a color over the background.
fn on_paper(ink: Ink, opacity: f64, theme: Theme) -> [u8; 3] {
    let (paper, ink) = (rgb(Ink::Paper, theme), rgb(ink, theme));
    [0, 1, 2].map(|part| {
        let (from, to) = (f64::from(paper[part]), f64::from(ink[part]));
        (from + (to - from) * opacity + 0.5) as u8
    })
}

fn rgb(ink: Ink, theme: Theme) -> [u8; 3] {
    let hex = ink.hex(theme);
    let part = |at: usize| {
        hex.get(at..at + 2)
            .and_then(|digits| u8::from_str_radix(digits, 16).ok())
    };
    [1, 3, 5].map(|at| part(at).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a white frame with one accent-colored pixel at index `dot`.
    fn frame(dot: usize) -> Vec<u8> {
        let mut pixels = [0xff, 0xff, 0xff, 0xff].repeat(40 * 30);
        pixels[4 * dot..4 * dot + 4].copy_from_slice(&[0x2f, 0x5b, 0xd7, 0xff]);
        pixels
    }

    #[test]
    fn it_stands_still_where_something_happens() {
        let ms = Micros::from_millis;
        let span = Span {
            from: ms(0),
            to: ms(1_100),
        };
        let shots = shots(span, 1, &[ms(150), ms(1_100), ms(9_000)]);
        assert!(shots.is_sorted_by(|one, next| one.at < next.at));
        let long = shots.iter().filter(|shot| shot.cs > FRAME_CS);
        let long: Vec<Micros> = long.map(|shot| shot.at).collect();
        assert_eq!(long, [ms(150), ms(1_100)]);
        assert_eq!(shots.len(), 13);
    }

    #[test]
    fn a_film_plays_what_was_added() {
        let mut film = Film::new(40, 30, Theme::Light).expect("the encoder starts");
        let dots = [0, 41, 41, 1_199];
        for (number, dot) in (1..).zip(dots) {
            let added = film.add(&frame(dot), number);
            added.expect("the frame is encoded");
        }
        let file = film.finish().expect("the GIF is finished");
        let mut options = gif::DecodeOptions::new();
        options.set_color_output(gif::ColorOutput::RGBA);
        let mut decoder = options
            .read_info(&file[..])
            .expect("the GIF header is valid");
        assert_eq!((decoder.width(), decoder.height()), (40, 30));
        let mut shown = vec![0; 40 * 30 * 4];
        let mut delays = Vec::new();
        for dot in dots {
            let next = decoder
                .read_next_frame()
                .expect("the frame decodes")
                .expect("the frame exists");
            delays.push(next.delay);
            for (at, pixel) in next
                .buffer
                .chunks_exact(4)
                .enumerate()
                .filter(|(_, p)| p[3] != 0)
            {
                let (x, y) = (at % usize::from(next.width), at / usize::from(next.width));
                let place = (usize::from(next.top) + y) * 40 + usize::from(next.left) + x;
                shown[4 * place..4 * place + 4].copy_from_slice(pixel);
            }
            assert_eq!(shown, frame(dot), "token colors are reproduced exactly");
        }
        assert!(
            decoder
                .read_next_frame()
                .expect("the trailer decodes")
                .is_none()
        );
        assert_eq!(delays, [1, 2, 3, 4]);
        assert!(
            file.len() < 1_500,
            "frames store only changed pixels: {} bytes",
            file.len()
        );
    }

    #[test]
    fn both_palettes_fit_a_film() {
        for theme in [Theme::Light, Theme::Dark] {
            assert!(palette(theme).len() <= usize::from(CLEAR));
        }
    }

    #[test]
    fn the_sides_of_a_split_keep_their_colours() {
        for theme in [Theme::Light, Theme::Dark] {
            let mut film = Film::new(1, 1, theme).expect("the encoder starts");
            // Look up near matches first, to try to pollute the cache.
            for [red, green, blue] in film.palette.clone() {
                film.colour(red ^ 3, green ^ 3, blue ^ 3);
            }
            for side @ [red, green, blue] in sides(theme) {
                let shown = film.colour(red, green, blue);
                assert_eq!(film.palette[usize::from(shown)], side);
            }
        }
    }
}
