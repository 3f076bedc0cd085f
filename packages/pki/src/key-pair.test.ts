import assert from "node:assert/strict";
import {
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  X509Certificate,
} from "node:crypto";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { createCa, validateKeyPair } from "./index.ts";

const ca = createCa("kubernetes", { nowMs: 0, random: seededRandom(1) });
const certificate = new X509Certificate(ca.cert).raw;
const problemWith = (key: KeyObject, type: "pkcs1" | "pkcs8" | "sec1") =>
  validateKeyPair(certificate, key.export({ type, format: "der" }));

test("a certificate matches its own key in every format, and no other key", () => {
  const other = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
  for (const type of ["pkcs8", "sec1"] as const) {
    assert.equal(problemWith(createPrivateKey(ca.key), type), undefined);
    assert.equal(problemWith(other, type), "tls: private key does not match public key");
  }
  const rsa = generateKeyPairSync("rsa", { modulusLength: 1024 }).privateKey;
  for (const type of ["pkcs8", "pkcs1"] as const) {
    assert.equal(problemWith(rsa, type), "tls: private key type does not match public key type");
  }
});

test("malformed input is reported, not thrown", () => {
  const key = createPrivateKey(ca.key).export({ type: "pkcs8", format: "der" });
  assert.equal(validateKeyPair(certificate.subarray(0, 100), key), "x509: malformed certificate");
  assert.equal(validateKeyPair(certificate, certificate), "tls: failed to parse private key");
  for (let at = 0; at < key.length; at++) validateKeyPair(certificate, key.with(at, 0));
  for (let at = 0; at < certificate.length; at++) validateKeyPair(certificate.with(at, 0), key);
});
