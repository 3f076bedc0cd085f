import assert from "node:assert/strict";
import { test } from "node:test";
import type { Service } from "../types.ts";
import { serviceWarnings } from "./warnings.ts";

const listWarnings = (spec: Service["spec"]) => serviceWarnings({ metadata: {}, spec });

test("a service without deprecated or ignored fields gets no warning", () => {
  assert.deepEqual(
    listWarnings({ type: "ClusterIP", clusterIP: "None", sessionAffinity: "None" }),
    [],
  );
  assert.deepEqual(
    listWarnings({
      type: "LoadBalancer",
      clusterIP: "10.96.0.7",
      loadBalancerIP: "1.2.3.4",
      sessionAffinity: "ClientIP",
    }),
    [],
  );
});

test("externalIPs is deprecated", () => {
  assert.deepEqual(
    listWarnings({ type: "ClusterIP", clusterIP: "10.96.0.7", externalIPs: ["1.2.3.4"] }),
    ["spec.externalIPs is deprecated and may no longer be implemented in some clusters"],
  );
});

test("fields that a headless service ignores cause warnings", () => {
  const spec = {
    type: "ClusterIP",
    clusterIP: "None",
    loadBalancerIP: "1.2.3.5",
    externalIPs: ["1.2.3.4"],
    sessionAffinity: "ClientIP",
  };
  assert.deepEqual(listWarnings(spec), [
    "spec.loadBalancerIP is ignored for headless services",
    "spec.externalIPs is ignored for headless services",
    "spec.SessionAffinity is ignored for headless services",
  ]);
});

test("externalName applies only to ExternalName services, and externalIPs doesn't apply to them", () => {
  assert.deepEqual(listWarnings({ type: "ClusterIP", externalName: "x.com" }), [
    'spec.externalName is ignored when spec.type is not "ExternalName"',
  ]);
  assert.deepEqual(
    listWarnings({ type: "ExternalName", externalName: "x.com", externalIPs: ["1.2.3.4"] }),
    ['spec.externalIPs is ignored when spec.type is "ExternalName"'],
  );
});
