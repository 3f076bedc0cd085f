import pixelmatch from "pixelmatch";
import { PNG } from "pngjs";

/** Screenshots are compared at a sixth of their size, which hides differences in antialiasing. */
const SHRINK = 6;
/** The smallest color difference that counts. 1 is black against white. */
const THRESHOLD = 0.15;
/**
 * Different pixels are counted in squares with this side, so that small defects aren't outweighed
 * by the size of the image.
 */
const WINDOW = 8;
/** More different pixels than this in one square are a defect. */
export const LIMIT = 5;

/**
 * Returns how many pixels differ in the square that differs most. Small differences in font
 * rendering count as 0.
 */
export function measureDifference(a: PNG, b: PNG): number {
  if (a.width !== b.width || a.height !== b.height) return Number.POSITIVE_INFINITY;
  const small = shrink(a);
  const other = shrink(b);
  return pixelmatch(small.data, other.data, undefined, small.width, small.height, {
    threshold: THRESHOLD,
    includeAA: true,
    windowSize: WINDOW,
  });
}

function shrink({ width, height, data }: PNG): PNG {
  const small = new PNG({ width: Math.ceil(width / SHRINK), height: Math.ceil(height / SHRINK) });
  let to = 0;
  for (let top = 0; top < height; top += SHRINK) {
    const rows = Math.min(SHRINK, height - top);
    for (let left = 0; left < width; left += SHRINK) {
      const columns = Math.min(SHRINK, width - left);
      const corner = (top * width + left) * 4;
      for (let channel = 0; channel < 4; channel++) {
        small.data[to++] = average(data, corner + channel, width, columns, rows);
      }
    }
  }
  return small;
}

/**
 * Returns the average of one color channel in a rectangle. `first` is the index of its first byte.
 */
function average(
  data: Buffer,
  first: number,
  width: number,
  columns: number,
  rows: number,
): number {
  let sum = 0;
  for (let y = 0; y < rows; y++) {
    for (let x = 0; x < columns; x++) sum += data[first + (y * width + x) * 4]!;
  }
  return sum / (rows * columns);
}
