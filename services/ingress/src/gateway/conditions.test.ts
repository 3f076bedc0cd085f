import assert from "node:assert/strict";
import { test } from "node:test";
import type { GatewayListener, HttpRoute, ReferenceGrant } from "@flotilla/api/gateway-api.ts";
import { compile, gateway, NAMESPACE, only, route, to } from "../testing/gateways.ts";
import type { GatewayInput } from "./compile.ts";

/** The statuses and reasons of a route's conditions, such as "Accepted=True/Accepted". */
function computeConditions(subject: HttpRoute, input: Partial<GatewayInput> = {}): string[] {
  const { routes } = compile({ httpRoutes: [subject], ...input });
  return routes
    .get(subject)!
    .parents.flatMap(({ conditions }) =>
      conditions.map((one) => `${one.type}=${one.status}/${one.reason}`),
    );
}

test("conditions of routes", () => {
  const good = ["Accepted=True/Accepted", "ResolvedRefs=True/ResolvedRefs"];
  const rejected = (reason: string) => [`Accepted=False/${reason}`, good[1]];
  const unresolved = (reason: string) => [good[0], `ResolvedRefs=False/${reason}`];

  assert.deepEqual(computeConditions(route([to("v1")])), good);
  const gateways = [gateway("gateway", ["a.com"])];
  assert.deepEqual(
    computeConditions(route([to("v1")], { hostnames: ["b.com"] }), { gateways }),
    rejected("NoMatchingListenerHostname"),
  );
  assert.deepEqual(
    computeConditions(route([to("v1")], only("none"))),
    rejected("NoMatchingParent"),
  );

  const outside = {
    ...route([to("v1")], { parentRefs: [{ name: "gateway", namespace: NAMESPACE }] }),
    metadata: { name: "r", namespace: "other" },
  };
  assert.deepEqual(computeConditions(outside), rejected("NotAllowedByListeners"));
  assert.deepEqual(
    computeConditions(route([{ backendRefs: [{ name: "a", kind: "Other" }] }])),
    unresolved("InvalidKind"),
  );
  assert.deepEqual(
    computeConditions(route([{ backendRefs: [{ name: "missing", port: 8080 }] }])),
    unresolved("BackendNotFound"),
  );

  const foreign = route([{ backendRefs: [{ name: "v1", namespace: "apps", port: 8080 }] }]);
  assert.deepEqual(computeConditions(foreign), unresolved("RefNotPermitted"));

  const grant = (name: string): ReferenceGrant => ({
    metadata: { name: "g", namespace: "apps" },
    spec: {
      from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: NAMESPACE }],
      to: [{ group: "", kind: "Service", name }],
    },
  });
  assert.deepEqual(computeConditions(foreign, { grants: [grant("v1")] }), good);
  assert.deepEqual(
    computeConditions(foreign, { grants: [grant("v2")] }),
    unresolved("RefNotPermitted"),
  );
});

test("conditions of listeners: GatewayInvalidRouteKind, GatewayInvalidTLSConfiguration, GatewayWithAttachedRoutes", () => {
  const validated = (listener: Partial<GatewayListener>) => {
    const one = gateway("gateway", [listener]);
    const { attachedRoutes, supportedKinds, conditions } = compile({
      gateways: [one],
      httpRoutes: [route([to("v1")])],
    }).gateways.get(one)!.listeners[0]!;
    const wrong = conditions.filter(({ type, status }) =>
      type === "Conflicted" ? status === "True" : status === "False",
    );
    return [
      attachedRoutes,
      supportedKinds.map(({ kind }) => kind).join(),
      ...wrong.map(({ type, reason }) => `${type}/${reason}`),
    ];
  };

  assert.deepEqual(validated({}), [1, "HTTPRoute,GRPCRoute"]);
  const kinds = [{ kind: "InvalidRoute" }, { kind: "HTTPRoute" }];
  assert.deepEqual(validated({ allowedRoutes: { kinds } }), [
    1,
    "HTTPRoute",
    "ResolvedRefs/InvalidRouteKinds",
    "Programmed/Invalid",
  ]);

  const secure = { protocol: "HTTPS", tls: { certificateRefs: [{ name: "missing" }] } };
  assert.deepEqual(validated(secure).slice(2), [
    "ResolvedRefs/InvalidCertificateRef",
    "Programmed/Invalid",
  ]);
  assert.deepEqual(validated({ protocol: "UDP" }).slice(2), [
    "Accepted/UnsupportedProtocol",
    "Programmed/Invalid",
  ]);
});

test("a Gateway with an unsupported feature serves nothing and reports why", () => {
  const one = gateway("gateway");
  one.spec.tls = { frontend: { default: {} } };
  const { entries, gateways } = compile({ gateways: [one], httpRoutes: [route([to("v1")])] });
  assert.deepEqual(
    [entries, gateways.get(one)!.rejected],
    [[], { reason: "Invalid", message: "tls.frontend is not supported" }],
  );
});
