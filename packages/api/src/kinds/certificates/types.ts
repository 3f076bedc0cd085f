import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Obj } from "../../types.ts";

export type CertificateSigningRequest = Obj<k8s.V1CertificateSigningRequest>;
export const CertificateSigningRequests = resourceType<CertificateSigningRequest>(
  "certificates.k8s.io",
  "v1",
  "certificatesigningrequests",
  "CertificateSigningRequest",
  { namespaced: false },
);
