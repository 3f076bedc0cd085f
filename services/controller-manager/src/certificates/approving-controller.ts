import {
  type CertificateSigningRequest,
  CertificateSigningRequests,
  type Stored,
  SubjectAccessReviews,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { selfKey, TerminalError } from "@flotilla/controller";
import { type ParsedCsr, parseCsr } from "@flotilla/pki";
import { type Needs, startReconciler } from "../context.ts";
import { buildAccessReview, hasCondition, permissionsFor } from "./approve.ts";

const MIN_BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 60_000;

/**
 * Approves the CSRs of kubelets that join the cluster or rotate their client certificate, if a
 * SubjectAccessReview allows it.
 */
export function startCsrApprovingController(context: Needs<"client" | "informers">): void {
  const { client, clock, informers, log } = context;
  const requests = informers.informer(CertificateSigningRequests);

  const controller = startReconciler(context, [requests], {
    name: "certificatesigningrequest_approving",
    reconcile: async (name) => {
      const request = requests.lister.get(name);
      if (
        !request ||
        request.status?.certificate ||
        hasCondition(request, "Approved", "Denied", "Failed")
      ) {
        return;
      }

      const permissions = permissionsFor(request, decodeRequest(request));
      if (permissions.length === 0) return;

      for (const permission of permissions) {
        const { status } = await client.create(
          SubjectAccessReviews,
          buildAccessReview(request, permission),
        );
        if (!status?.allowed) continue;
        await client.update(
          CertificateSigningRequests,
          withApproval(request, permission.message, clock.now()),
          { subresource: "approval" },
        );
        return;
      }

      log.debug("CSR not auto-approved: the SubjectAccessReview was denied", { request: name });
      return { requeueAfterMs: backoffMs(request, clock.now()) };
    },
  });

  controller.watch(requests, selfKey);
}

/**
 * Returns the delay before the next access review. No event signals that the requester has gained
 * the permission, so the review is retried, with a backoff that grows with the CSR's age.
 */
function backoffMs({ metadata }: Stored<CertificateSigningRequest>, nowMs: number): number {
  const ageMs = nowMs - Date.parse(metadata.creationTimestamp);
  return Math.min(Math.max(ageMs, MIN_BACKOFF_MS), MAX_BACKOFF_MS);
}

function withApproval(
  request: CertificateSigningRequest,
  message: string,
  nowMs: number,
): CertificateSigningRequest {
  const time = rfc3339(nowMs);
  const condition = {
    type: "Approved",
    status: "True",
    reason: "AutoApproved",
    message,
    lastUpdateTime: time,
    lastTransitionTime: time,
  };
  return {
    ...request,
    status: { ...request.status, conditions: [...(request.status?.conditions ?? []), condition] },
  };
}

/**
 * Parses the request in a CertificateSigningRequest.
 * @throws TerminalError if this is not a valid request or is not signed with its own key
 */
export function decodeRequest(request: CertificateSigningRequest): ParsedCsr {
  try {
    return parseCsr(requestPem(request));
  } catch (error) {
    throw new TerminalError(
      `certificate request ${request.metadata.name}: ${(error as Error).message}`,
      { cause: error },
    );
  }
}

export function requestPem(request: CertificateSigningRequest): string {
  return Buffer.from(request.spec?.request ?? "", "base64").toString("utf8");
}
