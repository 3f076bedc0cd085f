import type { KubeObject, Status } from "@flotilla/api";
import { rfc3339Micro } from "@flotilla/base";
import { type Call, PATCH_ANNOTATION, type User } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import type { Decision, Level, Stage } from "./policy.ts";

/** An Event of audit.k8s.io/v1. It only has the fields that are known at its stage. */
export interface AuditEvent {
  kind: "Event";
  apiVersion: "audit.k8s.io/v1";
  level: Level;
  auditID: string;
  stage: Stage;
  requestURI: string;
  verb: string;
  user: object;
  impersonatedUser?: object;
  authenticationMetadata?: { impersonationConstraint: string };
  sourceIPs: readonly string[];
  userAgent: string;
  objectRef?: object;
  responseStatus?: object;
  requestObject?: unknown;
  responseObject?: unknown;
  requestReceivedTimestamp: string;
  stageTimestamp: string;
  annotations?: Record<string, string>;
}

export interface AuditContext {
  call: Call;
  /** The user who sent the request, before any impersonation. */
  originalUser: User;
  decision: Decision;
  receivedMs: number;
  /** Returns the body, or undefined if the request's operation hasn't read it yet. */
  body(): Uint8Array | undefined;
}

/** The fields that are only known once there is a response. */
export interface Outcome {
  code: number;
  status?: Status;
  reply?: Reply;
  body?: unknown;
  annotations: Record<string, string>;
}

export function buildEvent(
  { call, originalUser, decision, receivedMs }: Omit<AuditContext, "body">,
  stage: Stage,
  nowMs: number,
  outcome?: Outcome,
): AuditEvent {
  const { level, omitManagedFields } = decision;
  const bodies = level === "Request" || level === "RequestResponse";
  const strip = omitManagedFields ? withoutManagedFields : (value: unknown) => value;
  const responseObject =
    level === "RequestResponse" && outcome ? getResponseObject(outcome) : undefined;

  return {
    kind: "Event",
    apiVersion: "audit.k8s.io/v1",
    level,
    auditID: call.auditId,
    stage,
    requestURI: call.uri,
    verb: call.info.verb,
    user: toUserInfo(originalUser),
    ...(call.user !== originalUser && call.credentials.impersonate
      ? { impersonatedUser: toUserInfo(call.user) }
      : {}),
    ...(call.impersonationConstraint
      ? { authenticationMetadata: { impersonationConstraint: call.impersonationConstraint } }
      : {}),
    sourceIPs: call.sourceIps,
    userAgent: call.userAgent,
    ...(call.info.isResource ? { objectRef: buildObjectRef(call, outcome) } : {}),
    ...(outcome ? { responseStatus: buildResponseStatus(outcome) } : {}),
    ...(bodies && outcome?.body !== undefined ? { requestObject: strip(outcome.body) } : {}),
    ...(responseObject === undefined ? {} : { responseObject: strip(responseObject) }),
    requestReceivedTimestamp: rfc3339Micro(receivedMs),
    stageTimestamp: rfc3339Micro(nowMs),
    ...(outcome && Object.keys(outcome.annotations).length > 0
      ? { annotations: selectAnnotations(outcome, bodies) }
      : {}),
  };
}

/**
 * Returns the annotations of an event. A webhook's patch may contain parts of a Secret, so it is
 * only recorded where the body of the request is.
 */
function selectAnnotations({ annotations }: Outcome, bodies: boolean): Record<string, string> {
  const included: Record<string, string> = {};
  for (const [key, value] of Object.entries(annotations ?? {})) {
    if (bodies || !key.startsWith(PATCH_ANNOTATION)) included[key] = value;
  }
  return included;
}

const toUserInfo = ({ name, uid, groups, extra }: User) => ({
  username: name,
  ...(uid ? { uid } : {}),
  groups,
  ...(extra ? { extra } : {}),
});

function buildObjectRef({ info }: Call, outcome: Outcome | undefined): object {
  const responseMeta =
    outcome?.reply?.type === "object"
      ? (outcome.reply.object as Partial<KubeObject>).metadata
      : undefined;
  const name = info.name || (info.verb === "create" ? responseMeta?.name : undefined);
  return {
    resource: info.resource,
    ...(info.namespace ? { namespace: info.namespace } : {}),
    ...(name ? { name } : {}),
    ...(responseMeta?.uid && info.verb !== "get" ? { uid: responseMeta.uid } : {}),
    ...(info.group ? { apiGroup: info.group } : {}),
    apiVersion: info.version,
    ...(info.subresource ? { subresource: info.subresource } : {}),
  };
}

function buildResponseStatus({ code, status }: Outcome): object {
  if (!status) return { metadata: {}, code };
  const { message, reason, details } = status;
  return {
    metadata: {},
    status: status.status,
    ...(message ? { message } : {}),
    ...(reason ? { reason } : {}),
    ...(details ? { details } : {}),
    code,
  };
}

function getResponseObject({ reply, status }: Outcome): unknown {
  if (status) return status;
  if (reply?.type === "object") return reply.object;
  if (reply?.type !== "list") return undefined;
  const { group, version, listKind } = reply.definition;
  return {
    kind: listKind,
    apiVersion: group === "" ? version : `${group}/${version}`,
    metadata: reply.metadata,
    items: reply.entries.map((entry) => entry.object),
  };
}

function withoutManagedFields(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const { items, metadata } = value as { items?: unknown; metadata?: Record<string, unknown> };
  if (Array.isArray(items)) return { ...value, items: items.map(withoutManagedFields) };
  if (!metadata || metadata["managedFields"] === undefined) return value;
  const { managedFields: _, ...rest } = metadata;
  return { ...value, metadata: rest };
}
