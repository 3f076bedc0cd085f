import type { Tracer } from "@flotilla/base";
import type { Call, User } from "./call.ts";
import type { Reply } from "./reply.ts";
import type { RequestInfo } from "./request-info.ts";

/**
 * As upstream, only members of these groups may choose a request's trace, and thereby force the
 * server to sample it.
 */
const PRIVILEGED_GROUPS = ["system:masters", "system:monitoring"];
/**
 * The groups of components that may choose a request's trace. Upstream doesn't trust the cluster's
 * components. We do, because their requests are part of the trace of a pod.
 */
const COMPONENT_GROUPS = ["system:nodes", "system:serviceaccounts:kube-system"];
const COMPONENT_USERS = ["system:kube-scheduler", "system:kube-controller-manager"];

const METHODS: Readonly<Record<string, string>> = {
  list: "GET",
  watch: "GET",
  create: "POST",
  update: "PUT",
  deletecollection: "DELETE",
};

/**
 * Runs an authenticated request in a span (KEP-647). The span ends when the response is ready to be
 * sent, which for a watch or a stream is when it begins.
 */
export async function traceRequest(
  tracer: Tracer,
  call: Call,
  next: (call: Call) => Promise<Reply>,
): Promise<Reply> {
  const { info, user, traceparent } = call;
  const method = Object.hasOwn(METHODS, info.verb) ? METHODS[info.verb] : info.verb.toUpperCase();
  const span = tracer.start(info.isResource ? `${method} ${formatRoute(info)}` : `${method}`, {
    ...(mayChooseTrace(user) ? { parent: traceparent } : { link: traceparent }),
    kind: "server",
    attributes: {
      "http.request.method": method,
      "http.target": call.uri,
      "user_agent.original": call.userAgent,
      "user.name": user.name,
      "audit-id": call.auditId,
    },
  });

  try {
    const reply = await tracer.activate(span, () => next(call));
    if (reply.type === "object" || reply.type === "document") {
      span.setAttributes({ "http.response.status_code": reply.code });
    }
    if (reply.type === "list" || reply.type === "watch") {
      span.setAttributes({ "http.response.status_code": 200 });
    }
    span.end();
    return reply;
  } catch (error) {
    const { code = 500, message } = error as { code?: number; message: string };
    span.setAttributes({ "http.response.status_code": code });
    // By OpenTelemetry's conventions, a client's mistake is not an error of the server's span.
    span.end(code < 500 ? undefined : message);
    throw error;
  }
}

const mayChooseTrace = ({ name, groups }: User): boolean =>
  COMPONENT_USERS.includes(name) ||
  groups.some((group) => PRIVILEGED_GROUPS.includes(group) || COMPONENT_GROUPS.includes(group));

/** Returns the path without names, such as /api/v1/namespaces/{:namespace}/pods/{:name}/status. */
function formatRoute({
  group,
  version,
  namespace,
  resource,
  name,
  subresource,
}: RequestInfo): string {
  const root = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
  const parts = [
    root,
    namespace && resource !== "namespaces" ? "namespaces/{:namespace}" : "",
    resource,
    name && "{:name}",
    subresource,
  ];
  return parts.filter((part) => part !== "").join("/");
}
