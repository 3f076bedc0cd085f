import { type CertificateSigningRequest, CertificateSigningRequests, type Stored, SubjectAccessReviews } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { selfKey, TerminalError } from "@flotilla/controller";
import { type ParsedCsr, parseCsr } from "@flotilla/pki";
import { type Needs, startReconciler } from "../context.ts";
import { hasCondition, permissionsFor, reviewOf } from "./approve.ts";

const BACKOFF_MS_MIN = 1_000;
const BACKOFF_MS_MAX = 60_000;

/** Approves the CSRs of kubelets that join the cluster or rotate their client certificate, if a SubjectAccessReview allows it. */
export function startCsrApprovingController(context: Needs<"client" | "informers">): void {
  const { client, clock, informers, log } = context;
  const requests = informers.informer(CertificateSigningRequests);
  const controller = startReconciler(context, [requests], {
    name: "certificatesigningrequest_approving",
    reconcile: async (name) => {
      const request = requests.lister.get(name);
      if (!request || request.status?.certificate || hasCondition(request, "Approved", "Denied", "Failed")) return;
      const permissions = permissionsFor(request, decodeRequest(request));
      if (permissions.length === 0) return;
      for (const permission of permissions) {
        const { status } = await client.create(SubjectAccessReviews, reviewOf(request, permission));
        if (!status?.allowed) continue;
        await client.update(CertificateSigningRequests, approved(request, permission.message, clock.now()), { subresource: "approval" });
        return;
      }
      log.debug("CSR not auto-approved: the SubjectAccessReview was denied", { request: name });
      return { requeueAfter_ms: backoff_ms(request, clock.now()) };
    },
  });
  controller.watch(requests, selfKey);
}

/**
 * No event signals that the requester has gained the permission, so the review is retried, with a backoff that grows with the CSR's age.
 */
function backoff_ms({ metadata }: Stored<CertificateSigningRequest>, now_ms: number): number {
  const age_ms = now_ms - Date.parse(metadata.creationTimestamp);
  return Math.min(Math.max(age_ms, BACKOFF_MS_MIN), BACKOFF_MS_MAX);
}

function approved(request: CertificateSigningRequest, message: string, now_ms: number): CertificateSigningRequest {
  const time = rfc3339(now_ms);
  const condition = { type: "Approved", status: "True", reason: "AutoApproved", message, lastUpdateTime: time, lastTransitionTime: time };
  return { ...request, status: { ...request.status, conditions: [...(request.status?.conditions ?? []), condition] } };
}

/** @throws TerminalError if this is not a valid request or is not signed with its own key */
export function decodeRequest(request: CertificateSigningRequest): ParsedCsr {
  try {
    return parseCsr(requestPem(request));
  } catch (error) {
    throw new TerminalError(`certificate request ${request.metadata.name}: ${(error as Error).message}`, { cause: error });
  }
}

export function requestPem(request: CertificateSigningRequest): string {
  return Buffer.from(request.spec?.request ?? "", "base64").toString("utf8");
}
