import assert from "node:assert/strict";
import { test } from "node:test";
import { applyJsonPatch, JsonPatchError } from "./json-patch.ts";

const JSON_PATCHES: [string, unknown[], unknown][] = [
  [
    "add to a list",
    [{ op: "add", path: "/list/1", value: 9 }],
    { list: [1, 9, 2], a: { "b/c": 1 } },
  ],
  ["append", [{ op: "add", path: "/list/-", value: 9 }], { list: [1, 2, 9], a: { "b/c": 1 } }],
  [
    "escaped names",
    [{ op: "replace", path: "/a/b~1c", value: 2 }],
    { list: [1, 2], a: { "b/c": 2 } },
  ],
  ["move", [{ op: "move", from: "/list/0", path: "/x" }], { list: [2], a: { "b/c": 1 }, x: 1 }],
  [
    "replace what an object does not have yet",
    [{ op: "replace", path: "/b", value: 1 }],
    { list: [1, 2], a: { "b/c": 1 }, b: 1 },
  ],
  [
    "test, then remove",
    [
      { op: "test", path: "", value: { list: [1, 2], a: { "b/c": 1 } } },
      { op: "test", path: "/list/0", value: 1 },
      { op: "remove", path: "/a" },
    ],
    { list: [1, 2] },
  ],
];

for (const [what, patch, expected] of JSON_PATCHES) {
  test(`JSON patch: ${what}`, () =>
    assert.deepEqual(applyJsonPatch({ list: [1, 2], a: { "b/c": 1 } }, patch), expected));
}

const DO_NOT_APPLY: [patch: object[], problem: string][] = [
  [
    [{ op: "remove", path: "/none" }],
    "error in remove for path: '/none': Unable to remove nonexistent key: none: missing value",
  ],
  [[{ op: "test", path: "/list/0", value: 7 }], "testing value /list/0 failed: test failed"],
  [
    [{ op: "replace", path: "/no/where", value: 1 }],
    "replace operation does not apply: doc is missing path: /no/where: missing value",
  ],
  [
    [{ op: "replace", path: "/list/-", value: 1 }],
    "replace operation does not apply: doc is missing key: /list/-: missing value",
  ],
  [
    [{ op: "add", path: "/list/9" }],
    "error in add for path: '/list/9': Unable to access invalid index: 9: invalid index referenced",
  ],
];
for (const [patch, problem] of DO_NOT_APPLY) {
  test(`a JSON patch that does not apply: ${JSON.stringify(patch)}`, () => {
    assert.throws(() => applyJsonPatch({ list: [1] }, patch), {
      name: "JsonPatchError",
      message: problem,
    });
  });
}

test("exponential copies are rejected before they exhaust memory", () => {
  const doubling = Array.from({ length: 60 }, (_, i) => ({
    op: "copy",
    from: "/a",
    path: `/a/x${i}`,
  }));
  assert.throws(() => applyJsonPatch({ a: { text: "x".repeat(100) } }, doubling), {
    name: "JsonPatchError",
    message: /exceeding the limit/,
  });
});

const POINTERS: [operation: object, expected: unknown[] | undefined][] = [
  [{ op: "add", path: "/l/-1", value: 9 }, [1, 2, 9]],
  [{ op: "add", path: "/l/-", value: 9 }, [1, 2, 9]],
  [{ op: "remove", path: "/l/-1" }, [1]],
  [{ op: "add", path: "/l/0" }, [null, 1, 2]],
  [{ op: "remove", path: "/l/-" }, undefined],
  [{ op: "replace", path: "/l/2", value: 9 }, undefined],
  [{ op: "replace", path: "", value: {} }, undefined],
  [{ op: "remove", path: "" }, undefined],
  [{ op: "nope", path: "/l" }, undefined],
  [{ path: "l" }, undefined],
];
for (const [operation, expected] of POINTERS) {
  test(`JSON patch ${JSON.stringify(operation)}`, () => {
    if (expected) {
      assert.deepEqual(applyJsonPatch({ l: [1, 2] }, [operation]), { l: expected });
    } else {
      assert.throws(() => applyJsonPatch({ l: [1, 2] }, [operation]), JsonPatchError);
    }
  });
}
