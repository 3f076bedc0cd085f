import assert from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { KUBELET_CERTIFICATE } from "@flotilla/cluster-spec/phases/index.ts";
import { createCa, issue } from "@flotilla/pki";
import { FakeClock } from "@flotilla/testing";
import { PKI } from "./certificates.ts";
import { checkExpiration, expiryAdvice, renew } from "./certs.ts";

test("a host lists only its own certificates, and can renew them if it has the CA's key", () => {
  const lines: string[] = [];
  const print = (line: string) => void lines.push(line);
  const terminal = { print, warn: print, prompt: async () => "" };
  const deps = { clock: new FakeClock(), random: seededRandom(1), terminal };

  const env = { nowMs: deps.clock.now() - 400 * 86_400_000, random: deps.random };
  const ca = createCa("kubernetes", env);
  const { cert, key } = issue(ca, { subject: { commonName: "madrid" }, usages: ["client"] }, env);
  const disk = new Map([
    [`${PKI}/ca.crt`, ca.cert],
    [KUBELET_CERTIFICATE, `${cert}${key}`],
  ]);
  const files = { readFile: disk.get.bind(disk), replaceFile: disk.set.bind(disk) };

  checkExpiration(deps, files);
  assert.match(lines.join("\n"), /^kubelet.conf .* <invalid> .*This host has to rejoin/ms);
  assert.doesNotMatch(lines.join("\n"), /MISSING/);

  disk.set(`${PKI}/ca.key`, ca.key);
  assert.match(expiryAdvice(deps.clock.now(), files) ?? "", /have expired: kubelet.conf. Renew/);

  renew(deps, "all", files);
  const renewed = disk.get(KUBELET_CERTIFICATE) ?? "";
  assert.ok(new X509Certificate(renewed).checkPrivateKey(createPrivateKey(renewed)));
  assert.equal(expiryAdvice(deps.clock.now(), files), undefined);
});
