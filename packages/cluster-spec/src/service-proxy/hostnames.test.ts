import assert from "node:assert/strict";
import { test } from "node:test";
import { clusterService, isLocal, localService, normalizeHost, shortService } from "./hostnames.ts";

test("parses a host without its port, brackets and trailing dot", () => {
  assert.deepEqual(["Web.Localhost.:7080", "[::1]:7080", "127.0.0.1", ""].map(normalizeHost), [
    "web.localhost",
    "::1",
    "127.0.0.1",
    "",
  ]);
});

test("hostnames resolve to Services, their ports and their pods", () => {
  const web = { namespace: "default", name: "web" };
  assert.deepEqual(localService("web.default.svc.localhost"), web);
  assert.deepEqual(localService("web.svc.localhost"), web);
  assert.deepEqual(localService("8080.web.default.svc.localhost"), { ...web, portOrPod: "8080" });
  for (const host of [
    "web.localhost",
    "svc.localhost",
    "a.b.web.default.svc.localhost",
    "web.default.svc",
    "-.default.svc.localhost",
  ]) {
    assert.equal(localService(host), undefined, host);
  }
  assert.deepEqual(clusterService("db-0.db.shop.svc.cluster.local"), {
    namespace: "shop",
    name: "db",
    portOrPod: "db-0",
  });
  assert.deepEqual(clusterService("web.default.svc"), web);
  assert.deepEqual(
    [shortService("web"), shortService("web.default"), shortService("web.localhost")],
    [web, web, undefined],
  );
});

test("only names that bypass DNS are local", () => {
  assert.deepEqual(
    [
      "localhost",
      "web.localhost",
      "127.0.0.1",
      "::1",
      "localhost.evil.example",
      "evil-localhost",
    ].map(isLocal),
    [true, true, true, true, false, false],
  );
});
