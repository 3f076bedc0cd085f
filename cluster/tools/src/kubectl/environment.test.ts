import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { kubectl } from "@flotilla/kubectl";
import { systemClock, systemRandom } from "@flotilla/process";
import { nodeEnvironment } from "./environment.ts";

const PODS = {
  resource: "pods",
  singularResource: "pod",
  responseKind: { group: "", version: "v1", kind: "Pod" },
  scope: "Namespaced",
  verbs: ["get", "list", "watch"],
};

test("kubectl wait continues after the connection of its watch is cut", async (t) => {
  const metadata = { name: "web", namespace: "default", resourceVersion: "1" };
  const pod = { apiVersion: "v1", kind: "Pod", metadata, status: { phase: "Pending" } };
  const responses: Record<string, object> = {
    "/api": { items: [{ metadata: {}, versions: [{ version: "v1", resources: [PODS] }] }] },
    "/apis": { items: [] },
    "/api/v1/namespaces/default/pods": { metadata, items: [pod] },
    "/api/v1/namespaces/default/pods/web": pod,
  };
  const server = createServer((request, response) => {
    const url = new URL(request.url!, "http://localhost");
    if (!url.searchParams.has("watch")) {
      return response.end(JSON.stringify(responses[url.pathname]));
    }

    pod.status.phase = "Running";
    return response.write('{"type":"MODI', () => response.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());

  let printed = "";
  const print = (text: unknown) => void (printed += text);
  const env = nodeEnvironment({
    clock: systemClock,
    random: systemRandom,
    home: "/nonexistent",
    kubeconfig: undefined,
    editor: "false",
    signal: t.signal,
  });
  const address = `--server=http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await kubectl(["wait", address, "pod/web", "--for=jsonpath={.status.phase}=Running"], {
    ...env,
    print,
    printErr: print,
  });

  assert.equal(printed, "pod/web condition met\n");
});
