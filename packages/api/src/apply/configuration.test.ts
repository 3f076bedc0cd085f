import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions } from "../definitions.ts";
import type { KubeObject } from "../types.ts";
import { mergeConfiguration } from "./configuration.ts";

const pods = builtinDefinitions().find("", "v1", "pods")!;
const live = (spec: object): KubeObject =>
  ({ apiVersion: "v1", kind: "Pod", metadata: { name: "x", labels: { a: "1" } }, spec }) as never;
const merge = (spec: object, configuration: object): any =>
  mergeConfiguration(pods, live(spec), configuration);

test("items are merged by key in the applied order, and maps are merged entry by entry", () => {
  const merged = merge(
    { containers: [{ name: "a", image: "1" }] },
    {
      metadata: { labels: { b: "2" } },
      spec: {
        containers: [
          { name: "b", image: "2" },
          { name: "a", stdin: true },
        ],
      },
    },
  );
  assert.deepEqual(merged.metadata, { name: "x", labels: { a: "1", b: "2" } });
  assert.deepEqual(
    merged.spec.containers.map(({ name, image, stdin }: any) => [name, image, stdin]),
    [
      ["b", "2", undefined],
      ["a", "1", true],
    ],
  );
});

test("among items with duplicate keys the first is updated and the rest removed; other lists are untouched", () => {
  const duplicated = {
    name: "c",
    env: [{ name: "A", value: "1" }, { name: "B" }, { name: "A", value: "2" }],
  };
  const mergeEnv = (configuration: object) =>
    merge({ containers: [duplicated] }, configuration).spec.containers[0].env;
  assert.deepEqual(
    mergeEnv({ spec: { containers: [{ name: "c", env: [{ name: "A", value: "3" }] }] } }),
    [{ name: "A", value: "3" }, { name: "B" }],
  );
  assert.equal(mergeEnv({ spec: { hostname: "h" } }).length, 3);
});

test("false, 0 and empty values replace other values", () => {
  const merged = merge(
    { hostNetwork: true, hostname: "h", containers: [] },
    { spec: { hostNetwork: false, hostname: "" } },
  );
  assert.deepEqual([merged.spec.hostNetwork ?? false, merged.spec.hostname ?? ""], [false, ""]);
});

const REJECTED: [configuration: object, problem: string][] = [
  [
    { spec: { initContainers: [{ name: "a", args: ["x"] }], affinity: { nodeAffinity: {} } } },
    "invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: .spec.initContainers[0].args",
  ],
  [
    { spec: { hostnamex: 1 } },
    "failed to convert patch object to typed object: .spec.hostnamex: field not declared in schema",
  ],
  [
    { spec: { containers: [{ name: "a" }, { name: "a" }] } },
    'failed to convert patch object to typed object: .spec.containers: duplicate entries for key [name="a"]',
  ],
];
for (const [configuration, problem] of REJECTED) {
  test(`rejects ${JSON.stringify(configuration)}`, () => {
    assert.throws(() => merge({ containers: [{ name: "a" }] }, configuration), {
      message: problem,
    });
  });
}
