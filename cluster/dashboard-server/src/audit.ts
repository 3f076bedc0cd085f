import type { ClusterEvent } from "@flotilla/recording";

interface AuditEvent {
  auditID: string;
  stage: string;
  verb: string;
  user: { username: string };
  userAgent?: string;
  objectRef?: { resource: string; subresource?: string; namespace?: string; name?: string };
  responseStatus?: { code?: number };
  requestReceivedTimestamp: string;
  stageTimestamp: string;
}

const WRITES = new Set(["create", "update", "patch", "delete", "deletecollection"]);
/** The User-Agent of Flotilla's system components. */
const COMPONENT_USER_AGENT = "flotilla";

/**
 * Converts an audit log line to an event. Returns undefined for requests that the dashboard doesn't
 * show.
 */
export function requestEvent(line: string, node: string): ClusterEvent | undefined {
  let event: AuditEvent;
  try {
    event = JSON.parse(line);
  } catch {
    return undefined; // a drill has erased this entry, or a power failure has torn it
  }
  const { auditID, stage, verb, user, userAgent = "", objectRef, responseStatus, ...times } = event;

  const client = userAgent.split(/[/ ]/)[0]!;
  if (
    stage !== "ResponseComplete" ||
    !WRITES.has(verb) ||
    !objectRef ||
    client === COMPONENT_USER_AGENT
  ) {
    return undefined;
  }

  const { resource, subresource, namespace, name } = objectRef;
  const at = Date.parse(times.stageTimestamp);
  return {
    type: "request",
    at,
    id: auditID,
    node,
    user: user.username,
    client,
    verb,
    resource: subresource ? `${resource}/${subresource}` : resource,
    ...(namespace ? { namespace } : {}),
    ...(name ? { name } : {}),
    code: responseStatus?.code ?? 0,
    durationMs: Math.max(0, at - Date.parse(times.requestReceivedTimestamp)),
  };
}
