import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { builtinDefinitions } from "../definitions.ts";
import { isApiError } from "../status.ts";
import type { KubeObject } from "../types.ts";
import { applyPatch } from "./index.ts";
import { applyJsonPatch } from "./json-patch.ts";
import { applyMergePatch, createMergePatch } from "./merge-patch.ts";

const deployments = builtinDefinitions().find("apps", "v1", "deployments")!;
const bytes = (value: unknown) => new TextEncoder().encode(JSON.stringify(value));

const live = (): KubeObject => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", labels: { app: "web", tier: "front" }, finalizers: ["a/b", "c/d"] },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: {
        containers: [
          {
            name: "main",
            image: "one",
            env: [
              { name: "A", value: "1" },
              { name: "B", value: "2" },
            ],
          },
          { name: "side", image: "two" },
        ],
        tolerations: [{ key: "a" }],
      },
    },
  },
});

const strategic = (patch: unknown): any =>
  applyPatch(deployments, live(), { type: "strategic", body: bytes(patch) }).object;
const podSpec = (obj: any) => obj.spec.template.spec;

const CASES: [string, unknown, (obj: any) => unknown, unknown][] = [
  [
    "the type is the URL's, whatever the patch says",
    { apiVersion: "v1", kind: "Scale", spec: { replicas: 3 } },
    (o) => [o.apiVersion, o.kind, o.spec.replicas],
    ["apps/v1", "Deployment", 3],
  ],
  [
    "lists merge by their key",
    { spec: { template: { spec: { containers: [{ name: "side", image: "new" }] } } } },
    (o) => podSpec(o).containers.map((c: any) => `${c.name}=${c.image}`),
    ["main=one", "side=new"],
  ],
  [
    "an unknown key is added",
    { spec: { template: { spec: { containers: [{ name: "third", image: "x" }] } } } },
    (o) => podSpec(o).containers.length,
    3,
  ],
  [
    "$patch: delete removes an item",
    { spec: { template: { spec: { containers: [{ name: "side", $patch: "delete" }] } } } },
    (o) => podSpec(o).containers.map((c: any) => c.name),
    ["main"],
  ],
  [
    "$patch: replace replaces the list",
    {
      spec: {
        template: { spec: { containers: [{ $patch: "replace" }, { name: "only", image: "x" }] } },
      },
    },
    (o) => podSpec(o).containers.map((c: any) => c.name),
    ["only"],
  ],
  [
    "$setElementOrder sorts",
    {
      spec: {
        template: { spec: { "$setElementOrder/containers": [{ name: "side" }, { name: "main" }] } },
      },
    },
    (o) => podSpec(o).containers.map((c: any) => c.name),
    ["side", "main"],
  ],
  [
    "inner lists merge too",
    {
      spec: {
        template: { spec: { containers: [{ name: "main", env: [{ name: "B", value: "3" }] }] } },
      },
    },
    (o) => podSpec(o).containers[0].env,
    [
      { name: "A", value: "1" },
      { name: "B", value: "3" },
    ],
  ],
  [
    "null removes",
    { metadata: { labels: { tier: null } } },
    (o) => o.metadata.labels,
    { app: "web" },
  ],
  [
    "lists without a merge key are replaced",
    { spec: { template: { spec: { tolerations: [{ key: "b" }] } } } },
    (o) => podSpec(o).tolerations,
    [{ key: "b" }],
  ],
  [
    "primitives merge as a set",
    { metadata: { finalizers: ["c/d", "e/f"] } },
    (o) => o.metadata.finalizers,
    ["a/b", "c/d", "e/f"],
  ],
  [
    "$deleteFromPrimitiveList",
    { metadata: { "$deleteFromPrimitiveList/finalizers": ["a/b"] } },
    (o) => o.metadata.finalizers,
    ["c/d"],
  ],
];

for (const [what, patch, select, expected] of CASES) {
  test(`strategic merge: ${what}`, () => assert.deepEqual(select(strategic(patch)), expected));
}

test("strategic merge doesn't mutate the live object, and an empty patch is a no-op", () => {
  const before = live();
  const { object } = applyPatch(deployments, before, { type: "strategic", body: bytes({}) });
  assert.deepEqual(before, live());
  assert.deepEqual(
    podSpec(object).containers.map((c: any) => c.image),
    ["one", "two"],
  );
});

test("RFC 7386: a merge patch is idempotent, and no nulls remain", () => {
  const json = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.string(),
      fc.integer(),
      fc.constant(null),
      fc.array(fc.integer()),
      tie("object"),
    ),
    object: fc.dictionary(fc.constantFrom("a", "b", "c"), tie("value")),
  }));
  fc.assert(
    fc.property(json.object, json.object, (target, patch) => {
      const once = applyMergePatch(target, patch);
      assert.deepEqual(applyMergePatch(once, patch), once);
      for (const [key, value] of Object.entries(patch as object)) {
        if (value === null) assert.ok(!Object.hasOwn(once as object, key));
      }
    }),
  );
});

test("a patch computed from two objects turns one into the other, as a merge patch and as a JSON patch", () => {
  const json = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.string(),
      fc.integer(),
      fc.array(fc.integer()),
      tie("object"),
    ),
    object: fc.dictionary(fc.constantFrom("a", "b/c", "~d"), tie("value"), {
      noNullPrototype: true,
    }),
  }));

  fc.assert(
    fc.property(json.object, json.object, (from, to) => {
      assert.deepEqual(applyMergePatch(from, createMergePatch(from, to)), to);
      const escaped = (key: string) => `/${key.replaceAll("~", "~0").replaceAll("/", "~1")}`;
      const removed = Object.keys(from as object).map((key) => ({
        op: "remove",
        path: escaped(key),
      }));
      const added = Object.entries(to as object).map(([key, value]) => ({
        op: "add",
        path: escaped(key),
        value,
      }));
      assert.deepEqual(applyJsonPatch(from as object, [...removed, ...added]), to);
    }),
  );
});

test("the error for a JSON patch that doesn't apply has no details", () => {
  assert.throws(
    () =>
      applyPatch(deployments, live(), {
        type: "json",
        body: bytes([{ op: "remove", path: "/none" }]),
      }),
    (error) =>
      isApiError(error, "Invalid") &&
      error.message === "the server rejected our request due to an error in our request",
  );
});

const REJECTED: [string, "strategic" | "merge" | "json", string, string | RegExp][] = [
  ["invalid JSON", "strategic", "{", "unexpected end of JSON input"],
  ["invalid JSON", "merge", "{", "error decoding patch: unexpected end of JSON input"],
  [
    "not an object",
    "strategic",
    "[]",
    "json: cannot unmarshal array into Go value of type map[string]interface {}",
  ],
  [
    "a string in place of a number",
    "strategic",
    '{"spec":{"replicas":"x"}}',
    ' "" is invalid: patch: Invalid value: "map[spec:map[replicas:x]]": unrecognized type: int32',
  ],
  [
    "a string in place of a list",
    "strategic",
    '{"spec":{"template":{"spec":{"containers":"x"}}}}',
    ' "" is invalid: patch: Invalid value: "map[spec:map[template:map[spec:map[containers:x]]]]": cannot restore slice from string',
  ],
  [
    "a label that is a number",
    "strategic",
    '{"metadata":{"labels":{"a":1}}}',
    ' "" is invalid: patch: Invalid value: "map[metadata:map[labels:map[a:1]]]": cannot convert int64 to string',
  ],
  [
    "an unknown field and a duplicate field",
    "strategic",
    '{"spec":{"repicas":3,"paused":true,"paused":null}}',
    ' "" is invalid: patch: Invalid value: "map[spec:map[paused:<nil> repicas:3]]": strict decoding error: duplicate field "spec.paused", unknown field "spec.repicas"',
  ],
  [
    "an operation with an unknown field and a duplicate field",
    "json",
    '[{"op":"add","foo":1,"path":"/spec/paused","path":"/spec/paused","value":true}]',
    /: strict decoding error: json patch unknown field "\[0\]\.foo", json patch duplicate field "\[0\]\.path"$/,
  ],
  [
    "the whole result",
    "merge",
    '{"spec":{"replicas":"x"}}',
    /^ "" is invalid: patch: Invalid value: "{\\"apiVersion.*": json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32$/,
  ],
  [
    "an item without its key",
    "strategic",
    '{"spec":{"template":{"spec":{"containers":[{"image":"x"}]}}}}',
    "map: map[image:x] does not contain declared merge key: name",
  ],
];

for (const [what, type, body, message] of REJECTED) {
  test(`${type} patch rejected: ${what}`, () => {
    const patch = {
      type,
      body: new TextEncoder().encode(body),
      fieldValidation: "Strict" as const,
    };
    assert.throws(() => applyPatch(deployments, live(), patch), { message });
  });
}

const ORDERS: [
  what: string,
  containers: unknown[],
  order: string[] | undefined,
  expected: string[],
][] = [
  ["a new item comes first", [{ name: "new", image: "n" }], undefined, ["new", "main", "side"]],
  ["a changed one stays", [{ name: "side", image: "n" }], undefined, ["main", "side"]],
  ["the patch's own order", [{ name: "side" }, { name: "main" }], undefined, ["side", "main"]],
  [
    "as $setElementOrder says",
    [{ name: "new", image: "n" }],
    ["main", "side", "new"],
    ["main", "side", "new"],
  ],
  [
    "server-only items stay before what followed them",
    [{ name: "side", image: "n" }],
    ["side"],
    ["main", "side"],
  ],
];
for (const [what, containers, order, expected] of ORDERS) {
  test(`strategic merge, order: ${what}`, () => {
    const before: any = live();
    before.spec.template.spec.containers = ["main", "side"].map((name) => ({ name, image: "i" }));
    const spec = {
      containers,
      ...(order ? { "$setElementOrder/containers": order.map((name) => ({ name })) } : {}),
    };
    const { object }: any = applyPatch(deployments, before, {
      type: "strategic",
      body: bytes({ spec: { template: { spec } } }),
    });
    assert.deepEqual(
      object.spec.template.spec.containers.map(({ name }: any) => name),
      expected,
    );
  });
}
test("an element order that omits an item of the patch is rejected", () => {
  const spec = {
    containers: [{ name: "q", image: "x" }],
    "$setElementOrder/containers": [{ name: "main" }],
  };
  assert.throws(
    () => strategic({ spec: { template: { spec } } }),
    /doesn't match \$setElementOrder list/,
  );
});

test("an error about a malformed result shows the object as Go writes it", () => {
  const shown = (type: "merge" | "json", patch: unknown): string => {
    try {
      applyPatch(deployments, live(), { type, body: bytes(patch) });
    } catch (error) {
      return String((error as Error).message);
    }
    return "accepted";
  };

  // Upstream reads only the objects that a patch reaches into maps, whose members are sorted. All
  // others keep the order of the struct.
  const start =
    '{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web","labels":{"app":"web","tier":"front"},"finalizers":';
  for (const text of [
    shown("merge", { spec: [] }),
    shown("json", [{ op: "replace", path: "/spec", value: [] }]),
  ]) {
    assert.match(
      text,
      /cannot unmarshal array into Go struct field Deployment\.spec of type v1\.DeploymentSpec$/,
    );
    assert.ok(text.includes(JSON.stringify(start).slice(1, -1)), text);
  }
  assert.ok(
    shown("merge", { metadata: { labels: [] } }).includes(
      String.raw`\"metadata\":{\"finalizers\":`,
    ),
  );

  // What the patch itself contains is shown as the client sent it, with sorted members after a
  // merge.
  const container = { name: "c", image: "i", ports: {} };
  const inSpec = { template: { spec: { containers: [container] } } };
  const sent = String.raw`{\"name\":\"c\",\"image\":\"i\",\"ports\":{}}`;
  assert.ok(
    shown("json", [
      { op: "replace", path: "/spec/template/spec/containers/0", value: container },
    ]).includes(sent),
  );
  assert.ok(
    shown("merge", { spec: inSpec }).includes(
      String.raw`{\"image\":\"i\",\"name\":\"c\",\"ports\":{}}`,
    ),
  );
});

test("a strategic merge truncates numbers to 32 bits, as upstream does, but other patches reject larger ones", () => {
  const body = bytes({ spec: { replicas: 2 ** 31 } });
  assert.equal(
    (applyPatch(deployments, live(), { type: "strategic", body }).object as any).spec.replicas,
    -(2 ** 31),
  );
  assert.throws(
    () => applyPatch(deployments, live(), { type: "merge", body }),
    /cannot unmarshal number 2147483648/,
  );
});

test("a JSON patch finds the nulls that Go writes for missing lists", () => {
  const nodes = builtinDefinitions().find("storage.k8s.io", "v1", "csinodes")!;
  const spec = { drivers: [{ name: "d", nodeID: "1" }] };
  const node = {
    apiVersion: "storage.k8s.io/v1",
    kind: "CSINode",
    metadata: { name: "n" },
    spec,
  } as unknown as KubeObject;
  const tested = (driver: object) => () =>
    applyPatch(nodes, node, {
      type: "json",
      body: bytes([{ op: "test", path: "/spec/drivers/0", value: driver }]),
    }).object;
  assert.throws(tested({ name: "d", nodeID: "1" }), /the server rejected our request/);
  assert.deepEqual(tested({ name: "d", nodeID: "1", topologyKeys: null })()["spec"], spec);
});
