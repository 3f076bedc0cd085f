import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeDocuments, pickExported } from "./document.ts";
import { parseUp } from "./testing/up.ts";

test("an exported snapshot can't choose the host's ports, programs or collectors", () => {
  const file = `
failover: fast
runtime: docker
upstream: /bin
cloud: {}
tracing: {}
registry: {}
hollowNodePools: []
networking: {ipFamily: dual, apiServerPort: 1, servicesPort: 2}`;

  assert.deepEqual(pickExported(mergeDocuments(parseUp({}, file))), {
    failover: "fast",
    networking: { ipFamily: "dual" },
  });
});
