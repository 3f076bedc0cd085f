import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { PNG } from "pngjs";
import { LIMIT, measureDifference } from "./compare.ts";

/** The coordinates below refer to this picture, so it is not regenerated with the screenshots. */
const image = PNG.sync.read(readFileSync(new URL("sample.png", import.meta.url)));

interface Area {
  x: number;
  y: number;
  width: number;
  height: number;
}
type Color = readonly number[];

/** Returns a copy of the screenshot with an area overwritten. */
function changed({ x, y, width, height }: Area, color: (x: number, y: number) => Color): PNG {
  const copy = new PNG({ width: image.width, height: image.height });
  copy.data.set(image.data);
  for (let row = y; row < y + height; row++) {
    for (let column = x; column < x + width; column++) {
      copy.data.set(color(column, row), (row * image.width + column) * 4);
    }
  }
  return copy;
}
const at = (x: number, y: number): Color => {
  const start =
    (Math.min(y, image.height - 1) * image.width + Math.max(0, Math.min(x, image.width - 1))) * 4;
  return [...image.data.subarray(start, start + 4)];
};

test("letters and edges may be drawn a little differently, and a pixel away", () => {
  for (const shiftPx of [0, 1, -1, image.width, -image.width]) {
    const moved = new PNG({ width: image.width, height: image.height });
    moved.data.set(image.data);
    image.data.copy(moved.data, Math.max(0, shiftPx) * 4, Math.max(0, -shiftPx) * 4);
    const difference = measureDifference(image, moved);
    assert.ok(difference <= LIMIT, `${difference} if shifted by ${shiftPx}`);
  }
});

const DEFECTS: [string, PNG][] = [
  ["a button is missing", changed({ x: 690, y: 60, width: 150, height: 48 }, () => at(680, 60))],
  ["a pod is missing", changed({ x: 440, y: 428, width: 116, height: 26 }, () => at(440, 470))],
  [
    "the flag is blue",
    changed({ x: 386, y: 190, width: 30, height: 30 }, (x, y) => [
      ...at(x, y).slice(0, 3).reverse(),
      255,
    ]),
  ],
  [
    "a text covers another one",
    changed({ x: 24, y: 100, width: 400, height: 20 }, (x, y) => at(x, y - 30)),
  ],
  [
    "a column has moved",
    changed({ x: 200, y: 240, width: 140, height: 240 }, (x, y) => at(x - 8, y)),
  ],
];
for (const [what, defect] of DEFECTS) {
  test(`detects that ${what}`, () =>
    assert.ok(measureDifference(image, defect) > LIMIT, `${measureDifference(image, defect)}`));
}
