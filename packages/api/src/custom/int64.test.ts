import assert from "node:assert/strict";
import { test } from "node:test";
import { normalizeInt64, readJson } from "@flotilla/base";
import * as fc from "fast-check";
import { stringify } from "yaml";
import { applyServerSide } from "../apply/index.ts";
import { decodeBody } from "../decode.ts";
import { builtinDefinitions } from "../definitions.ts";
import { applyPatch } from "../patch/index.ts";
import { toTable } from "../table.ts";
import type { KubeObject } from "../types.ts";
import { customDefinitions } from "./definition.ts";
import { createCrd, deps } from "./testing/crd.ts";

const free = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
const crd = createCrd({
  type: "object",
  properties: { spec: { ...free, properties: { count: { type: "integer", format: "int64" } } } },
});
crd.spec.versions[0]!.additionalPrinterColumns = [
  { name: "Count", type: "integer", jsonPath: ".spec.count" },
];
const [things] = customDefinitions(crd, deps);
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const thing = (spec: unknown): KubeObject => ({
  apiVersion: "example.com/v1",
  kind: "Thing",
  metadata: { name: "a" },
  spec,
});

const MAX_INT64 = 2n ** 63n - 1n;
const int64 = fc
  .oneof(
    fc.bigInt({ min: -MAX_INT64 - 1n, max: MAX_INT64 }),
    fc.constantFrom(MAX_INT64, -MAX_INT64 - 1n, 2n ** 53n + 1n),
  )
  .map(normalizeInt64);
const { value: anything } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    int64,
    fc.double({ min: -1, max: 1, noNaN: true }).map((value) => value + 0),
    fc.string(),
    fc.boolean(),
    tie("list"),
    tie("object"),
  ),
  list: fc.array(tie("value"), { minLength: 1, maxLength: 3 }),
  object: fc.dictionary(fc.constantFrom("a", "b", "7"), tie("value"), {
    minKeys: 1,
    noNullPrototype: true,
  }),
}));
const specs = fc.record({ count: int64, free: anything }, { noNullPrototype: true });

/** Returns the object that is stored after a request with this spec. */
const ROUTES: Record<string, (spec: any) => KubeObject> = {
  JSON: (spec) => decodeBody(things!, bytes(JSON.stringify(thing(spec)))).object,
  YAML: (spec) =>
    decodeBody(things!, bytes(stringify(thing(spec), { version: "1.1" })), {
      contentType: "application/yaml",
    }).object,
  "merge patch": (spec) =>
    applyPatch(things!, thing({}), { type: "merge", body: bytes(JSON.stringify({ spec })) }).object,
  "JSON patch": (spec) => {
    const patch = [
      { op: "replace", path: "/spec", value: spec },
      { op: "test", path: "/spec", value: spec },
    ];
    return applyPatch(things!, thing({}), { type: "json", body: bytes(JSON.stringify(patch)) })
      .object;
  },
  "server-side apply": (spec) =>
    applyServerSide(things!, undefined, {
      body: bytes(JSON.stringify(thing(spec))),
      manager: "m",
      force: false,
      nowMs: 0,
    }).object,
};
for (const [route, store] of Object.entries(ROUTES)) {
  test(`a custom resource preserves 64-bit integers: ${route}`, () => {
    fc.assert(
      fc.property(specs, (spec) => {
        const stored = store(spec);
        assert.deepEqual(stored["spec"], spec);
        assert.deepEqual(readJson<KubeObject>(JSON.stringify(stored))["spec"], spec);
        const cells = toTable(things!, [stored], { nowMs: 0 }).rows![0]!.cells;
        assert.deepEqual(cells, ["a", spec.count]);
      }),
    );
  });
}

test("a built-in kind's field rejects values beyond 64 bits, and 1e18 becomes an integer", () => {
  const jobs = builtinDefinitions().find("batch", "v1", "jobs")!;
  const deadline = (text: string): unknown =>
    (
      decodeBody(jobs, bytes(`{"spec":{"activeDeadlineSeconds":${text}}}`)).object[
        "spec"
      ] as Record<string, unknown>
    )["activeDeadlineSeconds"];
  assert.equal(deadline("1e18"), 10n ** 18n);
  assert.equal(deadline(String(MAX_INT64)), MAX_INT64);
  assert.throws(
    () => deadline(String(MAX_INT64 + 1n)),
    /cannot unmarshal number 9223372036854776000 into Go struct field .* of type int64/,
  );
  assert.throws(() => deadline("1.5"), /of type int64/);
});
