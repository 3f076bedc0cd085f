// The requests and expectations of the Gateway API conformance tests, under their upstream names.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { GrpcRoute } from "@flotilla/api/gateway-api.ts";
import { redirectTarget, rewritePath } from "../routing/change.ts";
import { parseHostHeader } from "../routing/hosts.ts";
import { routedPath } from "../routing/path.ts";
import { type Entry, matchRequest } from "../routing/table.ts";
import { compile, gateway, headers, only, path, query, route, to } from "../testing/gateways.ts";
import type { GatewayInput } from "./compile.ts";

/**
 * Returns the service to which a request goes, or 404. The request is written as "POST
 * host/path?query name=header".
 */
function routeRequest(entries: readonly Entry[], text: string): string | number {
  const [first = "", ...rest] = text.split(" ");
  const isMethod = /^[A-Z]+$/.test(first);
  const [url = "", ...sent] = isMethod ? rest : [first, ...rest];
  const slash = url.indexOf("/");
  const [target = "/", search = ""] = url.slice(slash).split("?");
  const header = (name: string) =>
    sent.find((one) => one.toLowerCase().startsWith(`${name}=`))?.slice(name.length + 1);
  const attributes = {
    method: isMethod ? first : "GET",
    path: routedPath(target)!,
    query: search,
    header,
  };
  const found = matchRequest(entries[0]!, parseHostHeader(url.slice(0, slash)), attributes);
  return found ? found.rule.backends[0]!.target!.service.split("/")[1]! : 404;
}

function check(
  name: string,
  input: Partial<GatewayInput>,
  expected: Record<string, string | number>,
): void {
  test(name, () => {
    const { entries } = compile(input);
    assert.deepEqual(
      Object.fromEntries(
        Object.keys(expected).map((request) => [request, routeRequest(entries, request)]),
      ),
      expected,
    );
  });
}

check(
  "HTTPRouteMatching",
  {
    httpRoutes: [
      route([
        to("v1", path("/"), headers({ version: "one" })),
        to("v2", path("/v2"), headers({ version: "two" })),
      ]),
    ],
  },
  {
    "/": "v1",
    "/example": "v1",
    "/ version=one": "v1",
    "/v2": "v2",
    "/v2/example": "v2",
    "/ version=two": "v2",
    "/v2/": "v2",
    "/v2example": "v1",
    "/foo/v2/example": "v1",
  },
);

const exact = (value: string) => path(value, "Exact");
check(
  "HTTPRoutePathMatchOrder",
  {
    httpRoutes: [
      route([
        to("v1", exact("/match")),
        to("v2", exact("/match/exact")),
        to("v3", exact("/match/exact/one")),
        to("v3", path("/match/")),
        to("v1", path("/match/prefix/")),
        to("v2", path("/match/prefix/one")),
      ]),
    ],
  },
  {
    "/match/exact/one": "v3",
    "/match/exact": "v2",
    "/match": "v1",
    "/match/prefix/one/any": "v2",
    "/match/prefix/any": "v1",
    "/match/any": "v3",
  },
);

check(
  "HTTPRouteHeaderMatching",
  {
    httpRoutes: [
      route([
        to("v1", headers({ version: "one" })),
        to("v2", headers({ version: "two" })),
        to("v1", headers({ version: "two", color: "orange" })),
        to("v1", headers({ color: "blue" }), headers({ color: "green" })),
        to("v2", headers({ color: "red" }), headers({ color: "yellow" })),
      ]),
    ],
  },
  {
    "/ Version=one": "v1",
    "/ Version=two": "v2",
    "/ Version=two Color=orange": "v1",
    "/ Version=two Color=blue": "v2",
    "/ Color=orange": 404,
    "/ Some-Other-Header=one": 404,
    "/ Color=blue": "v1",
    "/ Color=green": "v1",
    "/ Color=red": "v2",
    "/ Color=yellow": "v2",
    "/ Color=purple": 404,
  },
);

check(
  "HTTPRouteQueryParamMatching",
  {
    httpRoutes: [
      route([
        to("v1", query({ animal: "whale" })),
        to("v2", query({ animal: "dolphin" })),
        to("v3", query({ animal: "dolphin", color: "blue" }), query({ ANIMAL: "Whale" })),
        to("v1", { ...path("/path1"), ...query({ animal: "whale" }) }),
        to("v2", { ...headers({ version: "one" }), ...query({ animal: "whale" }) }),
        to("v1", path("/path5")),
        to("v2", query({ animal: "hydra" })),
        to("v3", { ...headers({ version: "four" }) }),
      ]),
    ],
  },
  {
    "/?animal=whale": "v1",
    "/?animal=dolphin": "v2",
    "/?animal=dolphin&color=blue": "v3",
    "/?ANIMAL=Whale": "v3",
    "/?animal=whale&otherparam=irrelevant": "v1",
    "/?animal=dolphin&color=yellow": "v2",
    "/?color=blue": 404,
    "/?animal=whaledolphin": 404,
    "/": 404,
    "/path1?animal=whale": "v1",
    "/?animal=whale version=one": "v2",
    "/path5?animal=hydra": "v1",
    "/?animal=hydra version=four": "v3",
  },
);

check(
  "HTTPRouteMethodMatching",
  {
    httpRoutes: [
      route([
        to("v1", { method: "POST" }),
        to("v2", { method: "GET" }),
        to("v1", { ...path("/path1"), method: "GET" }),
        to("v2", { ...headers({ version: "one" }), method: "PUT" }),
        to("v1", path("/path5")),
        to("v2", { method: "PATCH" }),
        to("v3", headers({ version: "four" })),
      ]),
    ],
  },
  {
    "POST /": "v1",
    "GET /": "v2",
    "HEAD /": 404,
    "GET /path1": "v1",
    "PUT / version=one": "v2",
    "PUT /": 404,
    "PATCH /path5": "v1",
    "PATCH / version=four": "v2",
  },
);

check(
  "HTTPRouteMatchingAcrossRoutes",
  {
    httpRoutes: [
      route(
        [to("v1", path("/"), headers({ version: "one" }))],
        { hostnames: ["example.com", "example.net"] },
        "part1",
      ),
      route(
        [to("v2", path("/v2"), headers({ version: "two" }))],
        { hostnames: ["example.com"] },
        "part2",
      ),
    ],
  },
  {
    "example.com/": "v1",
    "example.net/example": "v1",
    "example.com/example version=one": "v1",
    "example.com/v2": "v2",
    "example.net/v2": "v1",
    "example.com/ version=two": "v2",
  },
);

check(
  "HTTPRouteListenerHostnameMatching",
  {
    gateways: [gateway("gateway", ["bar.com", "foo.bar.com", "*.bar.com", "*.foo.com"])],
    httpRoutes: [
      route([to("v1")], only("listener-1"), "v1"),
      route([to("v2")], only("listener-2"), "v2"),
      route([to("v3")], only("listener-3", "listener-4"), "v3"),
    ],
  },
  {
    "bar.com/": "v1",
    "foo.bar.com/": "v2",
    "baz.bar.com/": "v3",
    "multiple.prefixes.bar.com/": "v3",
    "multiple.prefixes.foo.com/": "v3",
    "foo.com/": 404,
    "no.matching.host/": 404,
  },
);

check(
  "HTTPRouteHostnameIntersection",
  {
    gateways: [gateway("gateway", ["very.specific.com", "*.wildcard.io", "*.anotherwildcard.io"])],
    httpRoutes: [
      route(
        [to("v1", path("/s1"))],
        { hostnames: ["non.matching.com", "*.nonmatchingwildcard.io", "very.specific.com"] },
        "1",
      ),
      route(
        [to("v2", path("/s2"))],
        {
          hostnames: [
            "non.matching.com",
            "wildcard.io",
            "foo.wildcard.io",
            "bar.wildcard.io",
            "foo.bar.wildcard.io",
          ],
        },
        "2",
      ),
      route([to("v3", path("/s3"))], { hostnames: ["non.matching.com", "*.specific.com"] }, "3"),
      route([to("v1", path("/s4"))], { hostnames: ["*.anotherwildcard.io"] }, "4"),
    ],
  },
  {
    "very.specific.com/s1": "v1",
    "very.specific.com:1234/s1": "v1",
    "non.matching.com/s1": 404,
    "foo.nonmatchingwildcard.io/s1": 404,
    "very.specific.com/non-matching-prefix": 404,
    "foo.wildcard.io/s2": "v2",
    "foo.bar.wildcard.io/s2": "v2",
    "wildcard.io/s2": 404,
    "very.specific.com/s3": "v3",
    "foo.specific.com/s3": 404,
    "foo.bar.anotherwildcard.io/s4": "v1",
    "anotherwildcard.io/s4": 404,
  },
);

const url = { scheme: "http", host: "h", port: 80, search: "" } as const;
const modifier = (type: string, value: string) =>
  ({ type, [type === "ReplaceFullPath" ? "replaceFullPath" : "replacePrefixMatch"]: value }) as any;

test("HTTPRouteRewritePath", () => {
  const rewrite = (prefix: string, type: string, value: string, requested: string) => {
    const rules = [
      {
        ...to("v1", path(prefix)),
        filters: [{ type: "URLRewrite", urlRewrite: { path: modifier(type, value) } }],
      },
    ];
    const { entries } = compile({ httpRoutes: [route(rules)] });
    const found = matchRequest(entries[0]!, "", {
      method: "GET",
      path: requested,
      query: "",
      header: () => undefined,
    })!;
    return rewritePath(found.rule.rewrite, { ...url, path: requested }, requested, found.match);
  };
  assert.equal(rewrite("/prefix/one", "ReplacePrefixMatch", "/one", "/prefix/one/two"), "/one/two");
  assert.equal(
    rewrite("/strip-prefix", "ReplacePrefixMatch", "/", "/strip-prefix/three"),
    "/three",
  );
  assert.equal(rewrite("/strip-prefix", "ReplacePrefixMatch", "/", "/strip-prefix"), "/");
  assert.equal(rewrite("/full/one", "ReplaceFullPath", "/one", "/full/one/two"), "/one");
});

test("HTTPRouteRedirectPath and HTTPRouteRedirectPortAndScheme", () => {
  const redirect = (requestRedirect: object, port = 80) => {
    const rules = [
      { matches: [path("/old")], filters: [{ type: "RequestRedirect", requestRedirect }] },
    ];
    const { entries } = compile({
      gateways: [gateway("gateway", [{ port }])],
      httpRoutes: [route(rules)],
    });
    const found = matchRequest(entries[0]!, "", {
      method: "GET",
      path: "/old/lemon",
      query: "",
      header: () => undefined,
    })!;
    return `${found.rule.redirect!.code} ${redirectTarget(found.rule.redirect!, { ...url, port, path: "/old/lemon" }, found.match)}`;
  };

  assert.equal(
    redirect({ path: modifier("ReplacePrefixMatch", "/new") }),
    "302 http://h/new/lemon",
  );
  assert.equal(
    redirect({ path: modifier("ReplaceFullPath", "/full"), statusCode: 301 }),
    "301 http://h/full",
  );

  const hostname = "example.org";
  assert.equal(redirect({ hostname }), "302 http://example.org/old/lemon");
  assert.equal(redirect({ hostname }, 8080), "302 http://example.org:8080/old/lemon");
  assert.equal(redirect({ hostname, port: 80 }, 8080), "302 http://example.org/old/lemon");
  assert.equal(redirect({ hostname, scheme: "https" }, 8080), "302 https://example.org/old/lemon");
  assert.equal(
    redirect({ hostname, scheme: "https", port: 8443 }),
    "302 https://example.org:8443/old/lemon",
  );
});

test("GRPCExactMethodMatching", () => {
  const service = "grpcecho.GrpcEcho";
  const call = (name: string, method: string) => ({
    matches: [{ method: { service, method } }],
    backendRefs: [{ name, port: 8080 }],
  });
  const grpc: GrpcRoute = {
    ...route([]),
    spec: { parentRefs: [{ name: "gateway" }], rules: [call("v1", "Echo"), call("v2", "EchoTwo")] },
  };
  const { entries } = compile({ grpcRoutes: [grpc] });
  assert.deepEqual(
    ["Echo", "EchoTwo", "EchoThree"].map((method) =>
      routeRequest(entries, `POST /${service}/${method}`),
    ),
    ["v1", "v2", 404],
  );
});
