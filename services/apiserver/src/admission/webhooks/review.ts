import { ApiError, isObject, type Status } from "@flotilla/api";
import { readJson } from "@flotilla/base";

/** A validated webhook response. */
export interface AdmissionResponse {
  allowed: boolean;
  /** Operations of a JSON Patch (RFC 6902). */
  patch: unknown[] | undefined;
  warnings: string[];
  auditAnnotations: Record<string, string>;
  status: Partial<Status> | undefined;
}

interface RawResponse {
  uid?: string;
  allowed?: boolean;
  patch?: string;
  patchType?: string;
  warnings?: string[];
  auditAnnotations?: Record<string, string>;
  status?: Partial<Status>;
}

interface RawReview {
  kind?: string;
  apiVersion?: string;
  response?: RawResponse;
}

/** Versions of AdmissionReview. Responses in v1beta1 may omit uid and patchType. */
export type ReviewVersion = "v1" | "v1beta1";

export function reviewBody(
  version: ReviewVersion,
  uid: string,
  request: Record<string, unknown>,
): object {
  return {
    kind: "AdmissionReview",
    apiVersion: `admission.k8s.io/${version}`,
    request: { uid, ...request },
  };
}

/**
 * Reads the response to the review with this uid.
 * @throws Error with upstream's message if the response is malformed or belongs to another review.
 */
export function readReview(
  version: ReviewVersion,
  uid: string,
  mutating: boolean,
  body: unknown,
): AdmissionResponse {
  const review = (body ?? {}) as RawReview;
  const { response } = review;
  if (typeof response !== "object" || response === null) {
    throw new Error("received invalid webhook response: webhook response was absent");
  }
  const problem = findResponseProblem(version, uid, mutating, review, response);
  if (problem) throw new Error(`received invalid webhook response: ${problem}`);
  const allowed = response.allowed === true;
  return {
    allowed,
    patch: allowed && mutating ? decodePatch(version, response) : undefined,
    // A header can't have control characters.
    warnings: (response.warnings ?? []).map(String).filter((warning) => /^\P{Cc}+$/u.test(warning)),
    auditAnnotations: response.auditAnnotations ?? {},
    status: response.status ?? undefined,
  };
}

function findResponseProblem(
  version: ReviewVersion,
  uid: string,
  mutating: boolean,
  { kind, apiVersion }: RawReview,
  response: RawResponse,
): string | undefined {
  if (version === "v1beta1") return undefined;
  if (response.uid !== uid) {
    return `expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(response.uid ?? "")}`;
  }
  if (kind !== "AdmissionReview" || apiVersion !== "admission.k8s.io/v1") {
    const group = String(apiVersion).includes("/") ? apiVersion : `/${apiVersion ?? ""}`;
    return `expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got ${group}, Kind=${kind ?? ""}`;
  }
  const { patch, patchType } = response;
  const hasType = typeof patchType === "string";
  if (!mutating) {
    return patch || hasType
      ? `validating webhook may not return response.${patch ? "patch" : "patchType"}`
      : undefined;
  }
  if (patch && !hasType) return "webhook returned response.patch but not response.patchType";
  if (!patch && hasType) return "webhook returned response.patchType but not response.patch";
  return patchType === "" ? 'webhook returned invalid response.patchType of ""' : undefined;
}

/**
 * Decodes the patch in a webhook's response. Returns undefined if the patch has no operations. Go
 * encodes such a patch as `null`.
 */
function decodePatch(
  version: ReviewVersion,
  { patch, patchType }: RawResponse,
): unknown[] | undefined {
  if (!patch) return undefined;
  const undecodable = (why: string) =>
    new Error(`received undecodable patch in webhook response: ${why}`);
  let operations: unknown;
  try {
    operations = readJson(Buffer.from(patch, "base64").toString()) ?? [];
  } catch (error) {
    throw undecodable((error as Error).message);
  }
  if (!Array.isArray(operations)) {
    throw undecodable(
      `json: cannot unmarshal ${isObject(operations) ? "object" : typeof operations} into Go value of type jsonpatch.Patch`,
    );
  }
  if (operations.length === 0) return undefined;
  if (version === "v1" && patchType !== "JSONPatch") {
    throw new Error(`unsupported patch type ${JSON.stringify(patchType)}`);
  }
  return operations;
}

/**
 * Converts a webhook's denial to an API error. It keeps the webhook's status, but the code is
 * always at least 400.
 */
export function deniedBy(name: string, status: Partial<Status> = {}): ApiError {
  const by = `admission webhook ${JSON.stringify(name)} denied the request`;
  const why = status.message || status.reason;
  const code = typeof status.code === "number" && status.code >= 400 ? status.code : 400;
  return new ApiError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message: why ? `${by}: ${why}` : `${by} without explanation`,
    ...(status.reason ? { reason: status.reason } : {}),
    ...(status.details ? { details: status.details } : {}),
    code,
  });
}
