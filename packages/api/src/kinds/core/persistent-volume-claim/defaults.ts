/** Defaults of PersistentVolumeClaims and of the claim templates in StatefulSets. */
import type { PersistentVolumeClaim } from "../types.ts";

type ClaimTemplate = Partial<Omit<PersistentVolumeClaim, "metadata">>;

export function defaultClaim(claim: ClaimTemplate): void {
  (claim.status ??= {}).phase ||= "Pending";
  if (claim.spec) claim.spec.volumeMode ??= "Filesystem";
}

export function defaultClaimTemplate(claim: ClaimTemplate): void {
  claim.apiVersion = "v1";
  claim.kind = "PersistentVolumeClaim";
  defaultClaim(claim);
}
