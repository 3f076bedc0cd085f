import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { createSecureContext } from "node:tls";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { parseCertificates } from "./ca-bundle.ts";
import { servingFiles } from "./cert-dir.ts";

const deps = { clock: new FakeClock(), random: seededRandom(1), log: silentLogger };
const HOSTS = ["192.0.2.1", "10.0.0.1", "localhost"];

function onlyDirectory(t: TestContext) {
  const parent = mkdtempSync(join(tmpdir(), "cert-dir-"));
  t.after(() => rmSync(parent, { recursive: true }));
  return { cert: undefined, key: undefined, directory: join(parent, "certs") };
}

test("a certificate is generated in --cert-dir once, with its CA", (t) => {
  const flags = onlyDirectory(t);
  const files = servingFiles(deps, flags, HOSTS);
  const cert = readFileSync(files.cert, "utf8");
  createSecureContext({ cert, key: readFileSync(files.key) });
  assert.equal(statSync(files.key).mode & 0o777, 0o600);
  const leaf = new X509Certificate(cert);
  assert.ok(
    leaf.checkIP("10.0.0.1") &&
      leaf.checkHost("localhost") &&
      leaf.checkHost("kubernetes.default.svc"),
  );
  assert.ok(leaf.verify(parseCertificates(cert)[1]!.publicKey));

  assert.deepEqual(servingFiles(deps, flags, HOSTS), files);
  assert.equal(readFileSync(files.cert, "utf8"), cert);
});

test("half a pair is an error, and is not overwritten", (t) => {
  const flags = onlyDirectory(t);
  rmSync(servingFiles(deps, flags, HOSTS).cert);
  assert.throws(
    () => servingFiles(deps, flags, HOSTS),
    /apiserver.crt, certificate and key must be supplied as a pair/,
  );
  assert.throws(
    () => servingFiles(deps, { ...flags, cert: "tls.crt" }, HOSTS),
    /must both be given/,
  );
});

test("--cert-dir is ignored if flags name the files", (t) => {
  const flags = { ...onlyDirectory(t), cert: "tls.crt", key: "tls.key" };
  assert.deepEqual(servingFiles(deps, flags, HOSTS), { cert: "tls.crt", key: "tls.key" });
  assert.equal(existsSync(flags.directory), false);
});
