import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject, Secret } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { parseObjects } from "@flotilla/kubectl/objects/files.ts";
import { readConfig } from "../input/config.ts";
import type { UpgradeManifests } from "../input/versions.ts";
import { adaptUpgrade } from "./upgrade.ts";

/** Renders a chart that generates the Secret `chart`, and needs the Secret `external`. */
function render(image: string, password: string) {
  const text = `---
{apiVersion: v1, kind: Secret, metadata: {name: chart}, stringData: {password: ${password}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: "${image}",
  env: [{name: A, valueFrom: {secretKeyRef: {name: external, key: token}}}]}]}}`;
  return parseObjects({ source: "chart", text }).map((object) => ({ source: "chart", object }));
}

function run(fields: Partial<UpgradeManifests>, images: Record<string, string> = {}) {
  const config = { ...readConfig(undefined, []), images };
  const input = {
    manifests: render("web:2", "b"),
    prerequisites: [],
    namespace: undefined,
    config,
  };
  const versions = {
    origin: "main",
    old: render("web:1", "a"),
    oldVariables: {},
    upgrade: render("web:2", "c"),
    isChart: true,
    usesLookup: false,
    usesRevision: false,
    ...fields,
  };
  return adaptUpgrade(input, versions, { nowMs: 0, random: seededRandom(1) }).upgrade;
}

const findSecret = (objects: readonly KubeObject[], name: string): Secret | undefined =>
  objects.find(({ metadata }) => metadata.name === name);

test("made-up values stay, and a chart's random values only if it can look them up", () => {
  const { oldObjects, newObjects } = run({});
  assert.ok(findSecret(oldObjects, "external")?.data?.["token"]);
  assert.deepEqual(findSecret(newObjects, "external"), findSecret(oldObjects, "external"));
  assert.deepEqual(findSecret(newObjects, "chart")?.stringData, { password: "c" });

  const kept = findSecret(run({ usesLookup: true }).newObjects, "chart");
  assert.deepEqual(kept?.stringData, { password: "a" });
});

test("an entry of the check file must apply to one of the versions", () => {
  assert.match(JSON.stringify(run({}, { "web:1": "web:old" }).oldObjects), /web:old/);
  assert.throws(() => run({}, { "web:3": "web:old" }), /no container has the image web:3/);
  assert.throws(() => run({ oldVariables: { TAG: "1" } }), /has no placeholder TAG/);
});

test("two images that get the same replacement leave the upgrade unchecked", () => {
  assert.match(run({}, { web: "web:dev" }).gaps.join(), /from web:1 to web:2.*both with web:dev/);
  assert.deepEqual(run({}, { "web:1": "web:old", web: "web:dev" }).gaps, []);
});

test("a Secret that only the new version names exists before the upgrade", () => {
  const { oldObjects } = run({ old: render("web:1", "a").slice(0, 1) });
  assert.ok(findSecret(oldObjects, "external"));
});

test("an upgrade that changes nothing says how to compare two images", () => {
  const same = { old: render("web:2", "b"), upgrade: render("web:2", "b") };
  assert.match(run(same).gaps.join(), /the same objects and images.*--from-set/);
});
