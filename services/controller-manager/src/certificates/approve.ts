import type { CertificateSigningRequest, SubjectAccessReview } from "@flotilla/api";
import type { ParsedCsr } from "@flotilla/pki";

import { CLIENT_SIGNER, SIGNER_RULES } from "./signer-rules.ts";

/**
 * A permission that gets a CSR approved. A CSR is approved with this message if its requester may
 * create this subresource of certificatesigningrequests.
 */
export interface Permission {
  subresource: string;
  message: string;
}

const OWN_NODE: Permission = {
  subresource: "selfnodeclient",
  message: "Auto approving self kubelet client certificate after SubjectAccessReview.",
};
const ANY_NODE: Permission = {
  subresource: "nodeclient",
  message: "Auto approving kubelet client certificate after SubjectAccessReview.",
};

/**
 * Returns the permissions of which the requester needs one. There are none unless the CSR is for a
 * kubelet's client certificate. Serving certificates are left to an administrator: a node reports
 * its addresses itself, so it could claim the addresses of any server.
 */
export function permissionsFor(request: CertificateSigningRequest, csr: ParsedCsr): Permission[] {
  const { signerName, usages = [], username } = request.spec;
  if (signerName !== CLIENT_SIGNER || SIGNER_RULES[CLIENT_SIGNER]?.(csr, usages)) return [];
  return username === csr.subject.commonName ? [OWN_NODE, ANY_NODE] : [ANY_NODE];
}

/** Builds the SubjectAccessReview that checks whether the requester has a permission. */
export function buildAccessReview(
  request: CertificateSigningRequest,
  { subresource }: Permission,
): SubjectAccessReview {
  const { username: user, uid, groups, extra } = request.spec;
  const target = {
    group: "certificates.k8s.io",
    version: "*",
    resource: "certificatesigningrequests",
    subresource,
  };
  const spec = { user, uid, groups, extra, resourceAttributes: { verb: "create", ...target } };
  return {
    apiVersion: "authorization.k8s.io/v1",
    kind: "SubjectAccessReview",
    metadata: {},
    spec,
  } as SubjectAccessReview;
}

export function hasCondition(request: CertificateSigningRequest, ...types: string[]): boolean {
  return (request.status?.conditions ?? []).some(
    (c) => types.includes(c.type) && c.status !== "False",
  );
}
