import assert from "node:assert/strict";
import { test } from "node:test";
import { admit } from "../testing/fixture.ts";
import { denyServiceExternalIPs } from "./deny-service-external-ips.ts";

test("a Service keeps its external IPs, but gets no new ones", async () => {
  const service = (...externalIPs: string[]) => ({ metadata: {}, spec: { externalIPs } });
  const update = { resource: "services", operation: "UPDATE" as const };
  assert.equal(
    await admit(denyServiceExternalIPs(), update, service("1.1.1.1"), service("1.1.1.1")),
    "",
  );
  assert.match(
    await admit(denyServiceExternalIPs(), update, service("2.2.2.2"), service()),
    /Use of external IPs is denied/,
  );
});
