import assert from "node:assert/strict";
import { test } from "node:test";
import { computeHeight, gridLayout, hitAt, nodeAt, podAt } from "./layout.ts";

test("1,000 nodes with 10,000 pods fit on a screen", () => {
  const layout = gridLayout({ nodes: 1000, maxPods: 16, widthPx: 1000, heightPx: 700 });
  assert.ok(computeHeight(layout, 1000) <= 700, `${computeHeight(layout, 1000)} px high`);
  assert.ok(layout.podPx >= 4, `pods of ${layout.podPx} px`);
});

test("a zone of 1,000 nodes fits into a fifth of a screen as tiles", () => {
  const layout = gridLayout({ nodes: 1000, maxPods: 10, widthPx: 164, heightPx: 320 });
  assert.ok(computeHeight(layout, 1000) <= 160);
  const { x, y } = nodeAt(layout, 999);
  assert.deepEqual(hitAt(layout, { x: x + 3, y: y + 3 }), { node: 999 });
});

test("with few nodes, cells are large and labeled", () => {
  const layout = gridLayout({ nodes: 30, maxPods: 16, widthPx: 1000, heightPx: 500 });
  assert.equal(layout.podPx, 12);
  assert.ok(layout.namePx > 0);
});

test("hit testing finds each node and pod where it is drawn", () => {
  const layout = gridLayout({ nodes: 100, maxPods: 20, widthPx: 800, heightPx: 400 });
  for (const node of [0, 7, 99]) {
    for (const pod of [0, 5, 19]) {
      const corner = nodeAt(layout, node);
      const inner = podAt(layout, pod);
      assert.deepEqual(hitAt(layout, { x: corner.x + inner.x + 1, y: corner.y + inner.y + 1 }), {
        node,
        pod,
      });
    }
  }
  assert.equal(hitAt(layout, { x: -5, y: 0 }), undefined);
});
