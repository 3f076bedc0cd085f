/** The query and path parameters of all operations, by name. */
export interface Parameter {
  readonly description: string;
  readonly type: "string" | "integer" | "boolean";
}

export const QUERY_PARAMETERS = {
  allowWatchBookmarks: {
    type: "boolean",
    description:
      "Let the server send BOOKMARK events, which carry only a resourceVersion, in a watch.",
  },
  continue: {
    type: "string",
    description:
      "Token of an earlier page: the next page of the same list, at the same resourceVersion.",
  },
  dryRun: { type: "string", description: "All: run every check and default, but store nothing." },
  fieldManager: {
    type: "string",
    description:
      "Name under which managedFields records who set what; at most 128 printable characters.",
  },
  fieldSelector: {
    type: "string",
    description: "Keep only objects whose fields have these values.",
  },
  fieldValidation: {
    type: "string",
    description: "What to do with unknown and duplicate fields: Ignore, Warn or Strict.",
  },
  force: {
    type: "boolean",
    description: "Server-side apply only: take over fields that other managers own.",
  },
  gracePeriodSeconds: {
    type: "integer",
    description: "Grace period in seconds; 0 deletes immediately.",
  },
  labelSelector: { type: "string", description: "Keep only objects whose labels match." },
  limit: {
    type: "integer",
    description: "Page size. Use the continue token to get the next page.",
  },
  orphanDependents: { type: "boolean", description: "Deprecated: use propagationPolicy." },
  pretty: { type: "string", description: "Pretty-print the response." },
  propagationPolicy: {
    type: "string",
    description: "What happens to dependents: Orphan, Background or Foreground.",
  },
  resourceVersion: {
    type: "string",
    description: "How fresh the response must be, or where a watch starts.",
  },
  resourceVersionMatch: {
    type: "string",
    description: "How resourceVersion is matched: NotOlderThan or Exact.",
  },
  sendInitialEvents: {
    type: "boolean",
    description: "Begin a watch with the existing objects, followed by a bookmark.",
  },
  timeoutSeconds: { type: "integer", description: "Timeout of the call, in seconds." },
  watch: { type: "boolean", description: "Stream changes instead of one list." },
} as const satisfies Record<string, Parameter>;

export type QueryParameterName = keyof typeof QUERY_PARAMETERS;

export function pathParameter(name: string, kind: string): Parameter {
  if (name === "namespace") return { type: "string", description: "Namespace of the object." };
  return { type: "string", description: `Name of the ${kind}.` };
}
