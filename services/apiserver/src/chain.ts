import type { Aggregator } from "./aggregation/aggregator.ts";
import type { Audit } from "./audit/audit.ts";
import { ANONYMOUS, type Authenticator } from "./authn/authenticator.ts";
import { impersonate } from "./authn/impersonation.ts";
import { attributesOf } from "./authz/attributes.ts";
import type { Authorizer } from "./authz/authorizer.ts";
import type { Readiness } from "./bootstrap/readiness.ts";
import type { Documents } from "./documents/documents.ts";
import type { Limits } from "./fairness/create.ts";
import { dispatch, type SpecialOperations } from "./registry/dispatch.ts";
import type { Kernel } from "./registry/kernel.ts";
import type { Call } from "./request/call.ts";
import { accessDenied } from "./request/errors.ts";
import type { Reply } from "./request/reply.ts";

export interface ChainParts {
  readiness: Readiness;
  authenticator: Authenticator;
  authorizer: Authorizer;
  limits: Limits;
  /** Undefined if the flags ask for no audit log. */
  audit: Audit | undefined;
  kernel: Kernel;
  special: SpecialOperations;
  documents: Documents;
  aggregator: Pick<Aggregator, "route">;
}

type Next = (call: Call) => Promise<Reply>;
type Step = (parts: ChainParts, call: Call, next: Next) => Promise<Reply>;

const waitForStart: Step = (parts, call, next) => (parts.readiness.ready ? next(call) : parts.readiness.admit(call).then(() => next(call)));

const authenticate: Step = async (parts, call, next) => {
  try {
    call.user = await parts.authenticator.authenticate(call);
  } catch (error) {
    await parts.audit?.refused(call, error);
    throw error;
  }
  if (call.user !== ANONYMOUS) call.onAuthenticated?.();
  return next(call);
};

/** Audit comes before impersonation, so that its events name both the caller and the user that the caller impersonates. */
const record: Step = (parts, call, next) => (parts.audit ? parts.audit.run(call, next) : next(call));

const actAs: Step = (parts, call, next) => {
  if (call.credentials.impersonate) {
    const request = attributesOf(call.user, call.info, call.query);
    const { user, constraint } = impersonate(parts.authorizer, request, call.credentials.impersonate);
    call.user = user;
    call.impersonationConstraint = constraint;
  }
  return next(call);
};

const limit: Step = (parts, call, next) => parts.limits.run(call, () => next(call));

const authorize: Step = (parts, call, next) => {
  const attributes = attributesOf(call.user, call.info, call.query);
  const decision = parts.authorizer.authorize(attributes);
  call.annotations["authorization.k8s.io/decision"] = decision.allowed ? "allow" : "forbid";
  call.annotations["authorization.k8s.io/reason"] = decision.reason;
  if (decision.allowed) return next(call);
  // The message contains text from the request. This header keeps browsers from taking it for a page with scripts.
  call.responseHeaders["X-Content-Type-Options"] = "nosniff";
  throw accessDenied(call.user, attributes, decision.reason);
};

/** Requests for an API group of an extension server are passed on to that server. */
const aggregate: Step = (parts, call, next) => {
  const reply = parts.aggregator.route(call);
  return reply ? Promise.resolve(reply) : next(call);
};

const serve: Step = async (parts, call) => {
  if (!call.info.isResource) return parts.limits.page?.(call) ?? parts.documents.serve(call);
  return dispatch(parts.kernel, parts.special, call);
};

/** The steps of every request, over HTTP or gRPC, in their order. Admission is not among them: it belongs to the writes in registry/. */
const CHAIN: readonly Step[] = [waitForStart, authenticate, record, actAs, limit, authorize, aggregate, serve];

export function createChain(parts: ChainParts): Next {
  return CHAIN.reduceRight<Next>(
    (next, step) => (call) => step(parts, call, next),
    () => Promise.reject(new Error("the last step answers")),
  );
}
