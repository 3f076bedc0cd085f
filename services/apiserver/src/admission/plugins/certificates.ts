import { type CertificateSigningRequest, jsonEqual, type KubeObject } from "@flotilla/api";
import { buildCheckAttributes } from "../../authz/attributes.ts";
import type { Authorizer } from "../../authz/authorizer.ts";
import { forbidden } from "../../request/errors.ts";
import type { AdmissionAttributes, AdmissionPlugin } from "../plugin.ts";

const GROUP = "certificates.k8s.io";
const CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client";
/** The group's name in UTF-8, and as a BMPString, which has two bytes for each character. */
const MASTERS = [Buffer.from("system:masters"), Buffer.from("system:masters", "utf16le").swap16()];

/**
 * Authorizes the approval of CertificateSigningRequests. To approve a request, a user needs the
 * verb `approve` on its signer, in addition to access to the subresource `approval`.
 */
export function certificateApproval({ authorizer }: { authorizer: Authorizer }): AdmissionPlugin {
  return {
    name: "CertificateApproval",
    validate(attributes, object, old) {
      if (
        !isCsr(attributes) ||
        attributes.operation !== "UPDATE" ||
        attributes.subresource !== "approval"
      ) {
        return;
      }
      if (object && old) {
        authorizeSigner(authorizer, attributes, "approve", asCsr(old).spec.signerName);
      }
    },
  };
}

/**
 * Authorizes the signing of CertificateSigningRequests. To write the certificate or conditions
 * through the status, a user needs the verb `sign` on its signer.
 */
export function certificateSigning({ authorizer }: { authorizer: Authorizer }): AdmissionPlugin {
  const conditions = ({ status }: CertificateSigningRequest) => status?.conditions ?? [];
  return {
    name: "CertificateSigning",
    validate(attributes, object, old) {
      if (
        !isCsr(attributes) ||
        attributes.operation !== "UPDATE" ||
        attributes.subresource !== "status" ||
        !object ||
        !old
      ) {
        return;
      }
      const updated = asCsr(object);
      const before = asCsr(old);
      if (
        updated.status?.certificate === before.status?.certificate &&
        jsonEqual(conditions(updated), conditions(before))
      ) {
        return;
      }
      authorizeSigner(authorizer, attributes, "sign", before.spec.signerName);
    },
  };
}

/**
 * Rejects requests for client certificates of the group system:masters, since its members pass
 * every authorization check.
 */
export function certificateSubjectRestriction(): AdmissionPlugin {
  return {
    name: "CertificateSubjectRestriction",
    validate(attributes, object) {
      if (
        !isCsr(attributes) ||
        attributes.operation !== "CREATE" ||
        attributes.subresource !== "" ||
        !object
      ) {
        return;
      }
      const { signerName, request } = asCsr(object).spec;
      if (signerName !== CLIENT_SIGNER || !requestsMastersGroup(request)) return;
      throw forbidden(
        attributes.definition,
        attributes.name,
        `use of ${CLIENT_SIGNER} signer with system:masters group is not allowed`,
      );
    },
  };
}

const isCsr = ({ definition }: AdmissionAttributes): boolean =>
  definition.group === GROUP && definition.resource === "certificatesigningrequests";

const asCsr = (object: KubeObject): CertificateSigningRequest =>
  object as CertificateSigningRequest;

function authorizeSigner(
  authorizer: Authorizer,
  { user, definition, name }: AdmissionAttributes,
  verb: string,
  signer: string,
): void {
  const domain = signer.split("/")[0];
  const allowed = [signer, `${domain}/*`].some(
    (signerName) =>
      authorizer.authorize(
        buildCheckAttributes(user, verb, { group: GROUP, resource: "signers", name: signerName }),
      ).allowed,
  );
  if (!allowed) {
    throw forbidden(
      definition,
      name,
      `user not permitted to ${verb} requests with signerName ${JSON.stringify(signer)}`,
    );
  }
}

/**
 * Searches for the group name in the CSR's DER bytes, which contain the organization as plain text.
 * Signers skip text before the PEM block, which shifts the base64 alignment, so all four offsets
 * are tried.
 */
function requestsMastersGroup(request: string): boolean {
  const pem = Buffer.from(request, "base64").toString();
  const base64 = pem.replace(/[^A-Za-z0-9+/]/g, "");
  return [0, 1, 2, 3].some((shift) => {
    const der = Buffer.from(base64.slice(shift), "base64");
    return MASTERS.some((name) => der.includes(name));
  });
}
