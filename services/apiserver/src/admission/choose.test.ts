import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions } from "@flotilla/api";
import { alwaysAllow } from "../authz/authorizer.ts";
import { enabledPlugins } from "./choose.ts";
import type { AdmissionDeps } from "./plugins/index.ts";
import { MemoryStore } from "./testing/fixture.ts";

const deps = {
  store: new MemoryStore(),
  authorizer: alwaysAllow,
  definitions: builtinDefinitions(),
  tolerations: {},
} as unknown as AdmissionDeps;
const chosen = (enable: string[], disable: string[] = []) =>
  enabledPlugins(deps, enable, disable)
    .map(({ name }) => name)
    .filter((name) => name !== "RBACEscalation");

test("upstream's default plugins run in upstream's order", () => {
  assert.deepEqual(chosen([]), [
    "NamespaceLifecycle",
    "LimitRanger",
    "ServiceAccount",
    "TaintNodesByCondition",
    "PodSecurity",
    "Priority",
    "DefaultTolerationSeconds",
    "DefaultStorageClass",
    "StorageObjectInUseProtection",
    "PersistentVolumeClaimResize",
    "RuntimeClass",
    "CertificateApproval",
    "CertificateSigning",
    "CertificateSubjectRestriction",
    "DefaultIngressClass",
    "PodTopologyLabels",
    "NodeDeclaredFeatureValidator",
    "PodResizeValidator",
    "MutatingAdmissionPolicy",
    "MutatingAdmissionWebhook",
    "ValidatingAdmissionPolicy",
    "ValidatingAdmissionWebhook",
    "ResourceQuota",
  ]);

  assert.ok(chosen(["NodeRestriction", "ClusterTrustBundleAttest"]).includes("NodeRestriction"));
  assert.ok(!chosen([], ["ServiceAccount", "PodNodeSelector"]).includes("ServiceAccount"));
});

test("flags with unknown, missing or contradictory plugins are rejected", () => {
  const rejects = (enable: string[], disable: string[], message: string) =>
    assert.throws(() => chosen(enable, disable), { message });
  rejects(["PodPolicy"], [], 'enable-admission-plugins plugin "PodPolicy" is unknown');
  rejects(["RBACEscalation"], [], 'enable-admission-plugins plugin "RBACEscalation" is unknown');
  rejects(
    ["A"],
    ["B"],
    '[enable-admission-plugins plugin "A" is unknown, disable-admission-plugins plugin "B" is unknown]',
  );
  rejects(
    ["LimitRanger"],
    ["LimitRanger"],
    "[LimitRanger] in enable-admission-plugins and disable-admission-plugins overlapped",
  );
  rejects(
    ["EventRateLimit"],
    [],
    'enable-admission-plugins plugin "EventRateLimit" is not available',
  );
});
