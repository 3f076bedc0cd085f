import assert from "node:assert/strict";
import { test } from "node:test";
import { buildMap, MEDIA, type Request, times } from "./cost/input.ts";
import { measure } from "./cost/measure.ts";

const CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

const createCrd = (properties: object) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "as.example.org" },
  spec: {
    group: "example.org",
    scope: "Cluster",
    names: { plural: "as", kind: "A" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", properties } },
      },
    ],
  },
});

const send = (request: Request) => measure({ name: "CRD", build: () => [request] }, 0);

/** Writes block style, as generators of CustomResourceDefinitions do. */
function renderYaml(value: unknown, indent = ""): string {
  if (typeof value !== "object" || value === null) return ` ${value}`;
  const lines = Object.entries(value).map(
    ([key, inner]) =>
      `\n${indent}${Array.isArray(value) ? "-" : `${key}:`}${renderYaml(inner, `${indent}  `)}`,
  );
  return lines.join("");
}

test("the patterns of a CustomResourceDefinition have a common limit, in which equal ones count once", async () => {
  const getCode = async (pattern: (index: number) => string) => {
    const body = JSON.stringify(
      createCrd(buildMap(200, (index) => ({ type: "string", pattern: pattern(index) }))),
    );
    return (await send({ method: "POST", uri: CRDS, body })).code;
  };
  assert.equal(await getCode((index) => `${index}.{1000}`), 413);
  assert.equal(await getCode(() => ".{1000}"), 200);
});

test("a CustomResourceDefinition of 1.4 MB can be created and applied, as JSON and as YAML", async () => {
  const description = times(4, () => "Selects the key of a Secret in the same namespace.").join(
    " ",
  );
  const field = () => ({
    type: "string",
    description,
    pattern: "^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$",
  });
  const crd = createCrd(
    buildMap(240, () => ({ type: "object", description, properties: buildMap(20, field) })),
  );

  const apply = {
    method: "PATCH",
    uri: `${CRDS}/as.example.org?fieldManager=test`,
    contentType: MEDIA.apply,
  };
  const json = JSON.stringify(crd);
  const yaml = renderYaml(crd);
  assert.ok(json.length > 1_400_000);

  for (const request of [
    { method: "POST", uri: CRDS, body: json },
    { method: "POST", uri: CRDS, contentType: MEDIA.yaml, body: yaml },
    { ...apply, body: json },
    { ...apply, body: yaml },
  ]) {
    assert.equal(
      (await send(request)).code,
      200,
      `${request.method} of ${request.body === json ? "JSON" : "YAML"}`,
    );
  }
});
