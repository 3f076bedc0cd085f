/**
 * The names of the gRPC status codes in Go's spelling, indexed by number. Error messages and
 * metrics use them.
 */
export const CODE_NAMES: readonly string[] = [
  "OK",
  "Canceled",
  "Unknown",
  "InvalidArgument",
  "DeadlineExceeded",
  "NotFound",
  "AlreadyExists",
  "PermissionDenied",
  "ResourceExhausted",
  "FailedPrecondition",
  "Aborted",
  "OutOfRange",
  "Unimplemented",
  "Internal",
  "Unavailable",
  "DataLoss",
  "Unauthenticated",
];

/** Formats the error of a failed call as Go's clients print it. */
export const goError = (code: number, message: string): string =>
  `rpc error: code = ${CODE_NAMES[code] ?? `Code(${code})`} desc = ${message}`;
