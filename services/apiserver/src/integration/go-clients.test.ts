import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { Harness } from "./harness.ts";
import { Rest } from "./rest.ts";

/** Requests that clients written in Go send, but kubectl doesn't. */
describe("Go clients", () => {
  const harness = new Harness();
  let rest: Rest;
  before(async () => {
    await harness.start(1);
    rest = new Rest(harness);
  });
  after(() => {
    rest.close();
    harness.stop();
  });

  const CRD = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  const crd = {
    metadata: { name: "things.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "things", kind: "Thing" },
      versions: [
        {
          name: "v1",
          served: true,
          storage: true,
          schema: {
            openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
          },
        },
      ],
    },
  };

  test("DeleteOptions may name any group and version", async () => {
    const lease = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
    const table: [apiVersion: string, status: number][] = [
      ["batch/v2", 200],
      ["v1", 200],
      ["coordination.k8s.io/v1", 200],
      ["meta.k8s.io/v1", 200],
    ];
    for (const [apiVersion, status] of table) {
      await rest.call("POST", lease, { metadata: { name: "a" } });
      const options = JSON.stringify({
        kind: "DeleteOptions",
        apiVersion,
        propagationPolicy: "Background",
      });
      const headers = {
        "content-type": "application/json",
        "content-length": String(options.length),
      };
      const reply = await rest.call("DELETE", `${lease}/a`, options, { headers });
      assert.equal(reply.status, status, JSON.stringify(reply.body));
    }
  });

  test("in OpenAPI v2, a custom resource that allows any field lists no properties", async () => {
    assert.equal((await rest.call("POST", CRD, crd)).status, 201);
    const definition = await eventually("the custom resource is there", async () => {
      const { body } = await rest.call("GET", "/openapi/v2");
      return body.definitions["com.example.v1.Thing"];
    });
    assert.deepEqual(definition, {
      type: "object",
      "x-kubernetes-group-version-kind": [{ group: "example.com", version: "v1", kind: "Thing" }],
    });
  });

  test("a request isn't executed if the client doesn't accept the format of the response", async () => {
    const table = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };
    const review = await rest.call(
      "POST",
      "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
      { spec: {} },
      { headers: table },
    );
    assert.equal(review.status, 406);
    const maps = "/api/v1/namespaces/default/configmaps";
    const written = await rest.call(
      "POST",
      maps,
      { metadata: { name: "unwanted" } },
      { headers: { accept: "text/html" } },
    );
    assert.equal(written.status, 406);
    assert.equal((await rest.call("GET", `${maps}/unwanted`)).status, 404);
  });

  test("/version has the fields of Go's version.Info", async () => {
    const { body } = await rest.call("GET", "/version");
    const shapes: Record<string, RegExp> = {
      major: /^1$/,
      minor: /^\d+$/,
      emulationMajor: /^1$/,
      emulationMinor: /^\d+$/,
      minCompatibilityMajor: /^1$/,
      minCompatibilityMinor: /^\d+$/,
      gitVersion: /^v1\.\d+\.\d+/,
      gitCommit: /^[0-9a-f]{40}$/,
      gitTreeState: /^(clean|dirty)$/,
      buildDate: /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/,
      platform: /^linux\/(amd64|arm64)$/,
    };
    for (const [name, shape] of Object.entries(shapes)) assert.match(body[name], shape, name);
  });

  test("a URL may be long, since that of an exec contains the whole command", async () => {
    assert.equal((await rest.call("GET", `/api?x=${"a".repeat(200_000)}`)).status, 200);
  });
});
