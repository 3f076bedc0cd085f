import assert from "node:assert/strict";
import http from "node:http";
import { after, before, test } from "node:test";
import {
  type CustomResourceDefinition,
  CustomResourceDefinitions,
  type KubeObject,
  Services,
} from "@flotilla/api";
import {
  type Gateway,
  GatewayClasses,
  type GatewayListener,
  Gateways,
  type HttpRoute,
  HttpRoutes,
} from "@flotilla/api/gateway-api.ts";
import { seededRandom } from "@flotilla/base";
import { createCa, issue } from "@flotilla/pki";
import { eventually, freePort } from "@flotilla/testing";
import { GATEWAY_ANNOTATION, getPodPort } from "./gateway/service.ts";
import { IngressFixture } from "./testing/fixture.ts";

const fixture = new IngressFixture();
before(async () => {
  await fixture.start();
  await fixture.service("web");
  fixture.api.seed(CustomResourceDefinitions, {
    metadata: { name: "gateways.gateway.networking.k8s.io" },
  } as CustomResourceDefinition);
  fixture.api.seed(GatewayClasses, {
    metadata: { name: "flotilla" },
    spec: { controllerName: "flotilla.dev/gateway" },
  });
});
after(() => fixture.stop());

/**
 * Creates a Gateway whose Service already has a free port, because the ports that the proxy would
 * allocate may be in use on this host.
 */
async function createGateway(name: string, listeners: GatewayListener[]): Promise<number> {
  const targetPort = await freePort();
  const { port } = listeners[0]!;
  fixture.api.seed(Services, {
    metadata: {
      name: `gateway-default-${name}`,
      namespace: "kube-system",
      annotations: { [GATEWAY_ANNOTATION]: `default/${name}` },
    },
    spec: { type: "LoadBalancer", ports: [{ name: `port-${port}`, port, targetPort }] },
    status: { loadBalancer: { ingress: [{ ip: "192.0.2.7" }] } },
  } as KubeObject);
  fixture.api.seed(Gateways, {
    metadata: { name, namespace: "default" },
    spec: { gatewayClassName: "flotilla", listeners },
  });
  return targetPort;
}

const isTrue = (
  conditions: readonly { type: string; status: string }[] | undefined,
  type: string,
) => conditions?.find((one) => one.type === type)?.status === "True";

test("a Gateway gets a Service and an address, and routes requests to pods", async () => {
  const copies: string[] = [];
  const mirror = http.createServer((request, response) => {
    copies.push(request.url!);
    response.end();
  });
  await fixture.serve("mirror", [mirror]);
  await fixture.serve("slow", [http.createServer(() => {})]);
  const targetPort = await createGateway("gw", [{ name: "http", port: 80, protocol: "HTTP" }]);
  const path = (value: string) => [{ path: { type: "PathPrefix", value } }];
  const change = {
    set: [{ name: "X-Set", value: "new" }],
    add: [{ name: "X-Add", value: "b" }],
    remove: ["X-Remove"],
  };
  fixture.api.seed(HttpRoutes, {
    metadata: { name: "route", namespace: "default" },
    spec: {
      parentRefs: [{ name: "gw" }],
      rules: [
        {
          matches: path("/changed"),
          filters: [
            { type: "RequestHeaderModifier", requestHeaderModifier: change },
            {
              type: "ResponseHeaderModifier",
              responseHeaderModifier: { set: [{ name: "X-Pod", value: "hidden" }] },
            },
            { type: "RequestMirror", requestMirror: { backendRef: { name: "mirror", port: 80 } } },
          ],
          backendRefs: [{ name: "web", port: 80 }],
        },
        {
          matches: path("/slow"),
          timeouts: { request: "100ms" },
          backendRefs: [{ name: "slow", port: 80 }],
        },
        { matches: path("/broken"), backendRefs: [{ name: "nowhere", port: 80 }] },
      ],
    },
  });
  const get = (url: string, headers = {}) =>
    fixture.request({ path: url, headers, port: targetPort });
  const reply = await eventually("a response", async () => {
    const found = await get("/changed", { "x-set": "old", "x-add": "a", "x-remove": "c" });
    return found.code === 200 && found;
  });
  const { "x-set": set, "x-add": add, "x-remove": removed } = reply.echo.headers!;
  assert.deepEqual(
    [set, add, removed, reply.headers["x-pod"]],
    ["new", "a, b", undefined, "hidden"],
  );
  await eventually("a copy for the mirror", () => copies.includes("/changed"));
  assert.deepEqual(
    [(await get("/slow")).code, (await get("/broken")).code, (await get("/other")).code],
    [504, 500, 404],
  );

  const gateway = await eventually("the Gateway is programmed", () => {
    const [found] = fixture.api.all<Gateway>(Gateways);
    return (
      isTrue(found?.status?.conditions, "Programmed") &&
      found?.status?.listeners?.[0]?.attachedRoutes === 1 &&
      found
    );
  });
  assert.deepEqual(gateway.status!.addresses, [{ type: "IPAddress", value: "192.0.2.7" }]);
  assert.ok(isTrue(gateway.status!.listeners![0]!.conditions, "Programmed"));
  const parents = await eventually(
    "the route has a status",
    () => fixture.api.all<HttpRoute>(HttpRoutes)[0]!.status?.parents,
  );
  assert.deepEqual(
    parents[0]!.conditions.map(({ type, status, reason }) => `${type} ${status} ${reason}`),
    ["Accepted True Accepted", "ResolvedRefs False BackendNotFound"],
  );

  await fixture.api.delete(Gateways, "gw", { namespace: "default" });
  await eventually(
    "the service is gone",
    () => !fixture.api.all(Services).some(({ metadata }) => metadata.name === "gateway-default-gw"),
  );
  await eventually("the port is closed", () =>
    get("/changed").then(
      () => false,
      () => true,
    ),
  );
});

test("HTTPRouteHTTPSListenerDetectMisdirectedRequests: each host has its own TLS listener", async () => {
  const env = { nowMs: Date.now(), random: seededRandom(3) };
  const { cert, key } = issue(
    createCa("test", env),
    { subject: { commonName: "a" }, altNames: ["a.test", "b.test"], usages: ["server"] },
    env,
  );
  fixture.secret("tls", { "tls.crt": cert, "tls.key": key });

  const tls = { certificateRefs: [{ name: "tls" }] };
  const port = await createGateway("secure", [
    { name: "a", port: 443, protocol: "HTTPS", hostname: "a.test", tls },
    { name: "b", port: 443, protocol: "HTTPS", hostname: "b.test", tls },
  ]);
  fixture.api.seed(HttpRoutes, {
    metadata: { name: "secure", namespace: "default" },
    spec: {
      parentRefs: [{ name: "secure" }],
      rules: [{ backendRefs: [{ name: "web", port: 80 }] }],
    },
  });

  const reply = await fixture.requestUntil(
    { host: "a.test", tls: true, port },
    ({ code }) => code === 200,
  );
  assert.deepEqual(
    [reply.echo.headers!["x-forwarded-proto"], reply.echo.headers!["x-forwarded-port"]],
    ["https", "443"],
  );
  assert.equal(
    (await fixture.request({ host: "a.test", tls: true, port, headers: { host: "b.test" } })).code,
    421,
  );
});

test("Gateways with similar names that are created together share no Service and no port", async () => {
  for (const [namespace, name] of [
    ["team-a", "web"],
    ["team", "a-web"],
    ["team", "shop"],
  ] as const) {
    fixture.api.seed(Gateways, {
      metadata: { namespace, name },
      spec: {
        gatewayClassName: "flotilla",
        // The proxy doesn't listen for this protocol, so it takes no port from other tests.
        listeners: [{ name: "udp", port: 80, protocol: "UDP" }],
      },
    });
  }

  await eventually("each has its own port", () => {
    const ports = fixture.api
      .all(Services)
      .filter(({ metadata }) => metadata.name.startsWith("gateway-team-"))
      .map((service) => getPodPort(service, 80));
    return ports.length === 3 && new Set(ports).size === 3;
  });
});
