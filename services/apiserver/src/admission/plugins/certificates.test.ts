import assert from "node:assert/strict";
import { test } from "node:test";
import { createCsr } from "@flotilla/pki";
import type { Authorizer } from "../../authz/authorizer.ts";
import { admit, type What } from "../testing/fixture.ts";
import {
  certificateApproval,
  certificateSigning,
  certificateSubjectRestriction,
} from "./certificates.ts";

const REQUESTS: What = { resource: "certificatesigningrequests", group: "certificates.k8s.io" };
const SIGNER = "kubernetes.io/kube-apiserver-client";
const createRequest = (status: object = {}, request = "", signerName = SIGNER) => ({
  metadata: { name: "x" },
  spec: { signerName, request },
  status,
});

/** Allows a verb on a signer, written as "approve example.com/a". */
const allowing = (...granted: string[]): Authorizer => ({
  authorize: ({ verb, name }) =>
    granted.includes(`${verb} ${name}`)
      ? { allowed: true, reason: "" }
      : { allowed: false, denied: false, reason: "" },
  rulesFor: () => [],
});

test("approving a CSR requires permission for its signer or its signer's domain", async () => {
  const approve = (...granted: string[]) =>
    admit(
      certificateApproval({ authorizer: allowing(...granted) }),
      { ...REQUESTS, operation: "UPDATE", subresource: "approval" },
      createRequest(),
      createRequest(),
    );
  assert.match(
    await approve(`sign ${SIGNER}`),
    /user not permitted to approve requests with signerName "kubernetes.io\/kube-apiserver-client"/,
  );
  assert.equal(await approve(`approve ${SIGNER}`), "");
  assert.equal(await approve("approve kubernetes.io/*"), "");
});

test("writing a certificate or condition requires the sign permission", async () => {
  const sign = (status: object, ...granted: string[]) =>
    admit(
      certificateSigning({ authorizer: allowing(...granted) }),
      { ...REQUESTS, operation: "UPDATE", subresource: "status" },
      createRequest(status),
      createRequest(),
    );
  assert.match(await sign({ certificate: "c" }), /user not permitted to sign/);
  assert.match(await sign({ conditions: [{ type: "Failed" }] }), /user not permitted to sign/);
  assert.equal(await sign({ certificate: "c" }, `sign ${SIGNER}`), "");
  assert.match(await sign({ conditions: [{ type: "Issuing" }] }), /user not permitted to sign/);
  assert.equal(await sign({ conditions: [] }), "");
});

test("client certificates for the group system:masters are rejected", async () => {
  const pem = (der: string) => {
    const lines = Buffer.from(der).toString("base64");
    return Buffer.from(
      `-----BEGIN CERTIFICATE REQUEST-----\n${lines}\n-----END CERTIFICATE REQUEST-----\n`,
    ).toString("base64");
  };
  const send = (der: string, signer = SIGNER) =>
    admit(certificateSubjectRestriction(), REQUESTS, createRequest({}, pem(der), signer));
  assert.match(await send("O=system:masters"), /signer with system:masters group is not allowed/);
  assert.equal(await send("O=developers"), "");
  assert.equal(await send("O=system:masters", "example.com/own"), "");
});

test("neither text in front of the request nor another encoding hides the group system:masters", async () => {
  const send = (before: string, organization: string) => {
    const { csr } = createCsr({ commonName: "jane", organizations: [organization] });
    return admit(
      certificateSubjectRestriction(),
      REQUESTS,
      createRequest({}, Buffer.from(before + csr).toString("base64")),
    );
  };
  for (const before of ["a\n", "ab\n", "abc\n", "a=\n"]) {
    assert.match(await send(before, "system:masters"), /system:masters group is not allowed/);
    assert.equal(await send(before, "developers"), "");
  }
  assert.match(
    await send("", "system:masters".replace(/./g, "\0$&")),
    /system:masters group is not allowed/,
  );
});
