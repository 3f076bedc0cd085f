import { X509Certificate } from "node:crypto";
import { type CertificateSigningRequest, CertificateSigningRequests } from "@flotilla/api";
import { type Needs, startReconciler } from "../context.ts";
import { tolerateNotFoundOrConflict } from "../shared/tolerate-errors.ts";

const HOUR_MS = 3600_000;
const DAY_MS = 24 * HOUR_MS;
const KEY = "all";

/** Once an hour, deletes CSRs that are no longer needed. The retention periods are upstream's. */
export function startCsrCleaner(context: Needs<"client" | "informers">): void {
  const { client, clock, informers } = context;
  const requests = informers.informer(CertificateSigningRequests);
  const cleaner = startReconciler(context, [requests], {
    name: "certificatesigningrequest_cleaner",
    reconcile: async () => {
      for (const { metadata } of requests.lister
        .list()
        .filter((request) => isObsolete(request, clock.now()))) {
        await tolerateNotFoundOrConflict(
          client.delete(CertificateSigningRequests, metadata.name, {
            preconditions: { uid: metadata.uid },
          }),
        );
      }
      return { requeueAfterMs: HOUR_MS };
    },
  });
  cleaner.queue.add(KEY);
}

/**
 * Returns whether a CSR can be deleted. The requester has an hour to fetch the result. An approver
 * or a signer has a day to act.
 */
function isObsolete({ metadata, status }: CertificateSigningRequest, nowMs: number): boolean {
  const { conditions = [], certificate } = status ?? {};
  const isOlder = (time: string | undefined, ageMs: number) =>
    time !== undefined && nowMs - Date.parse(time) > ageMs;
  if (conditions.length === 0) return isOlder(metadata.creationTimestamp, DAY_MS);
  return conditions.some(({ type, lastUpdateTime }) => {
    if (type === "Denied" || type === "Failed") return isOlder(lastUpdateTime, HOUR_MS);
    if (type !== "Approved") return false;
    return certificate
      ? isOlder(lastUpdateTime, HOUR_MS) || hasExpired(certificate, nowMs)
      : isOlder(lastUpdateTime, DAY_MS);
  });
}

function hasExpired(certificate: string, nowMs: number): boolean {
  try {
    return (
      Date.parse(new X509Certificate(Buffer.from(certificate, "base64").toString()).validTo) < nowMs
    );
  } catch {
    // Other signers may write certificates that we can't read.
    return false;
  }
}
