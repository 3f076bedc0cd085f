import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, type KubeObject } from "@flotilla/api";
import type { ServedKind } from "@flotilla/client/rest/discovery.ts";
import type { ApiServer } from "./api-server.ts";
import { apply } from "./apply.ts";
import { EditConflictError, edit } from "./edit.ts";

const served = (
  group: string,
  resource: string,
  kind: string,
  { namespaced = true } = {},
): ServedKind => {
  return {
    group,
    version: "v1",
    resource,
    kind,
    namespaced,
    singular: kind.toLowerCase(),
    shortNames: [],
    categories: [],
    verbs: ["get", "list"],
    subresources: [],
  };
};
const deployment = (replicas: number, resourceVersion: string, more: object = {}): any => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", namespace: "default", resourceVersion, ...more },
  spec: { replicas, paused: false },
  status: { replicas: Number(resourceVersion) },
});

/** An API server with one object, which checks the resourceVersion as a real one does. */
class FakeApi implements ApiServer {
  object: any;
  applied: KubeObject[] = [];
  constructor(object: any) {
    this.object = object;
  }
  kinds = async () => [
    served("apps", "deployments", "Deployment"),
    served("", "configmaps", "ConfigMap"),
    served("", "nodes", "Node", { namespaced: false }),
  ];
  get = async () => this.object;
  replace = async (_type: unknown, object: KubeObject) => {
    if (object.metadata.resourceVersion !== this.object.metadata.resourceVersion) {
      throw apiError("Conflict", "please try again");
    }
    this.object = object;
    return object;
  };
  apply = async (_type: unknown, object: KubeObject) => {
    if (object.metadata.name === "bad") throw apiError("Invalid", "bad is invalid");
    this.applied.push(object);
    return object;
  };
}

test("an edit updates the object and returns the equivalent command", async () => {
  const api = new FakeApi(deployment(1, "5"));
  assert.deepEqual(await edit(api, deployment(1, "5"), deployment(3, "5")), {
    command: "kubectl edit deployments.apps web -n default",
    message: "deployment.apps/web edited",
  });
  assert.equal(api.object.spec.replicas, 3);
});

test("a concurrent status update isn't a conflict, and is preserved", async () => {
  const api = new FakeApi(deployment(1, "7"));
  await edit(api, deployment(1, "5"), deployment(3, "5"));
  assert.deepEqual([api.object.spec.replicas, api.object.status.replicas], [3, 7]);
});

test("concurrent changes are reported and merged with the user's", async () => {
  const latest = deployment(1, "7", { labels: { team: "b" } });
  latest.spec.paused = true;
  const api = new FakeApi(latest);
  const rejected = await edit(api, deployment(1, "5"), deployment(3, "5")).catch((error) => error);
  assert.ok(rejected instanceof EditConflictError);
  assert.deepEqual(rejected.causes, [
    { field: "metadata.labels.team", message: '"b"' },
    { field: "spec.paused", message: "true" },
  ]);
  assert.equal(api.object.spec.replicas, 1);
  await edit(api, latest, rejected.merged);
  assert.deepEqual(api.object.spec, { replicas: 3, paused: true });
});

test("an edit can't change an object's identity", async () => {
  const other = deployment(1, "5", { name: "other" });
  await assert.rejects(
    edit(new FakeApi(deployment(1, "5")), deployment(1, "5"), other),
    /can't be changed/,
  );
});

test("rejected objects don't stop the others", async () => {
  const api = new FakeApi(undefined);
  const configMap = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } });
  const node = { apiVersion: "v1", kind: "Node", metadata: { name: "n" } };
  assert.equal(await apply(api, [configMap("a"), node]), "configmap/a applied, node/n applied");
  assert.deepEqual(
    api.applied.map(({ metadata }) => metadata.namespace),
    ["default", undefined],
  );
  await assert.rejects(apply(api, [configMap("bad"), configMap("b")]), {
    message: "bad is invalid\nconfigmap/b applied",
  });
  await assert.rejects(
    apply(api, [{ apiVersion: "v2", kind: "Pod", metadata: {} }]),
    /no matches for kind "Pod" in version "v2"/,
  );
});
