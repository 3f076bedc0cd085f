import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { planRelease } from "./release.ts";

const object = (kind: string, name: string, annotations = {}): KubeObject => ({
  kind,
  metadata: { name, annotations },
});
const hook = (kind: string, name: string, events: string, weight = "0") =>
  object(kind, name, { "helm.sh/hook": events, "helm.sh/hook-weight": weight });

const OLD = [
  object("Deployment", "web"),
  object("Deployment", "legacy"),
  object("PersistentVolumeClaim", "data", { "helm.sh/resource-policy": "keep" }),
  hook("Job", "seed", "post-install"),
  hook("Job", "undo", "pre-rollback"),
];
const NEW = [
  object("Deployment", "web"),
  object("ConfigMap", "settings"),
  hook("Job", "migrate", "post-install, pre-upgrade"),
  hook("Secret", "password", "pre-upgrade", "-1"),
  hook("Secret", "key", "pre-install"),
  object("Job", "notify", { "argocd.argoproj.io/hook": "PostSync" }),
];

const describePlan = (input: Parameters<typeof planRelease>[0]): string =>
  Object.values(planRelease(input))
    .map((objects: KubeObject[]) =>
      objects
        .flat()
        .map(({ metadata }) => metadata.name)
        .join(" "),
    )
    .join(" | ");

test("an upgrade runs its hooks by weight, and only Helm prunes", () => {
  const input = { event: "upgrade", from: OLD, to: NEW } as const;
  assert.equal(
    describePlan({ ...input, prunes: true }),
    "password migrate | settings web | legacy | notify",
  );
  assert.equal(
    describePlan({ ...input, prunes: false }),
    "password migrate | settings web |  | notify",
  );
});

test("a rollback runs the old version's hooks for it", () => {
  assert.equal(
    describePlan({ event: "rollback", from: NEW, to: OLD, prunes: true }),
    "undo | data web legacy | settings | ",
  );
});
