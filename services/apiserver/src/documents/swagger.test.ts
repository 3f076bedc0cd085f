import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions, encodeSwagger, openApiV2 } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { buildSwagger } from "./swagger.ts";

const deps = { clock: new FakeClock(), log: silentLogger };
const kinds = [builtinDefinitions().get("", "v1", "configmaps")];
const CONFIG_MAP = "io.k8s.api.core.v1.ConfigMap";
const WIDGETS = "/apis/a.example.com/v1/widgets";
const remote = (json: unknown) => ({ group: "a.example.com", version: "v1", json });

test("an extension server adds its own paths with their shared parameters, and its definitions, and replaces nothing", async () => {
  const pretty = { name: "pretty", in: "query", type: "string" };
  const parameters = [{ $ref: "#/parameters/pretty-1" }];
  const json = {
    paths: {
      [WIDGETS]: { parameters, get: { parameters } },
      "/api/v1/configmaps": {},
      "/other": {},
    },
    definitions: { [CONFIG_MAP]: { type: "string" }, Widget: { type: "object" } },
    parameters: { "pretty-1": pretty },
  };

  const local = await openApiV2(kinds);
  const { paths, definitions } = await buildSwagger(kinds, [remote(json)], deps);
  assert.deepEqual(paths, {
    ...local.paths,
    [WIDGETS]: { parameters: [pretty], get: { parameters: [pretty] } },
  });
  assert.deepEqual(definitions, { ...local.definitions, Widget: { type: "object" } });
});

test("a malformed part is omitted, and the later ones are served", async () => {
  const schemas = [
    null,
    { type: "null" },
    { type: "array" },
    { description: null },
    { $ref: "#/definitions/Missing" },
  ];
  const malformed = [
    { paths: { [WIDGETS]: null } },
    { paths: { [WIDGETS]: { parameters: [{ $ref: "#/parameters/missing" }] } } },
    ...schemas.map((field) => ({
      paths: { [WIDGETS]: {} },
      definitions: { Bad: { properties: { field } } },
    })),
  ];
  const healthy = remote({ definitions: { Good: { type: "object" } } });

  const document = await buildSwagger(kinds, [...malformed.map(remote), healthy], deps);
  assert.deepEqual(document, await buildSwagger(kinds, [healthy], deps));
  assert.ok(Buffer.from(encodeSwagger(document)).includes("Good"));
});

test("an extension server can't describe a kind of another group under a new name", async () => {
  const claim = (kinds: object) => ({ "x-kubernetes-group-version-kind": kinds });
  const foreign = { group: "", version: "v1", kind: "ConfigMap" };
  const own = { group: "a.example.com", version: "v1", kind: "Widget" };
  const json = {
    paths: { [WIDGETS]: { get: claim(own), patch: claim(foreign) } },
    definitions: { Widget: claim([own, foreign]) },
  };

  const { paths, definitions } = await buildSwagger(kinds, [remote(json)], deps);
  assert.deepEqual(paths[WIDGETS], { get: claim(own), patch: {} });
  assert.deepEqual(definitions["Widget"], claim([own]));
});

test("an extension server in a built-in group can't describe the built-in version", async () => {
  const claim = (...versions: string[]) => ({
    "x-kubernetes-group-version-kind": versions.map((version) => ({
      group: "apps",
      version,
      kind: "Deployment",
    })),
  });
  const local = [builtinDefinitions().get("apps", "v1", "deployments")];
  const json = { definitions: { Other: claim("v1", "v8", "v9") } };

  const { definitions } = await buildSwagger(local, [{ group: "apps", version: "v9", json }], deps);
  assert.deepEqual(definitions["Other"], claim("v8", "v9"));
});
