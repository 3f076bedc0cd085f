import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { apiError, CertificateSigningRequests } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/fake-client.ts";
import { createCa, createCsr, signCsr } from "@flotilla/pki";
import { FakeClock } from "@flotilla/testing";
import { certificateFile } from "./bootstrap.ts";
import { renewCertificate, waitUntilLockedOut } from "./renew.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

test("the certificate is rotated in the last third of its lifetime, with retries after failures", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "kubelet-renew-"));
  t.after(() => rmSync(directory, { recursive: true }));

  const clock = new FakeClock();
  const random = seededRandom(1);
  const ca = createCa("kubernetes", { nowMs: clock.now(), random });
  const sign = (csr: string) =>
    signCsr(
      ca,
      csr,
      { usages: ["client"], validityMs: 100 * DAY_MS },
      { nowMs: clock.now(), random },
    );
  const api = new FakeApiClient(clock);
  const deps = { clock, random, log: silentLogger };
  const own = { directory, nodeName: "w1" };
  const { signal } = new AbortController();

  const first = createCsr({ commonName: "system:node:w1", organizations: ["system:nodes"] });
  writeFileSync(certificateFile(directory), `${sign(first.csr)}${first.key}`);
  const done = renewCertificate(deps, api, own, signal);
  clock.advance(69 * DAY_MS);
  await clock.advanceAsync(0);
  assert.deepEqual(api.all(CertificateSigningRequests), []);

  /** Waits for the next CSR, which the kubelet then polls twice a second, and sets its status. */
  const respond = async (count: number, status: (csr: string) => object) => {
    while (api.all(CertificateSigningRequests).length < count) {
      clock.advance(HOUR_MS / 2);
      await clock.advanceAsync(0);
    }
    const request = api
      .all(CertificateSigningRequests)
      .find(({ status: seen }) => !seen?.conditions && !seen?.certificate)!;
    const csr = Buffer.from(request.spec.request, "base64").toString();
    await api.patch(
      CertificateSigningRequests,
      request.metadata.name!,
      { type: "merge", body: { status: status(csr) } },
      { subresource: "status" },
    );
    await clock.advanceAsync(1_000);
  };
  await respond(1, () => ({
    conditions: [{ type: "Failed", status: "True", message: "not now" }],
  }));
  // The kubelet saw the failure between 0.5 and 1 s ago.
  await clock.advanceAsync(900);
  assert.equal(api.all(CertificateSigningRequests).length, 1);
  await clock.advanceAsync(1_300);
  assert.equal(api.all(CertificateSigningRequests).length, 2, "the first retry takes about 2 s");

  let cert = "";
  await respond(2, (csr) => {
    cert = sign(csr);
    return { certificate: Buffer.from(cert).toString("base64") };
  });
  assert.equal(await done, true);
  assert.ok(readFileSync(certificateFile(directory), "utf8").startsWith(cert));

  rmSync(certificateFile(directory));
  const replaced = renewCertificate(deps, api, own, signal);
  await clock.advanceAsync(0);
  assert.equal(api.all(CertificateSigningRequests).length, 3, "a missing one is requested at once");

  const outage = t.mock.method(api, "get", () => Promise.reject(new Error("connection refused")));
  await clock.advanceAsync(60_000);
  outage.mock.restore();
  assert.equal(api.all(CertificateSigningRequests).length, 3, "the request outlasts an outage");
  await respond(3, (csr) => ({ certificate: Buffer.from(sign(csr)).toString("base64") }));
  assert.equal(await replaced, true);

  rmSync(certificateFile(directory));
  const stop = new AbortController();
  const ignored = renewCertificate(deps, api, own, stop.signal);
  await clock.advanceAsync(14 * 60_000);
  assert.equal(api.all(CertificateSigningRequests).length, 4);
  await clock.advanceAsync(2 * 60_000);
  assert.equal(api.all(CertificateSigningRequests).length, 5, "it waits 15 minutes for approval");
  stop.abort();
  await ignored;
});

test("a renewal that became due while the host slept begins within a minute", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "kubelet-renew-"));
  t.after(() => rmSync(directory, { recursive: true }));

  const clock = new FakeClock();
  const env = { nowMs: clock.now(), random: seededRandom(1) };
  const { csr, key } = createCsr({ commonName: "system:node:w1", organizations: ["system:nodes"] });
  const cert = signCsr(
    createCa("kubernetes", env),
    csr,
    { usages: ["client"], validityMs: 10 * HOUR_MS },
    env,
  );
  writeFileSync(certificateFile(directory), `${cert}${key}`);

  const api = new FakeApiClient(clock);
  const stop = new AbortController();
  const done = renewCertificate(
    { clock, random: env.random, log: silentLogger },
    api,
    { directory, nodeName: "w1" },
    stop.signal,
  );

  // Timers are suspended while the host sleeps, but the wall clock advances.
  t.mock.method(clock, "now", () => env.nowMs + 9.5 * HOUR_MS + clock.monotonic());
  await clock.advanceAsync(60_000);
  assert.equal(api.all(CertificateSigningRequests).length, 1);
  stop.abort();
  await done;
});

test("a kubelet gives up five minutes after its certificate has expired, if the server responds", async () => {
  const clock = new FakeClock();
  let error: Error = new Error("connection refused");
  const client = { get: () => Promise.reject(error) };
  const certificate = { nodeName: "w1", expiresMs: clock.now() };

  let isLockedOut = false;
  const { signal } = new AbortController();
  void waitUntilLockedOut({ clock, log: silentLogger }, client, certificate, signal).then(
    (result) => (isLockedOut = result),
  );
  await clock.advanceAsync(HOUR_MS);
  assert.equal(isLockedOut, false);

  error = apiError("Unauthorized", "Unauthorized");
  await clock.advanceAsync(60_000);
  assert.equal(isLockedOut, true);
});
