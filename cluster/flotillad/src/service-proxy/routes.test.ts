import assert from "node:assert/strict";
import { test } from "node:test";
import type { Ingress } from "@flotilla/api";
import type { Gateway, HttpRoute } from "@flotilla/api/gateway-api.ts";
import { buildHostRoutes, findHostRoute } from "./routes.ts";

const ingress = (name: string, host: string | undefined, ip?: string) =>
  ({
    metadata: { namespace: "default", name },
    spec: { rules: [{ host }] },
    status: { loadBalancer: { ingress: ip ? [{ ip }] : [] } },
  }) as Ingress;
const gateway: Gateway = {
  metadata: { namespace: "infra", name: "shared" },
  spec: {
    gatewayClassName: "flotilla",
    listeners: [
      { name: "plain", port: 8080, protocol: "HTTP" },
      { name: "tls", port: 8443, protocol: "HTTPS", hostname: "*.shop.localhost" },
    ],
  },
  status: { addresses: [{ type: "IPAddress", value: "172.30.0.202" }] },
};
const route = (name: string, hostnames: string[] | undefined, sectionName?: string): HttpRoute => ({
  metadata: { namespace: "default", name },
  spec: {
    ...(hostnames && { hostnames }),
    parentRefs: [{ namespace: "infra", name: "shared", ...(sectionName && { sectionName }) }],
  },
});

test("the Ingress or Gateway with the most specific host wins", () => {
  const hostRoutes = buildHostRoutes(
    [
      ingress("exact", "web.localhost", "172.30.0.200"),
      ingress("wild", "*.localhost", "172.30.0.200"),
      ingress("waiting", undefined),
      ingress("all", undefined, "172.30.0.201"),
    ],
    [gateway],
    [route("shop", ["shop.localhost"]), route("sections", undefined, "tls")],
  );

  const getSource = (host: string) => findHostRoute(hostRoutes, host)?.source;
  assert.equal(getSource("web.localhost"), "ingress default/exact");
  assert.equal(getSource("other.localhost"), "ingress default/wild");
  assert.equal(getSource("example.com"), "ingress default/all");

  assert.deepEqual(findHostRoute(hostRoutes, "shop.localhost"), {
    host: "shop.localhost",
    source: "httproute default/shop",
    address: "172.30.0.202",
    http: 8080,
    https: 8443,
    isSecure: false,
  });
  assert.deepEqual(findHostRoute(hostRoutes, "a.shop.localhost"), {
    host: "*.shop.localhost",
    source: "httproute default/sections",
    address: "172.30.0.202",
    http: undefined,
    https: 8443,
    isSecure: true,
  });
  assert.equal(findHostRoute(buildHostRoutes([], [gateway], []), "web.localhost"), undefined);
});
