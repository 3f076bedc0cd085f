/**
 * Objects that the server creates are recreated if they are deleted. Kinds that it serves by
 * default can be replaced by those that users install.
 */

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";

describe("default objects and kinds", () => {
  const harness = new Harness();
  let admin: Caller;
  const run = async (stdin: string, ...args: string[]) => {
    const { stdout, stderr } = await harness.kubectl(kubectl(), args, { stdin });
    return `${stdout}${stderr}`.trim();
  };
  const until = (path: string, holds: (json: any) => boolean) =>
    eventually(`${path} has come back`, async () => {
      const { status, json } = await admin.request(path);
      return status === 200 && holds(json) && json;
    });
  before(async () => {
    await harness.start(1);
    admin = Caller.admin(harness);
  });
  after(() => harness.stop());

  test("the Service kubernetes exists again after `kubectl delete all --all`", async () => {
    const path = "/api/v1/namespaces/default/services/kubernetes";
    const was = (await admin.request(path)).json;
    assert.match(
      await run("", "delete", "all", "--all", "-n", "default"),
      /service "kubernetes" deleted/,
    );
    await admin.delete("/api/v1/namespaces/default/endpoints/kubernetes");
    const { spec } = await until(path, ({ metadata }) => metadata.uid !== was.metadata.uid);
    assert.deepEqual(spec, was.spec);
    await until(
      "/api/v1/namespaces/default/endpoints/kubernetes",
      ({ subsets }) => subsets[0].addresses.length === 1,
    );
  });

  test("metrics.k8s.io is served here unless metrics-server is installed", async () => {
    const name = "v1beta1.metrics.k8s.io";
    // The API server picks up a new APIService asynchronously.
    const replies = (expected: number) =>
      eventually(
        `the response is ${expected}`,
        async () => (await admin.request("/apis/metrics.k8s.io/v1beta1/nodes")).status === expected,
      );
    await replies(200);

    const api = {
      apiVersion: "apiregistration.k8s.io/v1",
      kind: "APIService",
      metadata: { name },
      spec: {
        group: "metrics.k8s.io",
        version: "v1beta1",
        groupPriorityMinimum: 100,
        versionPriority: 100,
        insecureSkipTLSVerify: true,
        service: { name: "metrics-server", namespace: "kube-system" },
      },
    };
    assert.equal(
      await run(JSON.stringify(api), "create", "-f", "-"),
      `apiservice.apiregistration.k8s.io/${name} created`,
    );
    await replies(503);

    await run("", "delete", "apiservice", name);
    await replies(200);
  });

  test("custom resources don't follow the rules of built-in kinds with the same name", async () => {
    const definition = {
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "services.serving.example.com" },
      spec: {
        group: "serving.example.com",
        scope: "Namespaced",
        names: { kind: "Service", plural: "services" },
        versions: ["v1beta1", "v1"].map((version) => ({
          name: version,
          served: true,
          storage: version === "v1",
          deprecated: version !== "v1",
          schema: { openAPIV3Schema: { type: "object", properties: { spec: { type: "object" } } } },
        })),
      },
    };

    await admin.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition);
    await until("/apis/serving.example.com/v1/services", () => true);

    const metadata = { name: "shop", finalizers: ["resources-finalizer.argocd.argoproj.io"] };
    const object = { apiVersion: "serving.example.com/v1", kind: "Service", metadata, spec: {} };
    const created = await run(JSON.stringify(object), "create", "-n", "default", "-f", "-");
    assert.match(created, /^service.serving.example.com\/shop created$/m);
    assert.match(
      created,
      /Warning: metadata.finalizers: "resources-finalizer.argocd.argoproj.io": prefer a domain-qualified finalizer name/,
    );

    const { json } = await admin.request(
      "/apis/serving.example.com/v1/namespaces/default/services/shop",
    );
    assert.deepEqual(json.spec, {});
    assert.match(
      await run("", "get", "services.v1beta1.serving.example.com", "-n", "default"),
      /Warning: serving.example.com\/v1beta1 Service is deprecated; use serving.example.com\/v1 Service/,
    );
  });
});
