import type { Aggregator } from "./aggregation/aggregator.ts";
import type { Audit } from "./audit/audit.ts";
import { ANONYMOUS, type Authenticator } from "./authn/authenticator.ts";
import { impersonate } from "./authn/impersonation.ts";
import { buildAttributes } from "./authz/attributes.ts";
import type { Authorizer } from "./authz/authorizer.ts";
import type { Readiness } from "./bootstrap/readiness.ts";
import type { Documents } from "./documents/documents.ts";
import type { Limits } from "./fairness/create.ts";
import type { ServerContext } from "./registry/context.ts";
import { dispatch, type SpecialOperations } from "./registry/dispatch.ts";
import type { Call } from "./request/call.ts";
import { accessDenied } from "./request/errors.ts";
import type { Reply } from "./request/reply.ts";
import { traceRequest } from "./request/tracing.ts";

export interface ChainDeps {
  readiness: Readiness;
  authenticator: Authenticator;
  authorizer: Authorizer;
  limits: Limits;
  /** Records audit events. Undefined if auditing is disabled. */
  audit: Audit | undefined;
  ctx: ServerContext;
  special: SpecialOperations;
  documents: Documents;
  aggregator: Pick<Aggregator, "route">;
}

type Next = (call: Call) => Promise<Reply>;
type Filter = (deps: ChainDeps, call: Call, next: Next) => Promise<Reply>;

const waitUntilReady: Filter = (deps, call, next) =>
  deps.readiness.ready ? next(call) : deps.readiness.admit(call).then(() => next(call));

const authenticate: Filter = async (deps, call, next) => {
  try {
    call.user = await deps.authenticator.authenticate(call);
  } catch (error) {
    await deps.audit?.recordAuthenticationFailure(call, error);
    throw error;
  }
  if (call.user !== ANONYMOUS) call.onAuthenticated?.();
  return next(call);
};

/**
 * Traces the request. Tracing comes after authentication, because only some users may choose the
 * trace of a request.
 */
const withTracing: Filter = ({ ctx }, call, next) =>
  ctx.tracer ? traceRequest(ctx.tracer, call, next) : next(call);

/**
 * Audits the request. Audit comes before impersonation, so that its events name both the caller and
 * the user that the caller impersonates.
 */
const withAudit: Filter = (deps, call, next) =>
  deps.audit ? deps.audit.run(call, next) : next(call);

const withImpersonation: Filter = (deps, call, next) => {
  if (call.credentials.impersonate) {
    const request = buildAttributes(call.user, call.info, call.query);
    const { user, constraint } = impersonate(
      deps.authorizer,
      request,
      call.credentials.impersonate,
    );
    call.user = user;
    call.impersonationConstraint = constraint;
  }
  return next(call);
};

const limit: Filter = (deps, call, next) => deps.limits.run(call, () => next(call));

const authorize: Filter = (deps, call, next) => {
  const attributes = buildAttributes(call.user, call.info, call.query);
  const decision = deps.authorizer.authorize(attributes);
  call.annotations["authorization.k8s.io/decision"] = decision.allowed ? "allow" : "forbid";
  call.annotations["authorization.k8s.io/reason"] = decision.reason;
  if (decision.allowed) return next(call);
  // The message echoes request text. This header prevents browsers from sniffing it as HTML.
  call.responseHeaders["X-Content-Type-Options"] = "nosniff";
  throw accessDenied(call.user, attributes, decision.reason);
};

/** Requests for an API group of an extension server are passed on to that server. */
const aggregate: Filter = (deps, call, next) => {
  const reply = deps.aggregator.route(call);
  return reply ? Promise.resolve(reply) : next(call);
};

const serve: Filter = async (deps, call) => {
  if (!call.info.isResource) return deps.limits.page?.(call) ?? deps.documents.serve(call);
  return dispatch(deps.ctx, deps.special, call);
};

/**
 * The handler chain for every request, over HTTP or gRPC, in order. Admission is not a filter: it
 * runs inside the writes in registry/.
 */
const CHAIN: readonly Filter[] = [
  waitUntilReady,
  authenticate,
  withTracing,
  withAudit,
  withImpersonation,
  limit,
  authorize,
  aggregate,
  serve,
];

export function createChain(deps: ChainDeps): Next {
  return CHAIN.reduceRight<Next>(
    (next, filter) => (call) => filter(deps, call, next),
    () => Promise.reject(new Error("the last filter must not call next")),
  );
}
