import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions, FieldErrors, type KubeObject } from "@flotilla/api";
import { withoutPrivileged } from "./privileged.ts";

const definitions = builtinDefinitions(withoutPrivileged);
const container = (privileged: boolean) => ({
  name: "c",
  image: "i",
  securityContext: { privileged },
});

function rejections(group: string, resource: string, object: object): string[] {
  const errors = new FieldErrors();
  definitions.get(group, "v1", resource).strategy.validate!(
    { metadata: { name: "x" }, ...object } as KubeObject,
    errors,
  );
  return errors.list
    .filter(({ message }) => /cluster policy/.test(message))
    .map(({ field, message }) => `${field}: ${message}`);
}

test("without --allow-privileged no pod and no template has privileged containers", () => {
  const template = {
    spec: { initContainers: [container(false), container(true)], containers: [container(false)] },
  };
  for (const [group, resource, object, field] of [
    ["", "pods", { spec: { containers: [container(true)] } }, "spec.containers[0]"],
    ["", "pods", { spec: { containers: [container(false)] } }, undefined],
    ["apps", "deployments", { spec: { template } }, "spec.template.spec.initContainers[1]"],
    [
      "batch",
      "cronjobs",
      { spec: { jobTemplate: { spec: { template } } } },
      "spec.jobTemplate.spec.template.spec.initContainers[1]",
    ],
  ] as const) {
    const expected = field
      ? [`${field}.securityContext.privileged: Forbidden: disallowed by cluster policy`]
      : [];
    assert.deepEqual(rejections(group, resource, object), expected);
  }
});
