// Uses: openssl
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { certify, createCa, createCsr, issue, parseCsr, pem, signCsr } from "./index.ts";

const env = { nowMs: Date.UTC(2026, 0, 2, 3, 4, 5), random: seededRandom(1) };
const ca = createCa("kubernetes", env);
const hasOpenssl = spawnSync("openssl", ["version"]).status === 0;

test("an issued certificate has the requested subject and SANs, and its CA as issuer", () => {
  const pair = issue(
    ca,
    {
      subject: { commonName: "system:node:cp1", organizations: ["system:nodes"] },
      altNames: ["cp1", "172.30.0.11", "::1"],
      usages: ["server", "client"],
    },
    env,
  );
  const cert = new X509Certificate(pair.cert);
  assert.equal(cert.subject, "O=system:nodes\nCN=system:node:cp1");
  assert.equal(cert.subjectAltName, "DNS:cp1, IP Address:172.30.0.11, IP Address:0:0:0:0:0:0:0:1");
  assert.deepEqual(cert.keyUsage, ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"]);
  assert.equal(cert.checkIssued(new X509Certificate(ca.cert)), true);
  assert.equal(cert.verify(new X509Certificate(ca.cert).publicKey), true);
  assert.equal(cert.ca, false);
  assert.equal(new Date(cert.validFrom).toISOString(), "2026-01-02T02:59:05.000Z");
  assert.equal(new Date(cert.validTo).toISOString(), "2027-01-02T03:04:05.000Z");
  assert.equal(new X509Certificate(ca.cert).ca, true);
});

test("a CSR keeps its subject and SANs through signing", () => {
  const { csr } = createCsr(
    { commonName: "system:node:w1", organizations: ["system:nodes", "b"] },
    ["w1", "10.0.0.1"],
  );
  const parsed = parseCsr(csr);
  assert.deepEqual(parsed.subject, {
    commonName: "system:node:w1",
    organizations: ["system:nodes", "b"],
  });
  assert.deepEqual(parsed.dnsNames, ["w1"]);
  assert.deepEqual(parsed.ipAddresses, ["10.0.0.1"]);
  const cert = new X509Certificate(signCsr(ca, csr, { usages: ["client"] }, env));
  assert.equal(cert.verify(new X509Certificate(ca.cert).publicKey), true);
  assert.equal(cert.subjectAltName, "DNS:w1, IP Address:10.0.0.1");
});

test("a requested DNS name that looks like an IP address is signed as a DNS name", () => {
  const { csr } = createCsr({ commonName: "x" }, [], { dnsNames: ["10.96.0.1"] });
  const cert = new X509Certificate(signCsr(ca, csr, { usages: ["server"] }, env));
  assert.equal(cert.subjectAltName, "DNS:10.96.0.1");
  assert.equal(cert.checkIP("10.96.0.1"), undefined);
});

test("an IPv6 address may end in dotted decimal", () => {
  const { cert } = issue(
    ca,
    { subject: { commonName: "x" }, altNames: ["64:ff9b::10.0.0.1"], usages: ["server"] },
    env,
  );
  assert.equal(new X509Certificate(cert).subjectAltName, "IP Address:64:FF9B:0:0:0:0:A00:1");
});

test("malicious CSRs are rejected cheaply", () => {
  const parse = (der: Uint8Array) => () => parseCsr(pem("CERTIFICATE REQUEST", der));
  const hosts = (count: number) => Array.from({ length: count }, (_, i) => `h${i}`);
  assert.throws(parse(Buffer.alloc(1 << 20, 0x30)), /larger than 16384 bytes/);
  assert.throws(parse(Buffer.from("3080".repeat(5000), "hex")), /nesting depth/);
  assert.throws(parse(Buffer.from(`30822710${"0500".repeat(5000)}`, "hex")), /node count/);
  assert.throws(parse(Buffer.from("30000000", "hex")), /trailing data/);
  assert.throws(() => parseCsr(createCsr({ commonName: "x" }, hosts(600)).csr), /node count/);
  assert.throws(() => parseCsr(createCsr({ commonName: "x" }, ["ñ"]).csr), /dNSName is malformed/);
});

test("email and URI SANs of a CSR are kept, even if it has no subject", () => {
  const { csr } = createCsr({ commonName: "" }, [], {
    emails: ["ann@example.com"],
    uris: ["spiffe://example.com/ann"],
  });
  const cert = new X509Certificate(signCsr(ca, csr, { usages: ["client"] }, env));
  assert.equal(cert.subjectAltName, "email:ann@example.com, URI:spiffe://example.com/ann");
  assert.ok(!cert.subject);
  assert.ok(
    cert.raw.includes("0603551d110101ff", "hex"),
    "the extension with the names is critical",
  );
});

test("the standard attributes of a CSR's subject are kept, and others are dropped", {
  skip: hasOpenssl ? false : "needs openssl",
}, (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-pki-"));
  t.after(() => rmSync(dir, { recursive: true }));

  const subject = "/CN=jane/OU=web/O=dev/DC=example/L=Ulm/C=DE/serialNumber=7";
  const args = [
    "req",
    "-new",
    "-nodes",
    "-subj",
    subject,
    "-keyout",
    join(dir, "key"),
    "-newkey",
    "ed25519",
  ];
  const csr = execFileSync("openssl", args, { encoding: "utf8", stdio: "pipe" });

  const cert = new X509Certificate(signCsr(ca, csr, { usages: ["client"] }, env));
  assert.deepEqual(cert.subject.split("\n"), [
    "C=DE",
    "L=Ulm",
    "O=dev",
    "OU=web",
    "CN=jane",
    "serialNumber=7",
  ]);
});

test("a CSR that was modified after signing is rejected", () => {
  const { csr } = createCsr({ commonName: "system:node:w1" });
  const der = Buffer.from(csr.replace(/-----[^-]+-----/g, ""), "base64");
  der.write("system:node:w2", der.indexOf("system:node:w1"));
  const forged = `-----BEGIN CERTIFICATE REQUEST-----\n${der.toString("base64")}\n-----END CERTIFICATE REQUEST-----\n`;
  assert.throws(() => parseCsr(forged), /bad signature/);
});

const KEYS = [
  "ed25519",
  "rsa:2048 -sha512",
  "rsa:1024 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest -sha384",
  "rsa-pss -pkeyopt rsa_keygen_bits:1024",
  "ec -pkeyopt ec_paramgen_curve:P-384 -sha384",
];

test("CSRs from openssl are signed, for every key type and hash function", {
  skip: hasOpenssl ? false : "needs openssl",
}, (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-pki-"));
  t.after(() => rmSync(dir, { recursive: true }));
  for (const key of KEYS) {
    const args = [
      "req",
      "-new",
      "-nodes",
      "-subj",
      "/CN=jane",
      "-keyout",
      join(dir, "key"),
      "-newkey",
      ...key.split(" "),
    ];
    const csr = execFileSync("openssl", args, { encoding: "utf8", stdio: "pipe" });
    assert.equal(
      new X509Certificate(signCsr(ca, csr, { usages: ["client"] }, env)).subject,
      "CN=jane",
    );
  }
});

test("a certificate never outlives its CA", () => {
  const spki = parseCsr(createCsr({ commonName: "x" }).csr).spki;
  const cert = certify(
    ca,
    spki,
    { subject: { commonName: "x" }, usages: ["client"], validityMs: 100 * 365 * 86_400_000 },
    env,
  );
  assert.equal(new X509Certificate(cert).validTo, new X509Certificate(ca.cert).validTo);
});

test("openssl accepts the chain", (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-pki-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const now = { nowMs: Date.now(), random: seededRandom(2) };
  const clusterCa = createCa("kubernetes", now);
  const leaf = issue(
    clusterCa,
    { subject: { commonName: "kube-apiserver" }, altNames: ["kubernetes"], usages: ["server"] },
    now,
  );
  writeFileSync(join(dir, "ca.crt"), clusterCa.cert);
  writeFileSync(join(dir, "leaf.crt"), leaf.cert);
  try {
    execFileSync("openssl", ["version"]);
  } catch {
    return t.skip("needs openssl");
  }
  const out = execFileSync("openssl", ["verify", "-x509_strict", "-CAfile", "ca.crt", "leaf.crt"], {
    cwd: dir,
    encoding: "utf8",
  });
  assert.equal(out.trim(), "leaf.crt: OK");
});
