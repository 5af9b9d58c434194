//! Encodes an animated GIF from RGBA frames that the caller rasterizes.
//!
//! The fixed palette contains every color token, its blends with the background (for anti-aliased
//! edges), the tint of a partition and a uniform color cube. Each frame stores only the pixels that
//! changed.

use std::borrow::Cow;

use gif::{DisposalMethod, Encoder, EncodingError, Frame, Repeat};

use crate::picture::{ColorToken, TINT_OPACITY, Theme};

/// The palette index that lets the previous frame show through.
const TRANSPARENT_INDEX: u8 = 255;
/// The number of intermediate blends between the background and each color token.
const BLEND_STEPS: u16 = 4;
/// The number of levels per channel in the color cube.
const CUBE_LEVELS: u16 = 5;
/// Bits per color channel in the key of the nearest-color cache.
const CACHE_KEY_BITS: u32 = 5;

/// An incremental GIF encoder.
pub struct GifEncoder {
    encoder: Encoder<Vec<u8>>,
    width: u16,
    height: u16,
    palette: Vec<[u8; 3]>,
    /// The nearest palette index for each quantized color seen so far.
    nearest_cache: Vec<Option<u8>>,
    /// The palette indices of the previous frame's pixels.
    previous: Vec<u8>,
}

impl GifEncoder {
    pub fn new(width: u16, height: u16, theme: Theme) -> Result<GifEncoder, EncodingError> {
        let palette = palette(theme);
        debug_assert!(
            palette.len() <= usize::from(TRANSPARENT_INDEX),
            "the last palette index is reserved for transparency"
        );
        let mut encoder = Encoder::new(Vec::new(), width, height, palette.as_flattened())?;
        encoder.set_repeat(Repeat::Infinite)?;
        let mut nearest_cache = vec![None; 1 << (3 * CACHE_KEY_BITS)];
        // Pre-fill the cache so that exact colors are not displaced by similar ones with the same
        // key. The background is inserted last and wins any collision.
        let token_colors = ColorToken::ALL
            .iter()
            .rev()
            .map(|(color, ..)| rgb(*color, theme));
        for exact in [partition_tint(theme)].into_iter().chain(token_colors) {
            let index = palette.iter().position(|color| *color == exact);
            nearest_cache[cache_key(exact)] = index.map(|index| index as u8);
        }
        Ok(GifEncoder {
            encoder,
            width,
            height,
            palette,
            nearest_cache,
            previous: Vec::new(),
        })
    }

    /// Appends a frame of RGBA pixels that is shown for `duration_cs` centiseconds.
    pub fn add_frame(&mut self, pixels: &[u8], duration_cs: u16) -> Result<(), EncodingError> {
        debug_assert_eq!(
            pixels.len(),
            4 * usize::from(self.width) * usize::from(self.height)
        );
        let (pixels, _) = pixels.as_chunks();
        let next: Vec<u8> = pixels
            .iter()
            .map(|&[red, green, blue, _alpha]| self.palette_index(red, green, blue))
            .collect();
        let mut frame = self.diff_frame(&next);
        frame.delay = duration_cs;
        self.encoder.write_frame(&frame)?;
        self.previous = next;
        Ok(())
    }

    /// Returns the bytes of the GIF file.
    pub fn finish(self) -> Result<Vec<u8>, EncodingError> {
        self.encoder.into_inner()
    }

    /// Returns the bounding box of the changed pixels as a frame in which unchanged pixels are
    /// transparent.
    fn diff_frame(&self, next: &[u8]) -> Frame<'static> {
        let width = usize::from(self.width);
        let changed = |index: usize| self.previous.get(index) != Some(&next[index]);
        let rows =
            (0..next.len() / width).filter(|row| (0..width).any(|x| changed(row * width + x)));
        let mut top = usize::MAX;
        let mut bottom = 0;
        let mut left = width;
        let mut right = 0;
        for row in rows {
            top = top.min(row);
            bottom = row;
            for x in (0..width).filter(|x| changed(row * width + x)) {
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
                let index = row * width + x;
                buffer.push(if changed(index) {
                    next[index]
                } else {
                    TRANSPARENT_INDEX
                });
            }
        }
        Frame {
            top: top as u16,
            left: left as u16,
            width: (right - left + 1) as u16,
            height: (bottom - top + 1) as u16,
            transparent: Some(TRANSPARENT_INDEX),
            dispose: DisposalMethod::Keep,
            buffer: Cow::Owned(buffer),
            ..Frame::default()
        }
    }

    fn palette_index(&mut self, red: u8, green: u8, blue: u8) -> u8 {
        let key = cache_key([red, green, blue]);
        if let Some(cached) = self.nearest_cache[key] {
            return cached;
        }
        let squared_distance = |color: &[u8; 3]| {
            let squared_diff = |a: u8, b: u8| (i32::from(a) - i32::from(b)).pow(2);
            squared_diff(color[0], red)
                + squared_diff(color[1], green)
                + squared_diff(color[2], blue)
        };
        let nearest = self
            .palette
            .iter()
            .enumerate()
            .min_by_key(|(_, color)| squared_distance(color));
        let index = nearest.map_or(0, |(index, _)| index as u8);
        self.nearest_cache[key] = Some(index);
        index
    }
}

/// Returns the index of a color in the nearest-color cache.
fn cache_key(color: [u8; 3]) -> usize {
    let channel = |value: u8| usize::from(value >> (8 - CACHE_KEY_BITS));
    (channel(color[0]) << (2 * CACHE_KEY_BITS))
        | (channel(color[1]) << CACHE_KEY_BITS)
        | channel(color[2])
}

fn palette(theme: Theme) -> Vec<[u8; 3]> {
    let mut palette = Vec::new();
    for (color, ..) in ColorToken::ALL {
        for shade in 1..=BLEND_STEPS + 1 {
            palette.push(blend_with_background(
                color,
                f64::from(shade) / f64::from(BLEND_STEPS + 1),
                theme,
            ));
        }
    }
    // The blends of the background with itself are all the same.
    palette.dedup();
    palette.push(partition_tint(theme));
    let step = |channel: u16| (channel * 255 / (CUBE_LEVELS - 1)) as u8;
    for red in 0..CUBE_LEVELS {
        for green in 0..CUBE_LEVELS {
            for blue in 0..CUBE_LEVELS {
                palette.push([step(red), step(green), step(blue)]);
            }
        }
    }
    palette
}

/// Returns the tint behind one side of a partition.
fn partition_tint(theme: Theme) -> [u8; 3] {
    blend_with_background(ColorToken::Danger, TINT_OPACITY, theme)
}

/// Alpha-blends a color over the background.
fn blend_with_background(color: ColorToken, opacity: f64, theme: Theme) -> [u8; 3] {
    let background = rgb(ColorToken::Background, theme);
    let color = rgb(color, theme);
    [0, 1, 2].map(|channel| {
        let (from, to) = (f64::from(background[channel]), f64::from(color[channel]));
        (from + (to - from) * opacity + 0.5) as u8
    })
}

fn rgb(color: ColorToken, theme: Theme) -> [u8; 3] {
    let hex = color.hex(theme);
    let channel = |offset: usize| {
        hex.get(offset..offset + 2)
            .and_then(|digits| u8::from_str_radix(digits, 16).ok())
    };
    [1, 3, 5].map(|offset| channel(offset).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a white frame with one accent-colored pixel at `pixel_index`.
    fn test_frame(pixel_index: usize) -> Vec<u8> {
        let mut pixels = [0xff, 0xff, 0xff, 0xff].repeat(40 * 30);
        pixels[4 * pixel_index..4 * pixel_index + 4].copy_from_slice(&[0x2f, 0x5b, 0xd7, 0xff]);
        pixels
    }

    #[test]
    fn decoded_frames_match_input() {
        let mut encoder = GifEncoder::new(40, 30, Theme::Light).expect("the encoder starts");
        let pixel_indices = [0, 41, 41, 1_199];
        for (duration_cs, pixel_index) in (1..).zip(pixel_indices) {
            let added = encoder.add_frame(&test_frame(pixel_index), duration_cs);
            added.expect("the frame is encoded");
        }
        let file = encoder.finish().expect("the GIF is finished");
        let mut options = gif::DecodeOptions::new();
        options.set_color_output(gif::ColorOutput::RGBA);
        let mut decoder = options
            .read_info(&file[..])
            .expect("the GIF header is valid");
        assert_eq!((decoder.width(), decoder.height()), (40, 30));
        let mut decoded = vec![0; 40 * 30 * 4];
        let mut delays = Vec::new();
        for pixel_index in pixel_indices {
            let next = decoder
                .read_next_frame()
                .expect("the frame decodes")
                .expect("the frame exists");
            delays.push(next.delay);
            let (pixels, _) = next.buffer.as_chunks::<4>();
            for (index, pixel) in pixels.iter().enumerate().filter(|(_, p)| p[3] != 0) {
                let (x, y) = (
                    index % usize::from(next.width),
                    index / usize::from(next.width),
                );
                let offset = (usize::from(next.top) + y) * 40 + usize::from(next.left) + x;
                decoded[4 * offset..4 * offset + 4].copy_from_slice(pixel);
            }
            assert_eq!(
                decoded,
                test_frame(pixel_index),
                "token colors are reproduced exactly"
            );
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
    fn palettes_leave_room_for_transparency() {
        for theme in [Theme::Light, Theme::Dark] {
            assert!(palette(theme).len() <= usize::from(TRANSPARENT_INDEX));
        }
    }

    #[test]
    fn partition_tint_is_reproduced_exactly() {
        for theme in [Theme::Light, Theme::Dark] {
            let mut encoder = GifEncoder::new(1, 1, theme).expect("the encoder starts");
            // Look up near matches first, to try to pollute the cache.
            for [red, green, blue] in encoder.palette.clone() {
                encoder.palette_index(red ^ 3, green ^ 3, blue ^ 3);
            }
            let tint @ [red, green, blue] = partition_tint(theme);
            let decoded = encoder.palette_index(red, green, blue);
            assert_eq!(encoder.palette[usize::from(decoded)], tint);
        }
    }
}
