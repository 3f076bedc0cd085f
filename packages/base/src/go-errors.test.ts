import assert from "node:assert/strict";
import { test } from "node:test";
import { toGoMessage } from "./go-errors.ts";

const UNVERIFIED = "tls: failed to verify certificate: x509: certificate";

const CASES = [
  ["ENOENT: no such file or directory, open '/a.key'", "open /a.key: no such file or directory"],
  ["connect ECONNREFUSED 10.0.0.1:80", "dial tcp 10.0.0.1:80: connect: connection refused"],
  ["connect EHOSTUNREACH fd00::1:80", "dial tcp [fd00::1]:80: connect: no route to host"],
  ["connect ENOENT /cri.sock", "dial unix /cri.sock: connect: no such file or directory"],
  [
    "The pending stream has been canceled (caused by: getaddrinfo ENOTFOUND cp1)",
    "dial tcp: lookup cp1: no such host",
  ],
  [
    "etcd: self-signed certificate in certificate chain",
    `etcd: ${UNVERIFIED} signed by unknown authority`,
  ],
  ["self-signed certificate; if the root CA is…", `${UNVERIFIED} signed by unknown authority`],
  ["CERT_HAS_EXPIRED", `${UNVERIFIED} has expired or is not yet valid`],
  ["generating a self-signed certificate", "generating a self-signed certificate"],
] as const;

test("errors of Node.js get Go's words, and keep them when they are passed on", () => {
  for (const [node, go] of CASES) {
    assert.equal(toGoMessage(node), go);
    assert.equal(toGoMessage(go), go);
  }
});
