import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions } from "@flotilla/api";
import { withSctpWarning } from "./sctp.ts";

test("a Service with an SCTP port gets an additional warning", () => {
  const { strategy } = builtinDefinitions(withSctpWarning).find("", "v1", "services")!;
  const ports = [
    { port: 80, protocol: "TCP" },
    { port: 81, protocol: "SCTP" },
  ];
  const warnings = strategy.warnings!({
    metadata: {},
    spec: { type: "ClusterIP", clusterIP: "10.96.0.7", externalIPs: ["1.2.3.4"], ports },
  });
  assert.deepEqual(warnings, [
    "spec.externalIPs is deprecated and may no longer be implemented in some clusters",
    "spec.ports[1].protocol: Flotilla's kube-proxy forwards TCP and UDP, but not SCTP",
  ]);
});
