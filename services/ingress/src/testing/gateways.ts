import type { Service, Stored } from "@flotilla/api";
import type {
  Gateway,
  GatewayListener,
  HttpMatch,
  HttpRoute,
  RouteRule,
} from "@flotilla/api/gateway-api.ts";
import { asStored } from "@flotilla/client/fake/index.ts";
import { compileGateways, type GatewayInput } from "../gateway/compile.ts";

export const NAMESPACE = "infra";

export const gateway = (
  name: string,
  listeners: (Partial<GatewayListener> | string)[] = [{}],
): Stored<Gateway> =>
  asStored<Gateway>({
    metadata: { name, namespace: NAMESPACE, generation: 1 },
    spec: {
      gatewayClassName: "flotilla",
      listeners: listeners.map((one, i) => ({
        name: `listener-${i + 1}`,
        port: 80,
        protocol: "HTTP",
        ...(typeof one === "string" ? { hostname: one } : one),
      })),
    },
  });

export type Rule = RouteRule<HttpMatch>;
export const to = (name: string, ...matches: HttpMatch[]): Rule => ({
  matches,
  backendRefs: [{ name, port: 8080 }],
});
export const path = (value: string, type = "PathPrefix") => ({ path: { type, value } });
export const headers = (desired: Record<string, string>) => ({
  headers: Object.entries(desired).map(([name, value]) => ({ name, value })),
});
export const query = (desired: Record<string, string>) => ({
  queryParams: Object.entries(desired).map(([name, value]) => ({ name, value })),
});

export const route = (
  rules: Rule[],
  spec: Partial<HttpRoute["spec"]> = {},
  name = "route",
): HttpRoute => ({
  metadata: { name, namespace: NAMESPACE, generation: 1 },
  spec: { parentRefs: [{ name: "gateway" }], rules, ...spec },
});

export function compile(input: Partial<GatewayInput>) {
  return compileGateways({
    gateways: [gateway("gateway")],
    httpRoutes: [],
    grpcRoutes: [],
    grants: [],
    sources: {
      service: (key) =>
        key.includes("missing")
          ? undefined
          : ({ metadata: {}, spec: { ports: [{ port: 8080 }] } } as Service),
      secret: () => undefined,
    },
    getLabels: () => ({}),
    podPort: (_, port) => 20_000 + port,
    checkCertificate: () => {},
    ...input,
  });
}

export const only = (...sections: string[]) => ({
  parentRefs: sections.map((sectionName) => ({ name: "gateway", sectionName })),
});
