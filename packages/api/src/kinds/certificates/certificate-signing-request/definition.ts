import { rfc3339 } from "@flotilla/base";
import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
} from "../../../define.ts";
import { humanDuration } from "../../../duration.ts";
import type { FieldErrors } from "../../../field-error.ts";
import { pathSegmentErrors } from "../../../names.ts";
import { hasSentEmpty } from "../../../schema/as-sent.ts";
import { repeatedIndexes } from "../../../validation/repeats.ts";
import { NONE } from "../../cells.ts";
import { type CertificateSigningRequest, CertificateSigningRequests } from "../types.ts";
import {
  DECISIONS,
  validateRequest,
  validateSignerName,
  validateStatusChange,
} from "./validation.ts";

const MIN_EXPIRATION_SECONDS = 600;

export const certificateSigningRequests = defineResource(CertificateSigningRequests, {
  shortNames: ["csr"],
  subresources: [
    {
      name: "approval",
      kind: "CertificateSigningRequest",
      verbs: ["get", "patch", "update"],
      style: "object",
      unowned: ["certificate"],
      strategy: {
        // This subresource changes conditions and nothing else.
        prepareForUpdate(csr, old, { nowMs }) {
          csr.spec = old.spec;
          csr.status = { ...old.status, conditions: withTimestamps(csr, old, nowMs) };
        },
        validateUpdate: (csr, old, errors) => validateStatusChange(csr, old, "approve", errors),
      },
    },
    {
      ...statusSubresource<CertificateSigningRequest>("CertificateSigningRequest", {
        prepareForUpdate(csr, old, { nowMs }) {
          csr.spec = old.spec;
          keepDecisions(csr, old);
          if (csr.status?.conditions) csr.status.conditions = withTimestamps(csr, old, nowMs);
        },
        validateUpdate: (csr, old, errors) => validateStatusChange(csr, old, "sign", errors),
      }),
      unowned: ["conditions"],
    },
  ],
  table: [
    nameColumn(),
    ageColumn(),
    column("SignerName", (csr) => csr.spec?.signerName ?? NONE),
    column("Requestor", (csr) => csr.spec?.username ?? ""),
    column("RequestedDuration", (csr) =>
      csr.spec?.expirationSeconds ? humanDuration(csr.spec.expirationSeconds * 1000) : NONE,
    ),
    column("Condition", condition),
  ],
  strategy: {
    specHasNoManagers: true,
    // Kubelets name their requests after a hash in base64.
    nameErrors: pathSegmentErrors,
    // Upstream stores an empty certificate differently from a missing one.
    isAlwaysWritten: ({ status }) => hasSentEmpty(status, "certificate"),
    prepareForCreate(csr, { user }) {
      csr.status = {};
      if (!user || !csr.spec) return;
      // The requester's identity comes from authentication, overriding whatever the client sent.
      const { uid: _, groups: __, extra: ___, ...requested } = csr.spec;
      const { username, uid, groups, extra } = user;
      csr.spec = {
        ...requested,
        username,
        ...(uid ? { uid } : {}),
        ...(groups ? { groups } : {}),
        ...(extra ? { extra } : {}),
      };
    },
    prepareForUpdate(csr, old) {
      csr.spec = old.spec;
    },
    validate({ spec }, errors) {
      validateRequest(spec?.request, errors);
      validateUsages(spec?.usages ?? [], errors);
      validateSignerName(spec?.signerName, errors);
      if (
        spec?.expirationSeconds !== undefined &&
        spec.expirationSeconds < MIN_EXPIRATION_SECONDS
      ) {
        errors.invalid(
          "spec.expirationSeconds",
          spec.expirationSeconds,
          `may not specify a duration less than ${MIN_EXPIRATION_SECONDS} seconds (10 minutes)`,
        );
      }
    },
  },
  selectableFields: { "spec.signerName": (csr) => csr.spec?.signerName ?? "" },
});

const USAGES = [
  "any",
  "cert sign",
  "client auth",
  "code signing",
  "content commitment",
  "crl sign",
  "data encipherment",
].concat(
  [
    "decipher only",
    "digital signature",
    "email protection",
    "encipher only",
    "ipsec end system",
    "ipsec tunnel",
    "ipsec user",
  ],
  [
    "key agreement",
    "key encipherment",
    "microsoft sgc",
    "netscape sgc",
    "ocsp signing",
    "s/mime",
    "server auth",
    "signing",
  ],
  ["timestamping"],
);

function validateUsages(usages: readonly string[], errors: FieldErrors): void {
  if (usages.length === 0) errors.required("spec.usages");
  usages.forEach((usage, index) => {
    if (!USAGES.includes(usage)) errors.notSupported(`spec.usages[${index}]`, usage, USAGES);
  });
  const repeated = repeatedIndexes(usages);
  usages.forEach((usage, index) => {
    if (repeated.has(index)) errors.duplicate(`spec.usages[${index}]`, usage);
  });
}

/** Shows the conditions, such as "Approved,Issued" or "Denied", or "Pending" if there is none. */
function condition(csr: CertificateSigningRequest): string {
  const types = (csr.status?.conditions ?? []).map(({ type }) => type);
  const words = [
    types.includes("Denied") ? "Denied" : types.includes("Approved") ? "Approved" : "Pending",
  ];
  if (types.includes("Failed")) words.push("Failed");
  if (csr.status?.certificate) words.push("Issued");
  return words.join(",");
}

/**
 * Fills in missing condition timestamps. A condition whose status is unchanged keeps its transition
 * time.
 */
function withTimestamps(
  csr: CertificateSigningRequest,
  old: CertificateSigningRequest,
  nowMs: number,
) {
  const getKey = ({ type, status }: { type: string; status: string }) =>
    JSON.stringify([type, status]);
  const before = new Map(
    (old.status?.conditions ?? []).toReversed().map((each) => [getKey(each), each]),
  );
  const now = rfc3339(nowMs);
  return (csr.status?.conditions ?? []).map((each) => {
    const same = before.get(getKey(each));
    return {
      ...each,
      lastUpdateTime: each.lastUpdateTime ?? now,
      lastTransitionTime: each.lastTransitionTime ?? same?.lastTransitionTime ?? now,
    };
  });
}

/**
 * Keeps the stored approval or denial. What a signer sends about an existing approval or denial is
 * ignored, since older clients drop fields that they don't know.
 */
function keepDecisions(
  { status }: CertificateSigningRequest,
  old: CertificateSigningRequest,
): void {
  if (!status?.conditions) return;
  const decisions = (old.status?.conditions ?? []).filter(({ type }) => DECISIONS.includes(type));
  status.conditions = status.conditions.map(
    (each) => decisions.find(({ type }) => type === each.type) ?? each,
  );
}
