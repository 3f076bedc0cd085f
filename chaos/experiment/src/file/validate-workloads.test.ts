import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { readExperiment, readExperimentWithoutFaults } from "./read.ts";

const faults = {
  entry: "wait",
  templates: [{ name: "wait", templateType: "Suspend", deadline: "1s" }],
};
const read = (spec: object) =>
  readExperiment(
    JSON.stringify({
      apiVersion: "flotilla.dev/v1alpha1",
      kind: "Experiment",
      metadata: { name: "x" },
      spec: { faults, ...spec },
    }),
    "x",
  );
const withWorkload = (fields: object) => ({ workloads: [{ name: "w", ...fields }] });
const redis = { host: "redis" };

test("the database examples are valid, and a workload replaces the default load", () => {
  const texts = globSync(join(import.meta.dirname, "../../../../examples/databases/*/*.yaml")).map(
    (file) => readFileSync(file, "utf8"),
  );
  const experiments = texts
    .filter((text) => text.includes("kind: Experiment"))
    .map((text) => readExperimentWithoutFaults(text, "example"));
  assert.ok(experiments.length > 0);
  for (const { spec } of experiments) assert.deepEqual(spec.load, []);
});

const INVALID: [spec: object, error: RegExp][] = [
  [withWorkload({}), /one of command, redis, postgres/],
  [
    withWorkload({ redis, command: ["x"] }),
    /redis: Forbidden: may not be set together with command/,
  ],
  [withWorkload({ redis, image: "x" }), /image: Forbidden: only applies to a command/],
  [withWorkload({ redis, cas: true }), /cas: Forbidden: only applies to a register/],
  [
    withWorkload({ redis: { ...redis, password: "$(PASSWORD)" } }),
    /"\$\(PASSWORD\)": this variable is not in env/,
  ],
  [withWorkload({ nats: { servers: ["a"] }, model: "queue" }), /model: Unsupported value: "queue"/],
  [withWorkload({ etcd: { endpoints: ["a"] }, singlePrimary: true }), /the etcd client can't tell/],
  [withWorkload({ command: ["x"], files: ["a/x", "b/x"] }), /files\[1\]: Duplicate value/],
  [{ checks: [{ name: "c" }] }, /one of command, job/],
  [{ expect: { dataLoss: "1s" } }, /dataLoss needs a workload/],
];

test("fields that would be ignored or can't work are rejected", () => {
  for (const [spec, error] of INVALID) assert.throws(() => read(spec), error);
});
