/** A metav1.Status describes every error of the API (API conventions, "Response Status Kind"). */
export interface Status {
  kind: "Status";
  apiVersion: "v1";
  metadata: Record<string, unknown>;
  status: "Success" | "Failure";
  message?: string;
  reason?: StatusReason;
  details?: StatusDetails;
  code: number;
}

export interface StatusDetails {
  name?: string;
  group?: string;
  kind?: string;
  uid?: string;
  causes?: StatusCause[];
  retryAfterSeconds?: number;
}

export interface StatusCause {
  reason?: string;
  message?: string;
  field?: string;
}

/** The HTTP code for each metav1.StatusReason. */
export const REASON_CODES = {
  Unauthorized: 401,
  Forbidden: 403,
  NotFound: 404,
  AlreadyExists: 409,
  Conflict: 409,
  Gone: 410,
  Invalid: 422,
  ServerTimeout: 504,
  Timeout: 504,
  TooManyRequests: 429,
  BadRequest: 400,
  MethodNotAllowed: 405,
  NotAcceptable: 406,
  RequestEntityTooLarge: 413,
  UnsupportedMediaType: 415,
  InternalError: 500,
  Expired: 410,
  ServiceUnavailable: 503,
} as const;

export type StatusReason = keyof typeof REASON_CODES;

/**
 * An error with a Status. Servers send the Status, and clients throw this error when they receive
 * it.
 */
export class ApiError extends Error {
  override name = "ApiError";
  readonly status: Status;

  constructor(status: Status) {
    super(status.message ?? status.reason ?? `status ${status.code}`);
    this.status = status;
  }

  get reason(): StatusReason | undefined {
    return this.status.reason;
  }

  get code(): number {
    return this.status.code;
  }
}

export function apiError(reason: StatusReason, message: string, details?: StatusDetails): ApiError {
  return new ApiError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message,
    reason,
    ...(details ? { details } : {}),
    code: REASON_CODES[reason],
  });
}

/**
 * Returns an error with the HTTP code 500 but no reason, like some of upstream's errors. kubectl
 * then prints "Error from server: ...".
 */
export function errorWithoutReason(message: string): ApiError {
  return new ApiError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message,
    code: REASON_CODES.InternalError,
  });
}

export function isApiError(error: unknown, ...reasons: StatusReason[]): error is ApiError {
  return (
    error instanceof ApiError &&
    (reasons.length === 0 || (error.reason !== undefined && reasons.includes(error.reason)))
  );
}

/**
 * Returns whether the API server refused to create an object because its namespace is being
 * deleted.
 */
export function isNamespaceTerminating(error: unknown): boolean {
  return (
    isApiError(error) &&
    (error.status.details?.causes ?? []).some((c) => c.reason === "NamespaceTerminating")
  );
}

export const isNotFound = (error: unknown): error is ApiError => isApiError(error, "NotFound");
/** Turns a NotFound error into undefined: `client.get(…).catch(ignoreNotFound)`. */
export function ignoreNotFound(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}
export const isConflict = (error: unknown): error is ApiError => isApiError(error, "Conflict");
export const isAlreadyExists = (error: unknown): error is ApiError =>
  isApiError(error, "AlreadyExists");
/**
 * Returns whether a watch's resourceVersion or a continue token has expired, so that the client
 * must relist.
 */
export const isExpired = (error: unknown): error is ApiError =>
  isApiError(error, "Expired", "Gone");
