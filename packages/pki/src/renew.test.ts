import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { createCa, issue } from "./certificate.ts";
import { renew } from "./renew.ts";

test("a renewed certificate keeps its subject, SANs and key usages, and is valid for another year", () => {
  const random = seededRandom(1);
  const nowMs = Date.parse("2026-01-02T03:04:05Z");
  const ca = createCa("kubernetes", { nowMs, random });
  const subject = { commonName: "system:node:berlin", organizations: ["system:nodes", "a group"] };
  const altNames = ["berlin", "10.61.1.2", "::1"];
  const old = new X509Certificate(
    issue(ca, { subject, altNames, usages: ["server", "client"] }, { nowMs, random }).cert,
  );
  const later = { nowMs: Date.parse("2027-06-01T00:00:00Z"), random };
  const renewed = new X509Certificate(renew(ca, old.toString(), later).cert);
  for (const field of ["subject", "subjectAltName", "keyUsage", "issuer"] as const) {
    assert.deepEqual(renewed[field], old[field], field);
  }
  assert.equal(new Date(renewed.validTo).toISOString(), "2028-05-31T00:00:00.000Z");
});
