import assert from "node:assert/strict";
import { request } from "node:https";
import { after, before, test } from "node:test";
import { issuePrivilegedUser } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import { until } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { Caller } from "./caller.ts";
import { ExtensionServer } from "./extension-server.ts";
import { Harness } from "./harness.ts";

/** A stream that never sends data must not block the other tests. */
const TIMEOUT_MS = 200_000;
const harness = new Harness({
  flags: (dir) => [
    `--proxy-client-cert-file=${dir}/front-proxy-client.crt`,
    `--proxy-client-key-file=${dir}/front-proxy-client.key`,
    `--requestheader-client-ca-file=${dir}/front-proxy-ca.crt`,
    "--requestheader-allowed-names=front-proxy-client",
    "--requestheader-username-headers=X-Remote-User",
    "--requestheader-group-headers=X-Remote-Group",
    "--requestheader-extra-headers-prefix=X-Remote-Extra-",
  ],
});
const server = new ExtensionServer();
let admin: Caller;
const API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices";
const NAME = "v1.widgets.example.com";

const run = async (...args: string[]) => {
  const { code, stdout, stderr } = await harness.kubectl(kubectl(), args);
  return `${stdout}${stderr}`.trim() + (code === 0 ? "" : ` [${code}]`);
};

const apiService = (
  service: object,
  trust: object = { caBundle: Buffer.from(harness.cas.ca.cert).toString("base64") },
) => ({
  apiVersion: "apiregistration.k8s.io/v1",
  kind: "APIService",
  metadata: { name: NAME },
  spec: {
    group: "widgets.example.com",
    version: "v1",
    groupPriorityMinimum: 1000,
    versionPriority: 15,
    service,
    ...trust,
  },
});

async function available(expected: string, replica = 0): Promise<void> {
  await until(async () => {
    const { json } = await admin.request(`${API_SERVICES}/${NAME}`, { replica });
    const [condition] = json.status?.conditions ?? [];
    assert.equal(condition ? `${condition.status} ${condition.reason}` : "nothing", expected);
  });
}

before(async () => {
  await harness.start(2);
  admin = Caller.admin(harness);
  await server.start(
    { serving: harness.cas.ca, frontProxy: harness.cas.frontProxyCa },
    "widgets.default.svc",
  );
  await admin.post("/api/v1/namespaces/default/services", {
    metadata: { name: "widgets" },
    spec: { type: "ExternalName", externalName: "localhost" },
  });
});
after(() => {
  server.stop();
  harness.stop();
});

test("the groups that the server itself serves have local API services", async () => {
  const text = await run("get", "apiservices");
  assert.match(text, /^v1\. +Local +True +\d+s$/m);
  assert.match(text, /^v1\.apps +Local +True +\d+s$/m);
  const { json } = await admin.request(`${API_SERVICES}/v1.apps`);
  assert.deepEqual(json.spec, {
    group: "apps",
    version: "v1",
    groupPriorityMinimum: 17_800,
    versionPriority: 15,
  });
  assert.deepEqual(json.metadata.labels, {
    "kube-aggregator.kubernetes.io/automanaged": "onstart",
  });
});

test("extension servers can read which front proxies they may trust", async () => {
  const { json } = await admin.request(
    "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication",
  );
  assert.equal(json.data["client-ca-file"], harness.cas.ca.cert);
  assert.equal(json.data["requestheader-client-ca-file"], harness.cas.frontProxyCa.cert);
  assert.equal(json.data["requestheader-allowed-names"], '["front-proxy-client"]');
  assert.equal(json.data["requestheader-username-headers"], '["X-Remote-User"]');
});

test("a missing service makes the group unavailable", async () => {
  assert.equal(
    (await admin.post(API_SERVICES, apiService({ namespace: "default", name: "nowhere" }))).status,
    201,
  );
  await available("False ServiceNotFound");
  assert.match(await run("get", "apiservice", NAME), /default\/nowhere +False \(ServiceNotFound\)/);
  const { status, text } = await admin.request("/apis/widgets.example.com/v1/widgets");
  assert.equal(status, 503);
  assert.equal(text, "service unavailable\n");
  await admin.delete(`${API_SERVICES}/${NAME}`);
});

test("every replica forwards requests to the extension server with the user's identity", async () => {
  /**
   * The requests that the extension server received, without the API servers' probes, which may
   * come at any time.
   */
  const proxiedRequests = () =>
    server.received.filter(({ path }) => path !== "/apis/widgets.example.com/v1");

  await admin.post(
    API_SERVICES,
    apiService({ namespace: "default", name: "widgets", port: server.port }),
  );
  await available("True Passed");
  assert.match(
    await run("get", "--raw", "/apis/widgets.example.com"),
    /"groupVersion":"widgets.example.com\/v1"/,
  );

  const created = await harness.kubectl(kubectl(), ["create", "-f", "-"], {
    stdin: JSON.stringify({
      apiVersion: "widgets.example.com/v1",
      kind: "Widget",
      metadata: { name: "w1" },
      size: 3,
    }),
  });
  assert.equal(created.stdout.trim() || created.stderr, "widget.widgets.example.com/w1 created");
  assert.match(await run("get", "wi", "-o", "name"), /widget.widgets.example.com\/w1/);

  await available("True Passed", 1);
  const { json } = await admin.request(
    "/apis/widgets.example.com/v1/namespaces/default/widgets/w1",
    {
      replica: 1,
      headers: {
        "Impersonate-User": "jane",
        "Impersonate-Group": ["system:masters", "dev"],
        "Impersonate-Extra-Scopes": "a",
      },
    },
  );
  assert.equal(json.size, 3);
  const { user, groups, extra, certificate } = proxiedRequests().at(-1)!;
  assert.deepEqual(
    [user, groups, extra, certificate],
    ["jane", "system:masters, dev, system:authenticated", "a", "front-proxy-client"],
  );

  // The extension server must get exactly the path that was authorized here.
  const before = proxiedRequests().length;
  assert.equal(
    (await admin.request("/apis/widgets.example.com/v1/namespaces/default/widgets/w1%2Fstatus"))
      .status,
    404,
  );
  assert.equal(proxiedRequests().length, before);
  await admin.request("/apis/widgets.example.com/v1/namespaces/other/../default/widgets/w1");
  assert.equal(
    proxiedRequests().at(-1)!.path,
    "/apis/widgets.example.com/v1/namespaces/default/widgets/w1",
  );

  const refused = await Caller.named(harness, "nobody").request(
    "/apis/widgets.example.com/v1/namespaces/default/widgets",
  );
  assert.equal(refused.status, 403);
});

test("discovery and OpenAPI include the extension server's groups", async () => {
  assert.match(
    await run("api-resources", "--api-group=widgets.example.com"),
    /widgets +wi +widgets\.example\.com\/v1 +true +Widget/,
  );
  assert.match(await run("explain", "widgets.size"), /How big it is\./);
  const { json } = await admin.request("/openapi/v2");
  assert.ok(json.definitions["com.example.Widget"] && json.definitions["io.k8s.api.core.v1.Pod"]);
  const groups = (await admin.request("/apis")).json.groups.map(
    ({ name }: { name: string }) => name,
  );
  assert.deepEqual(groups.slice(0, 2), ["apiregistration.k8s.io", "apps"]);
  assert.equal(groups.at(-2), "widgets.example.com");
});

test("watches and upgrades are forwarded", { timeout: TIMEOUT_MS }, async () => {
  const tls = {
    ca: harness.cas.ca.cert,
    ...issuePrivilegedUser(harness.cas, { nowMs: Date.now(), random: systemRandom }),
  };
  const options = { ...tls, host: "127.0.0.1", port: harness.port(0), agent: false as const };

  const event = await new Promise<string>((resolve, reject) => {
    const outgoing = request(
      { ...options, path: "/apis/widgets.example.com/v1/widgets?watch=true" },
      (response) => {
        response.once("data", (chunk: Buffer) => {
          resolve(chunk.toString());
          outgoing.destroy();
        });
      },
    );
    outgoing.on("error", reject).end();
  });
  assert.match(event, /"type":"ADDED"/);

  const echoed = await new Promise<string>((resolve, reject) => {
    const headers = { connection: "Upgrade", upgrade: "echo" };
    const outgoing = request({
      ...options,
      path: "/apis/widgets.example.com/v1/namespaces/default/widgets/w1/echo",
      headers,
    });
    outgoing.on("upgrade", (_, socket, head) => {
      let text = head.toString();
      socket.on("data", (chunk: Buffer) => {
        text += chunk.toString();
        if (text.includes("ping")) {
          resolve(text);
          socket.destroy();
        }
      });
      socket.write("ping");
    });
    outgoing.on("error", reject).end();
  });
  assert.equal(echoed, "hello kubernetes-adminping");
});

test("deleting a namespace also deletes the extension server's objects in it", {
  timeout: TIMEOUT_MS,
}, async () => {
  const widgets = "/apis/widgets.example.com/v1/namespaces/short/widgets";
  await admin.post("/api/v1/namespaces", { metadata: { name: "short" } });
  await admin.post(widgets, { metadata: { name: "inside" }, size: 1 });
  harness.startControllerManager();
  await admin.delete("/api/v1/namespaces/short");
  while ((await admin.request("/api/v1/namespaces/short")).status !== 404) {
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  const names = async (path: string) =>
    (await admin.request(path)).json.items.map(({ metadata }: any) => metadata.name);
  assert.deepEqual(await names(widgets), []);
  assert.deepEqual(await names("/apis/widgets.example.com/v1/widgets"), ["w1"]);
});

test("an extension server that fails becomes unavailable, and available again when it is back", async () => {
  server.healthy = false;
  await admin.merge(`${API_SERVICES}/${NAME}`, { spec: { versionPriority: 16 } });
  await available("False FailedDiscoveryCheck");
  const { status } = await admin.request("/apis/apps/v1/deployments");
  assert.equal(status, 200);
  const samples = [
    `aggregator_unavailable_apiservice{name="${NAME}"} 1`,
    `aggregator_unavailable_apiservice_total{name="${NAME}",reason="FailedDiscoveryCheck"} `,
  ];
  await until(async () => {
    const { text } = await admin.request(
      "/metrics?name[]=aggregator_unavailable_apiservice&name[]=aggregator_unavailable_apiservice_total",
    );
    return samples.every((sample) => text.includes(sample));
  });
  server.healthy = true;
  await available("True Passed");
});

test("an extension server with a certificate of another CA isn't trusted", async () => {
  await admin.merge(`${API_SERVICES}/${NAME}`, {
    spec: { caBundle: Buffer.from(harness.cas.etcdCa.cert).toString("base64") },
  });
  await available("False FailedDiscoveryCheck");
  await admin.merge(`${API_SERVICES}/${NAME}`, {
    spec: { caBundle: null, insecureSkipTLSVerify: true },
  });
  await available("True Passed");
  assert.equal(
    await run("delete", "apiservice", NAME),
    `apiservice.apiregistration.k8s.io "${NAME}" deleted`,
  );
  await until(
    async () => (await admin.request("/apis/widgets.example.com/v1/widgets")).status === 404,
  );
});
