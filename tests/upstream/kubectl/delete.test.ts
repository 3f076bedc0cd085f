import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fastKubectl } from "../../support/fast-kubectl.ts";

const POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "web", namespace: "default", uid: "1" },
};
const PODS = {
  resource: "pods",
  singularResource: "pod",
  scope: "Namespaced",
  responseKind: { kind: "Pod" },
  verbs: ["delete", "list"],
};
const RESPONSES: Record<string, object> = {
  "/api": { items: [{ metadata: {}, versions: [{ version: "v1", resources: [PODS] }] }] },
  "/apis": { items: [] },
  "/api/v1/namespaces/default/pods": {
    kind: "PodList",
    apiVersion: "v1",
    metadata: {},
    items: [POD],
  },
};

test("delete --all ignores objects that others have deleted since they were listed", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "kubectl-delete-"));

  const server = createServer((request, response) => {
    const reply =
      request.method === "GET" ? RESPONSES[request.url!.replace(/\?.*/, "")] : undefined;
    const missing = {
      kind: "Status",
      apiVersion: "v1",
      status: "Failure",
      reason: "NotFound",
      code: 404,
      message: 'pods "web" not found',
    };
    response
      .writeHead(reply ? 200 : 404, { "content-type": "application/json" })
      .end(JSON.stringify(reply ?? missing));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => {
    server.close();
    rmSync(dir, { recursive: true, force: true });
  });

  const kubeconfig = join(dir, "kubeconfig");
  const cluster = { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const contexts = [{ name: "a", context: { cluster: "a", user: "a" } }];
  writeFileSync(
    kubeconfig,
    JSON.stringify({
      clusters: [{ name: "a", cluster }],
      contexts,
      users: [{ name: "a", user: {} }],
      "current-context": "a",
    }),
  );

  const getCode = async (...args: string[]) =>
    (await fastKubectl(["delete", "pods", ...args], kubeconfig, new Map())).code;
  assert.equal(await getCode("--all"), 0);
  assert.equal(await getCode("--all", "--ignore-not-found=false"), 1);
  assert.equal(await getCode("web"), 1);
});
