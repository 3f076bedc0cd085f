import type {
  AnyRoute,
  Filter,
  GrpcMatch,
  HeaderFilter,
  HttpMatch,
  Reference,
  RouteRule,
  ValueCondition,
} from "@flotilla/api/gateway-api.ts";
import { parseDuration } from "@flotilla/base";
import { Pattern } from "../routing/pattern.ts";
import type {
  Backend,
  HeaderChange,
  Match,
  PathChange,
  Route,
  Rule,
  Target,
  ValueMatch,
} from "../routing/route.ts";
import type { Unresolved } from "./references.ts";

/** Resolves a Service reference, recording any error. */
export type Resolve = (reference: Reference) => Target | undefined;
export type ReportProblem = (problem: Unresolved) => void;

const CONNECT_MS = 5_000;

/** Turns the rules of an HTTPRoute or a GRPCRoute into routes, in the order of the object. */
export function compileRules(
  route: AnyRoute,
  kind: string,
  resolve: Resolve,
  reportProblem: ReportProblem,
): Route[] {
  const owner = `${kind} ${route.metadata.namespace}/${route.metadata.name}`;
  return (route.spec.rules ?? [{}]).flatMap((rule: RouteRule<HttpMatch | GrpcMatch>) => {
    const compiled = compileRule(owner, rule, resolve, reportProblem);
    const matches = rule.matches?.length ? rule.matches : [{}];
    const routes: Route[] = [];
    for (const match of matches) {
      try {
        routes.push({
          match:
            kind === "GRPCRoute" ? grpcMatch(match as GrpcMatch) : httpMatch(match as HttpMatch),
          rule: compiled,
        });
      } catch (error) {
        reportProblem({
          reason: "UnsupportedValue",
          message: `invalid regular expression: ${(error as Error).message}`,
        });
      }
    }
    return routes;
  });
}

function compileRule(
  owner: string,
  rule: RouteRule<unknown>,
  resolve: Resolve,
  reportProblem: ReportProblem,
): Rule {
  const { filters = [], backendRefs = [], timeouts } = rule;

  const backends = backendRefs.map((reference): Backend => {
    const backendFilters = reference.filters ?? [];
    const other = backendFilters.find(({ type }) => !/HeaderModifier$/.test(type));
    if (other) {
      reportProblem({
        reason: "UnsupportedValue",
        message: `the filter ${other.type} is not supported on a backend`,
      });
    }

    return {
      weight: reference.weight ?? 1,
      target: other ? undefined : resolve(reference),
      requestHeaders: headerChange(backendFilters, "requestHeaderModifier"),
      responseHeaders: headerChange(backendFilters, "responseHeaderModifier"),
    };
  });

  const unknown = filters.find(({ type }) => !FILTERS.has(type));
  if (unknown) {
    reportProblem({
      reason: "UnsupportedValue",
      message: `the filter ${unknown.type} is not supported`,
    });
  }

  const redirect = filters.find(({ requestRedirect }) => requestRedirect)?.requestRedirect;
  const rewrite = filters.find(({ urlRewrite }) => urlRewrite)?.urlRewrite;
  const cors = filters.find((filter) => filter.cors)?.cors;

  return {
    owner,
    logged: true,
    // A filter that can't be applied must not be skipped.
    denyAll: unknown && { code: 500, reason: `The filter ${unknown.type} is not supported.` },
    cors: cors && {
      origins: cors.allowOrigins ?? [],
      methods: (cors.allowMethods ?? ["GET", "HEAD", "POST"]).join(", "),
      headers: (cors.allowHeaders ?? []).join(", "),
      expose: cors.exposeHeaders?.join(", "),
      credentials: cors.allowCredentials ?? false,
      maxAgeSeconds: cors.maxAge ?? 5,
    },
    redirect: redirect && {
      code: redirect.statusCode ?? 302,
      scheme: redirect.scheme,
      host: redirect.hostname,
      port: redirect.port,
      path: pathChange(redirect.path),
    },
    requestHeaders: headerChange(filters, "requestHeaderModifier"),
    responseHeaders: headerChange(filters, "responseHeaderModifier"),
    rewrite: rewrite && { host: rewrite.hostname, path: pathChange(rewrite.path) },
    mirrors: filters
      .map(({ requestMirror }) => {
        const target = requestMirror && resolve(requestMirror.backendRef);
        if (!target) return undefined;

        const { percent = 100, fraction } = requestMirror;
        return {
          target,
          probability: fraction
            ? fraction.numerator / (fraction.denominator ?? 100)
            : percent / 100,
        };
      })
      .filter((mirror) => mirror !== undefined),
    backends,
    noTargetCode: 500,
    limits: {
      bodyBytes: 0,
      connectMs: CONNECT_MS,
      readMs: 0,
      requestMs: parseTimeout(timeouts?.request),
      attemptMs: parseTimeout(timeouts?.backendRequest),
    },
  };
}

const FILTERS = new Set([
  "RequestHeaderModifier",
  "ResponseHeaderModifier",
  "RequestMirror",
  "RequestRedirect",
  "URLRewrite",
  "CORS",
]);

/** Parses a timeout into milliseconds. "0s" means that there is no limit. */
const parseTimeout = (duration: string | undefined): number | undefined =>
  (duration && parseDuration(duration)) || undefined;

function headerChange(
  filters: readonly Filter[],
  key: "requestHeaderModifier" | "responseHeaderModifier",
): HeaderChange | undefined {
  const change: HeaderFilter | undefined = filters.find((filter) => filter[key])?.[key];
  const pairs = (list: HeaderFilter["set"]) =>
    list?.map(({ name, value }) => [name, value] as const);
  return change && { set: pairs(change.set), add: pairs(change.add), remove: change.remove };
}

function pathChange(path: NonNullable<Filter["urlRewrite"]>["path"]): PathChange | undefined {
  if (!path) return undefined;
  if (path.type === "ReplaceFullPath") return { kind: "full", value: path.replaceFullPath ?? "/" };
  return { kind: "prefix", value: path.replacePrefixMatch ?? "/" };
}

const anchored = (text: string): Pattern => new Pattern(`^(?:${text})$`);

const values = (
  conditions: readonly ValueCondition[] = [],
  getName = (name: string) => name,
): ValueMatch[] =>
  conditions.map(({ type, name, value }) => ({
    name: getName(name),
    value: type === "RegularExpression" ? anchored(value) : value,
  }));

const lower = (name: string): string => name.toLowerCase();

function httpMatch({ path, headers, queryParams, method }: HttpMatch): Match {
  const { type = "PathPrefix", value = "/" } = path ?? {};
  const common = { method, headers: values(headers, lower), query: values(queryParams) };
  if (type === "RegularExpression") {
    return { ...common, path: { kind: "regex", value, pattern: anchored(value) } };
  }
  return { ...common, path: { kind: type === "Exact" ? "exact" : "prefix", value } };
}

/**
 * Converts a gRPC match to an HTTP match. gRPC sends a call of the method Say of the service
 * demo.Echo to the path /demo.Echo/Say.
 */
function grpcMatch({ method: call, headers }: GrpcMatch): Match {
  const { type, service, method } = call ?? {};
  const common = { headers: values(headers, lower) };
  if (type === "RegularExpression" || (method && !service)) {
    const quote = (text: string) =>
      type === "RegularExpression" ? text : text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
    const value = `/${service ? quote(service) : "[^/]+"}/${method ? quote(method) : "[^/]+"}`;
    return { ...common, path: { kind: "regex", value, pattern: anchored(value) } };
  }
  if (service && method) {
    return { ...common, path: { kind: "exact", value: `/${service}/${method}` } };
  }
  return { ...common, path: { kind: "prefix", value: service ? `/${service}` : "/" } };
}
