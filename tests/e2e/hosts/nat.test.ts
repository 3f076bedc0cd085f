// Joins two hosts that are behind separate NAT routers and have the same private address. To users
// they are ordinary nodes. `npm test -- --suite hosts` runs it. It needs root.
import assert from "node:assert/strict";
import { chmodSync, rmSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { addImage } from "@flotilla/cri/images.ts";
import { createCa, issue } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { failure, type Result } from "../../support/run.ts";
import { type Host, Lan } from "./lan.ts";
import { webPod } from "./web-pod.ts";

const NAT_HOSTS = ["ana", "ben"];
/** Denies every request, with the name of the pod's node. */
const WEBHOOK = `
const { request: ask } = require("node:http");
require("node:https").createServer({ key: process.env.KEY, cert: process.env.CERT }, async (request, response) => {
  let text = "";
  for await (const part of request) text += part;
  const { apiVersion, kind, request: { uid } } = JSON.parse(text);
  response.end(JSON.stringify({ apiVersion, kind, response: { uid, allowed: false, status: { message: "no, says a pod at home" } } }));
}).listen(8443);
`;

describe("hosts behind different routers with NAT", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const lan = new Lan();
  const rootfs = busyboxRootfs();
  chmodSync(rootfs, 0o755);
  let berlin: Host;
  let natHosts: Host[];

  const success = (result: Result): string => {
    if (result.code !== 0) throw failure("command", [], result);
    return result.stdout;
  };
  /** @param command a space-separated string, or a list of arguments */
  const kube = async (command: string | string[], stdin = ""): Promise<string> => {
    const args = typeof command === "string" ? command.split(" ") : command;
    return success(
      await berlin.try(kubectl(), ["--kubeconfig=/etc/kubernetes/admin.conf", ...args], { stdin }),
    );
  };

  before(async () => {
    berlin = await lan.addHost("berlin");
    natHosts = [];
    for (const name of NAT_HOSTS) natHosts.push(await lan.addHost(name, true));
    success(await berlin.flotilla("init", "--encrypt-pod-network"));
  });
  after(async () => {
    await lan.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });

  test("they join, and get addresses that the whole cluster reaches", async () => {
    assert.deepEqual(
      natHosts.map(({ address }) => address),
      ["192.168.1.2", "192.168.1.2"],
    );
    const command = success(await berlin.flotilla("token", "create", "--print-join-command"))
      .trim()
      .split(" ")
      .slice(1);
    for (const host of natHosts) success(await host.flotilla(...command, "--behind-nat"));
    await kube("wait --for=condition=Ready node --all --timeout=5m");
    await kube("rollout status --namespace=kube-system daemonset/pod-network --timeout=5m");
    for (const { name } of natHosts) {
      const { spec, status } = JSON.parse(await kube(`get node ${name} -o json`));
      assert.equal(`${status.addresses[0].address}/24`, spec.podCIDR);
    }
  });

  test("their pods reach each other, and work with logs, exec, port-forward and top", async () => {
    for (const host of natHosts) {
      await addImage(host.images, { name: "busybox:1", rootfs, env: ["PATH=/bin"] });
    }
    await kube("apply -f -", NAT_HOSTS.map((name) => webPod(`web-${name}`, name)).join("---"));
    await kube("wait --for=condition=Ready pod/web-ana pod/web-ben --timeout=5m");

    const address = await kube("get pod web-ben -o jsonpath={.status.podIP}");
    await eventually(
      "ana reaches ben",
      async () =>
        (await kube(`exec web-ana -- wget -q -O - http://${address}:8080/`)) === "web-ben\n",
    );

    const sum = await kube([
      "exec",
      "web-ana",
      "--",
      "sh",
      "-c",
      `wget -q -O - http://${address}:8080/large | wc -c`,
    ]);
    assert.equal(Number(sum), 20 * 1024 * 1024, "large packets pass, too");
    assert.match(await kube("logs web-ben"), /20\+0 records out/);

    const forward = `${kubectl()} --kubeconfig=/etc/kubernetes/admin.conf port-forward pod/web-ben 18080:8080 >/dev/null & `;
    const sendRequest =
      "until busybox wget -q -O - http://127.0.0.1:18080/; do sleep 0.2; done; kill $!";
    assert.equal(await berlin.sh(forward + sendRequest, { timeoutMs: 60_000 }), "web-ben\n");
    await eventually("kubectl top", async () => /^ben +\d+m/m.test(await kube("top node")));
  });

  test("the API server calls a webhook that runs there", async () => {
    const env = { nowMs: Date.now(), random: systemRandom };
    const ca = createCa("webhook", env);
    const { cert, key } = issue(
      ca,
      { subject: { commonName: "hook" }, altNames: ["hook.default.svc"], usages: ["server"] },
      env,
    );

    const dirs = ["/lib", "/lib64", "/usr", "/var/lib/flotilla/install"];
    const webhooks = [
      {
        name: "hook.flotilla.dev",
        clientConfig: {
          service: { name: "hook", namespace: "default", port: 443 },
          caBundle: Buffer.from(ca.cert).toString("base64"),
        },
        rules: [
          {
            apiGroups: [""],
            apiVersions: ["v1"],
            operations: ["CREATE"],
            resources: ["configmaps"],
          },
        ],
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "default" } },
        sideEffects: "None",
        admissionReviewVersions: ["v1"],
      },
    ];

    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "hook", labels: { app: "hook" } },
      spec: {
        nodeName: "ana",
        containers: [
          {
            name: "hook",
            image: "busybox:1",
            command: ["/var/lib/flotilla/install/bin/node", "-e", WEBHOOK],
            env: Object.entries({ KEY: key, CERT: cert }).map(([name, value]) => ({ name, value })),
            volumeMounts: dirs.map((mountPath, i) => ({
              name: `dir-${i}`,
              mountPath,
              readOnly: true,
            })),
            readinessProbe: { tcpSocket: { port: 8443 }, periodSeconds: 1 },
          },
        ],
        volumes: dirs.map((path, i) => ({ name: `dir-${i}`, hostPath: { path } })),
      },
    };
    await kube("create -f -", JSON.stringify(pod));
    await kube("create service clusterip hook --tcp=443:8443");
    await kube("wait --for=condition=Ready pod/hook --timeout=2m");

    const metadata = { name: "hook" };
    await kube(
      "create -f -",
      JSON.stringify({
        apiVersion: "admissionregistration.k8s.io/v1",
        kind: "ValidatingWebhookConfiguration",
        metadata,
        webhooks,
      }),
    );
    await eventually("the webhook denies the request", async () => {
      await assert.rejects(kube("create configmap refused"), /no, says a pod at home/);
      return true;
    });
  });
});
