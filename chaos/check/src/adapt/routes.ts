// Lets the cluster's own Ingress proxy serve the routes of other controllers.
import {
  getApiGroup,
  type Ingress,
  type KubeObject,
  type NetworkPolicy,
  type Service,
} from "@flotilla/api";
import * as z from "zod";
import { describeObject } from "../copies/relocate.ts";
import { listRules } from "../model/application.ts";
import { readCustom } from "./custom-resources.ts";
import type { Change, Draft } from "./draft.ts";

interface Route {
  host: string | undefined;
  path: string | undefined;
  service: string;
  /** The number or the name of the Service's port, or of its target. Defaults to its first. */
  port: number | string | undefined;
}

const VALID_HOST = /^(\*\.)?[a-z0-9]([-.a-z0-9]*[a-z0-9])?$/;
const CLASS_ANNOTATION = "kubernetes.io/ingress.class";
/** The annotations of ingress-nginx that decide where a request goes, and how long it may take. */
const ROUTING_ANNOTATION =
  /^nginx\.ingress\.kubernetes\.io\/(rewrite-target|use-regex|app-root|backend-protocol|upstream-vhost|x-forwarded-prefix|affinity|session-cookie-|canary|proxy-(body-size|connect-timeout|read-timeout)|(permanent|temporal)-redirect)/;

const SERVED: Change = {
  action: "Served by Flotilla's Ingress proxy",
  meaning:
    "Only hosts and paths are kept. The real proxy's retries and filters aren't checked, nor how fast it or a cloud's load balancer stops using a pod.",
};
const OPENED: Change = {
  action: "Removed authentication, limits and snippets from",
  meaning: "Requests reach the application without those checks.",
};
const SELF_SIGNED: Change = {
  action: "Served with a self-signed certificate",
  meaning: "Requests use TLS, but your certificates aren't checked.",
};
const RENAMED: Change = {
  action: "Made up valid names for the hosts",
  meaning: "An application that insists on its hostname rejects these requests.",
};
const ADMITTED: Change = {
  action: "Let Flotilla's Ingress proxy pass",
  meaning: "Whether production's proxy may pass isn't checked.",
};

const port = z.union([z.int(), z.string()]).optional();
const backends = z.array(z.object({ name: z.string(), port })).default([]);
const list = <T extends z.ZodType>(item: T) => z.array(item).default([]);
const withSpec = <T extends z.ZodRawShape>(shape: T) =>
  z.object({ spec: z.object(shape) }).transform(({ spec }) => spec);

const toRoutes = (
  host: string | undefined,
  path: string | undefined,
  [first]: z.output<typeof backends>,
): Route[] => (first ? [{ host, path, service: first.name, port: first.port }] : []);

const TRAEFIK = withSpec({
  routes: list(z.object({ match: z.string(), services: backends })),
}).transform(({ routes }) =>
  routes.flatMap(({ match, services }) =>
    toRoutes(
      /\bHost\(`([^`]+)`/.exec(match)?.[1],
      /\bPath(?:Prefix)?\(`([^`]+)`/.exec(match)?.[1],
      services,
    ),
  ),
);

/** The routes of custom resources, by group and kind. Each rule leads to its first backend. */
const CONTROLLERS: Record<string, z.ZodType<Route[]>> = {
  "traefik.io IngressRoute": TRAEFIK,
  "traefik.containo.us IngressRoute": TRAEFIK,

  "gateway.networking.k8s.io HTTPRoute": withSpec({
    hostnames: list(z.string()),
    rules: list(
      z.object({
        matches: list(z.object({ path: z.object({ value: z.string().optional() }).optional() })),
        backendRefs: backends,
      }),
    ),
  }).transform(({ hostnames, rules }) =>
    rules.flatMap(({ matches, backendRefs }) =>
      toRoutes(hostnames[0], matches[0]?.path?.value, backendRefs),
    ),
  ),

  "networking.istio.io VirtualService": withSpec({
    hosts: list(z.string()),
    gateways: list(z.string()),
    http: list(
      z.object({
        match: list(z.object({ uri: z.record(z.string(), z.string()).optional() })),
        route: list(
          z.object({
            destination: z.object({
              host: z.string(),
              port: z.object({ number: port }).optional(),
            }),
          }),
        ),
      }),
    ),
  }).transform(({ hosts, gateways, http }) => {
    // Without a gateway, it only applies within the mesh.
    if (gateways.every((name) => name === "mesh")) return [];
    return http.flatMap(({ match: [{ uri } = {}], route }) =>
      toRoutes(
        hosts[0],
        uri?.["prefix"] ?? uri?.["exact"],
        route.map(({ destination }) => ({
          name: destination.host,
          port: destination.port?.number,
        })),
      ),
    );
  }),

  "projectcontour.io HTTPProxy": withSpec({
    virtualhost: z.object({ fqdn: z.string() }).optional(),
    routes: list(
      z.object({
        conditions: list(z.object({ prefix: z.string().optional() })),
        services: backends,
      }),
    ),
  }).transform(({ virtualhost, routes }) =>
    routes.flatMap(({ conditions, services }) =>
      toRoutes(virtualhost?.fqdn, conditions[0]?.prefix, services),
    ),
  ),

  "route.openshift.io Route": withSpec({
    host: z.string().optional(),
    path: z.string().optional(),
    to: z.object({ name: z.string() }),
    port: z.object({ targetPort: port }).optional(),
  }).transform(({ host, path, to, port }) =>
    toRoutes(host, path, [{ name: to.name, port: port?.targetPort }]),
  ),
};

/** Returns the rule of an Ingress for a route, unless its Service isn't in the manifests. */
function toRule({ host, path, service, port }: Route, namespace: string | undefined, draft: Draft) {
  const [name = ""] = service.split(".");
  const ports = draft.find<Service>("Service", namespace, name)?.spec?.ports ?? [];
  const found =
    ports.find((each) => each.port === port || each.name === port) ??
    ports.find(({ targetPort }) => port === undefined || targetPort === port);
  if (!found) return undefined;

  const backend = { service: { name, port: { number: found.port } } };
  const paths = [{ path: path?.startsWith("/") ? path : "/", pathType: "Prefix", backend }];
  return { ...(host && host !== "*" && { host }), http: { paths } };
}

function convertRoutes(object: KubeObject, draft: Draft): void {
  const { apiVersion = "", kind = "", metadata } = object;
  const schema = CONTROLLERS[`${getApiGroup(apiVersion)} ${kind}`];
  const routes = (schema && !draft.hasController(object) && readCustom(object, schema)) || [];
  const rules = routes
    .map((route) => toRule(route, metadata.namespace, draft))
    .filter((rule) => rule !== undefined);
  if (rules.length === 0) return;

  const name = `${metadata.name}-${kind.toLowerCase()}`;
  draft.remove(object);
  draft.objects.push({
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: { name, namespace: metadata.namespace },
    spec: { rules },
  } as Ingress);
  draft.report(SERVED, describeObject(object));
}

function adoptIngress(ingress: Ingress, draft: Draft): void {
  const { metadata, spec } = ingress;
  if (!spec) return;
  const { [CLASS_ANNOTATION]: annotatedClass, ...annotations } = metadata.annotations ?? {};
  const className = spec.ingressClassName ?? annotatedClass;
  if (className && className !== "flotilla") {
    draft.report(SERVED, `${describeObject(ingress)} (class ${className})`);
  }
  delete spec.ingressClassName;

  const isDropped = (key: string) =>
    key.includes("ingress.kubernetes.io/") && !ROUTING_ANNOTATION.test(key);
  const keys = Object.keys(annotations);
  if (keys.some((key) => isDropped(key) && key.startsWith("nginx."))) {
    draft.report(OPENED, describeObject(ingress));
  }
  for (const key of keys.filter(isDropped)) delete annotations[key];
  metadata.annotations = annotations;

  // The load balancers of AWS and Google Cloud write a prefix as "/api/*".
  for (const path of listRules(spec).flatMap(({ http }) => http?.paths ?? [])) {
    if (path.pathType === "ImplementationSpecific" && path.path) {
      path.path = path.path.replace(/\/\*$/, "/");
    }
  }
}

/** Replaces the hosts that a pipeline would fill in, such as "PLACEHOLDER". */
function fillHosts({ metadata, spec }: Ingress, draft: Draft): void {
  for (const [i, rule] of (spec?.rules ?? []).entries()) {
    if (!rule.host || VALID_HOST.test(rule.host)) continue;
    draft.report(RENAMED, rule.host);
    rule.host = `${metadata.name}-${i + 1}.localhost`;
  }
}

/** Lets the proxy's own certificate serve the rules that have TLS. */
function replaceCertificates(ingress: Ingress, draft: Draft): void {
  const { spec } = ingress;
  const secured = (spec?.tls ?? []).flatMap(({ hosts = [] }) => hosts);
  const hosts = (spec?.rules ?? [])
    .map(({ host = "" }) => host)
    .filter((host) => secured.includes(host) || secured.includes(host.replace(/^[^.]+/, "*")));
  delete spec?.tls;
  if (!spec || hosts.length === 0) return;
  spec.tls = [{ hosts: [...new Set(hosts)] }];
  draft.report(SELF_SIGNED, describeObject(ingress));
}

function admitProxy(policy: NetworkPolicy, draft: Draft): void {
  const { spec } = policy;
  if (!spec || (spec.policyTypes && !spec.policyTypes.includes("Ingress"))) return;
  const proxy = {
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "kube-system" } },
    podSelector: { matchLabels: { "k8s-app": "ingress" } },
  };
  spec.ingress = [...(spec.ingress ?? []), { from: [proxy] }];
  draft.report(ADMITTED, describeObject(policy));
}

export function adaptRoutes(draft: Draft): void {
  for (const ingress of draft.list<Ingress>("Ingress")) adoptIngress(ingress, draft);
  for (const object of draft.objects) convertRoutes(object, draft);
  for (const ingress of draft.list<Ingress>("Ingress")) {
    fillHosts(ingress, draft);
    replaceCertificates(ingress, draft);
  }

  if (draft.list("Ingress").length === 0) return;
  for (const policy of draft.list<NetworkPolicy>("NetworkPolicy")) admitProxy(policy, draft);
}
