import assert from "node:assert/strict";
import { test } from "node:test";
import { type CertificateSigningRequest, CertificateSigningRequests } from "@flotilla/api";
import { rfc3339, seededRandom } from "@flotilla/base";
import { createCa } from "@flotilla/pki";
import { startControllers } from "../testing/controllers.ts";
import { startCsrCleaner } from "./cleaner.ts";

const HOUR_MS = 3600_000;

test("issued and denied requests are deleted after an hour, others after a day, and those with an expired certificate immediately", async () => {
  const c = startControllers([]);
  const nowMs = c.clock.now();
  const time = rfc3339(nowMs);
  const createCertificate = (ageMs: number) =>
    btoa(createCa("ca", { nowMs: nowMs - ageMs, random: seededRandom(3) }).cert);

  const request = (
    name: string,
    types: string[],
    certificate?: string,
  ): CertificateSigningRequest => ({
    metadata: { name, creationTimestamp: time },
    spec: { request: "", signerName: "example.com/signer" },
    status: {
      conditions: types.map((type) => ({ type, status: "True", lastUpdateTime: time })),
      certificate,
    },
  });

  c.api.seed(
    CertificateSigningRequests,
    request("approved", ["Approved"]),
    request("denied", ["Denied"]),
    request("expired", ["Approved"], createCertificate(20 * 365 * 24 * HOUR_MS)),
    request("failed", ["Approved", "Failed"]),
    request("issued", ["Approved"], createCertificate(0)),
    request("pending", []),
  );
  const names = () => c.api.all(CertificateSigningRequests).map(({ metadata }) => metadata.name);

  // The first round begins at the start, so the requests have to exist by then.
  const cleaner = startControllers([startCsrCleaner], {}, c);
  await c.run();
  assert.deepEqual(names(), ["approved", "denied", "failed", "issued", "pending"]);

  await c.run(3 * HOUR_MS);
  assert.deepEqual(names(), ["approved", "pending"]);

  await c.run(24 * HOUR_MS);
  assert.deepEqual(names(), []);

  cleaner.stop.abort();
  c.stop.abort();
});
