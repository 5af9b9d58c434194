// Measures flashing by the definition of the general and red flash thresholds in WCAG 2.2.

import { decodePng } from "../pictures/png.mjs";

/** The screen for which WCAG gives the size of 10 degrees of the visual field. */
export const SCREEN = { width: 1024, height: 768 };
const FIELD = { width: 341, height: 256 };
/** The share of the field that may flash. */
export const MAX_FLASHING_SHARE = 0.25;
/** A flash is a pair of opposing changes, and three flashes in a second are allowed. */
const MAX_CHANGES = 6;

const LINEAR = Float32Array.from({ length: 256 }, (_, byte) => {
  const value = byte / 255;
  return value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
});

export const toFrame = (png) => new Uint32Array(new Uint8Array(decodePng(png).rgba).buffer);

/** Returns the frames in which a pixel's luminance has changed by 0.1 against its last change, below 0.8. */
function generalChanges(colors) {
  const changes = [];
  let [darkest, brightest, direction] = [1, 0, 0];
  for (const [frame, [r, g, b]] of colors.entries()) {
    const luminance = 0.2126 * r + 0.7152 * g + 0.0722 * b;
    [darkest, brightest] = [Math.min(darkest, luminance), Math.max(brightest, luminance)];
    const rises = direction <= 0 && luminance - darkest >= 0.1 && darkest < 0.8;
    const falls = direction >= 0 && brightest - luminance >= 0.1 && luminance < 0.8;
    if (rises || falls) {
      changes.push(frame);
      [darkest, brightest, direction] = [luminance, luminance, rises ? 1 : -1];
    }
  }
  return changes;
}

/**
 * Returns the frames in which a pixel has become a saturated red, or stopped being one. WCAG would not count those
 * in which the hue changes little.
 */
function redChanges(colors) {
  const isRed = colors.map(([r, g, b]) => r > 0 && r >= 0.8 * (r + g + b));
  return [...isRed.keys()].filter((frame) => frame > 0 && isRed[frame] !== isRed[frame - 1]);
}

/** Returns the largest share of any field that the pixels with a 1 in `mask` fill. */
function largestShare(mask) {
  const stride = SCREEN.width + 1;
  const sums = new Uint32Array(stride * (SCREEN.height + 1));
  let largest = 0;
  for (let y = 1; y <= SCREEN.height; y++) {
    for (let x = 1; x <= SCREEN.width; x++) {
      const at = y * stride + x;
      sums[at] = mask[(y - 1) * SCREEN.width + x - 1] + sums[at - 1] + sums[at - stride] - sums[at - stride - 1];
      if (x < FIELD.width || y < FIELD.height) continue;
      const above = at - FIELD.height * stride;
      largest = Math.max(largest, sums[at] - sums[at - FIELD.width] - sums[above] + sums[above - FIELD.width]);
    }
  }
  return largest / (FIELD.width * FIELD.height);
}

/**
 * Takes frames that are `frameMs` apart. Returns, for `general` and `red` flashes, the largest share of a field
 * that flashes more than three times in a second. Pixels count together even if they flash at different times.
 */
export function measureFlashes(frames, frameMs) {
  const isTooFast = (changes) =>
    changes.some((frame, index) => (changes[index + MAX_CHANGES] - frame) * frameMs <= 1000);
  const [general, red] = [0, 1].map(() => new Uint8Array(SCREEN.width * SCREEN.height));
  for (let pixel = 0; pixel < general.length; pixel++) {
    let count = 0;
    for (let index = 1; index < frames.length; index++) count += frames[index][pixel] !== frames[index - 1][pixel];
    if (count <= MAX_CHANGES) continue;
    const colors = frames.map((frame) => [0, 8, 16].map((shift) => LINEAR[(frame[pixel] >> shift) & 255]));
    general[pixel] = isTooFast(generalChanges(colors));
    red[pixel] = isTooFast(redChanges(colors));
  }
  return { general: largestShare(general), red: largestShare(red) };
}
