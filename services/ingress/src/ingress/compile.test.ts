import assert from "node:assert/strict";
import { test } from "node:test";
import type { Ingress, Service } from "@flotilla/api";
import { parseHostHeader } from "../routing/hosts.ts";
import { routedPath } from "../routing/path.ts";
import { matchRequest } from "../routing/table.ts";
import { compileIngresses } from "./compile.ts";

/** Creates an Ingress. `paths` maps "Prefix host/path" to a Service name. */
const ingress = (
  name: string,
  paths: Record<string, string>,
  spec: object = {},
  annotations: Record<string, string> = {},
): Ingress => ({
  metadata: { name, namespace: "default", annotations },
  spec: {
    rules: Object.entries(paths).map(([text, service]) => {
      const [, pathType = "", host, path] = /^(\w+) ([^/]*)(.*)$/.exec(text)!;
      return {
        host: host || undefined,
        http: {
          paths: [
            { path, pathType, backend: { service: { name: service, port: { number: 80 } } } },
          ],
        },
      };
    }),
    ...spec,
  },
});

const certificate = { cert: "", key: "" };
const compile = (...ingresses: Ingress[]) =>
  compileIngresses({
    ingresses,
    sources: {
      service: () => ({ metadata: {}, spec: { ports: [{ port: 80 }] } }) as Service,
      secret: () => undefined,
    },
    ports: { http: 80, https: 443 },
    fallback: certificate,
    checkCertificate: () => {},
  });

/**
 * Returns the service to which each request "host/path" goes, or undefined if there is no route.
 */
function resolveRoutes(
  ingresses: Ingress[],
  requests: readonly string[],
): Record<string, string | undefined> {
  const [entry] = compile(...ingresses).entries;
  return Object.fromEntries(
    requests.map((request) => {
      const slash = request.indexOf("/");
      const routeRequest = {
        method: "GET",
        path: routedPath(request.slice(slash)) ?? "",
        query: "",
        header: () => undefined,
      };
      const found = matchRequest(entry!, parseHostHeader(request.slice(0, slash)), routeRequest);
      return [request, found?.rule.backends[0]?.target?.service.slice("default/".length)];
    }),
  );
}

const check = (ingresses: Ingress[], expected: Record<string, string | undefined>) =>
  assert.deepEqual(resolveRoutes(ingresses, Object.keys(expected)), expected);

test("paths match as in the examples of Kubernetes' documentation", () => {
  for (const [path, request, matches] of [
    ["Prefix /", "/any/path", true],
    ["Exact /foo", "/foo", true],
    ["Exact /foo", "/bar", false],
    ["Exact /foo", "/foo/", false],
    ["Exact /foo/", "/foo", false],
    ["Prefix /foo", "/foo/", true],
    ["Prefix /foo/", "/foo", true],
    ["Prefix /aaa/bb", "/aaa/bbb", false],
    ["Prefix /aaa/bbb", "/aaa/bbb", true],
    ["Prefix /aaa/bbb/", "/aaa/bbb", true],
    ["Prefix /aaa/bbb", "/aaa/bbb/ccc", true],
    ["Prefix /aaa/bbb", "/aaa/bbbxyz", false],
    ["ImplementationSpecific /foo", "/foo/bar", true],
  ] as const) {
    assert.equal(
      resolveRoutes([ingress("a", { [path]: "s" })], [request])[request],
      matches ? "s" : undefined,
      `${path} and ${request}`,
    );
  }
});

test("the longest path wins, then an exact match, then the oldest Ingress", () => {
  const older = ingress("b", { "Prefix /": "root", "Prefix /a": "a", "Prefix /a/b": "older" });
  const newer = ingress("a", { "Prefix /a/b": "newer", "Exact /a/b": "exact" });
  older.metadata.creationTimestamp = "2026-01-01T00:00:00Z";
  newer.metadata.creationTimestamp = "2026-01-02T00:00:00Z";
  check([newer, older], {
    "/": "root",
    "/a": "a",
    "/a/b": "exact",
    "/a/b/c": "older",
    "/ab": "root",
  });
});

test("an exact host takes precedence over a wildcard, which matches one label", () => {
  const all = ingress("a", {
    "Prefix *.foo.com/": "wild",
    "Prefix bar.foo.com/x": "bar",
    "Prefix /": "any",
  });
  check([all], {
    "bar.foo.com/x": "bar",
    "BAR.foo.com:8080/x": "bar",
    "bar.foo.com/y": undefined,
    "baz.foo.com/": "wild",
    "baz.bar.foo.com/": "any",
    "foo.com/": "any",
  });
});

test("the default backend gets what no path matches", () => {
  const defaultBackend = { service: { name: "rest", port: { number: 80 } } };
  check([ingress("a", { "Prefix foo.com/a": "a" }, { defaultBackend })], {
    "foo.com/a": "a",
    "foo.com/b": "rest",
    "bar.com/": undefined,
  });
  check([ingress("a", {}, { defaultBackend })], { "foo.com/": "rest" });
});

test("path traversal can't bypass the rules of another path", () => {
  const paths = ingress("a", { "Prefix /public": "public", "Prefix /admin": "admin" });
  check([paths], {
    "/public/../admin": "admin",
    "/public/%2e%2e/admin": "admin",
    "//admin": "admin",
    "/%61dmin": "admin",
    "/../admin": undefined,
  });
});

test("from-to-www-redirect redirects to the Ingress's host, unless another Ingress serves the alternate host", () => {
  const annotations = { "nginx.ingress.kubernetes.io/from-to-www-redirect": "true" };
  const all = [
    ingress(
      "a",
      { "Prefix foo.com/": "a", "Prefix www.bar.com/": "b", "Prefix baz.com/": "c" },
      {},
      annotations,
    ),
    ingress("b", { "Prefix www.baz.com/": "d" }),
  ];
  const [entry] = compile(...all).entries;
  const redirect = (host: string) =>
    matchRequest(entry!, host, { method: "GET", path: "/x", query: "", header: () => undefined })
      ?.rule.redirect?.host;
  assert.deepEqual(["www.foo.com", "foo.com", "bar.com", "www.bar.com"].map(redirect), [
    "foo.com",
    undefined,
    "www.bar.com",
    undefined,
  ]);
  check(all, { "www.baz.com/": "d", "baz.com/": "c" });
});

test("TLS hosts redirect to HTTPS, except for ACME challenges", () => {
  const tls = [{ hosts: ["foo.com"], secretName: "missing" }];
  const { entries, problems } = compile(
    ingress("a", { "Prefix foo.com/": "a", "Prefix bar.com/": "b" }, { tls }),
    ingress("acme", { "Exact foo.com/.well-known/acme-challenge/x": "solver" }),
  );
  const httpsOnly = (host: string, path: string) =>
    matchRequest(entries[0]!, host, { method: "GET", path, query: "", header: () => undefined })!
      .rule.httpsOnly;
  assert.deepEqual(
    [
      httpsOnly("foo.com", "/"),
      httpsOnly("bar.com", "/"),
      httpsOnly("foo.com", "/.well-known/acme-challenge/x"),
    ],
    [true, false, false],
  );
  assert.deepEqual(
    [...problems.values()],
    [
      [
        'secret "default/missing" for TLS: it does not exist; a self-signed certificate is used instead',
      ],
    ],
  );
});
