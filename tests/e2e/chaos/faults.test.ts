// Injects Chaos Mesh's faults into a real cluster, and checks their effect from inside its pods.
import assert from "node:assert/strict";
import { chmodSync, rmSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";

const IMAGE = "busybox:1";
const API_VERSION = "chaos-mesh.org/v1alpha1";
/** Serves the pod's name at /name, and JSON at /data. */
const SERVER = `mkdir -p /tmp/www; hostname >/tmp/www/name; echo '{"a":1}' >/tmp/www/data; exec httpd -f -p 8080 -h /tmp/www`;

const pod = (name: string, app: string) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app } },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: "c",
        image: IMAGE,
        command: ["sh", "-c", SERVER],
        readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1, timeoutSeconds: 10 },
      },
    ],
  },
});
const pods = (...names: string[]) => ({ mode: "all", selector: { pods: { default: names } } });

describe("Chaos Mesh faults", { skip: process.getuid?.() !== 0 && "needs root" }, () => {
  const cluster = new TestCluster("chaos-faults");
  const rootfs = busyboxRootfs();

  const inject = async (kind: string, name: string, spec: object) => {
    await cluster.apply(
      JSON.stringify({ apiVersion: API_VERSION, kind, metadata: { name }, spec }),
    );
    await cluster.fastKubectl(
      "wait",
      "--for=condition=AllInjected",
      `${kind}/${name}`,
      "--timeout=5m",
    );
  };
  const get = async (url: string) => {
    const { code, stdout } = await cluster.exec(
      "client",
      "busybox",
      "timeout",
      "5",
      "wget",
      "-qO-",
      `http://${url}`,
    );
    return code === 0 ? stdout.trim() : "no response";
  };
  const responds = (url: string, text: string) =>
    eventually(`${url} responds with ${text}`, async () => (await get(url)) === text);
  const getAddress = async (name: string) =>
    `${(await cluster.json("get", "pod", name)).status.podIP}:8080`;

  before(async () => {
    chmodSync(rootfs, 0o755);
    const size = ["--control-planes", "1", "--workers", "1"];
    await cluster.flotilla([
      "up",
      "--runtime",
      "process",
      ...size,
      "--kubelet-flag",
      "max-container-restart-period=1s",
    ]);

    await cluster.flotilla(["image", "add", IMAGE, "--path", rootfs]);
    await cluster.flotilla(["chaos", "install"]);
    await cluster.fastKubectl("wait", "--for=create", "serviceaccount/default", "--timeout=5m");

    for (const each of [pod("client", "client"), pod("near", "web"), pod("far", "web")]) {
      await cluster.apply(JSON.stringify(each));
    }
    await cluster.kubectl("create", "service", "clusterip", "web", "--tcp=80:8080");
    await cluster.fastKubectl(
      "wait",
      "--for=condition=Ready",
      "pod/client",
      "pod/near",
      "pod/far",
      "--timeout=5m",
    );
  });
  after(async () => {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });

  test("an object is only admitted if its author may do what it describes", async () => {
    const kill = (selector: object) => ({ action: "pod-kill", mode: "all", selector });
    const own = kill({});
    const foreign = kill({ namespaces: ["default"] });
    const workflow = (template: object) => ({
      entry: "a",
      templates: [{ name: "a", ...template }],
    });
    const schedule = (podChaos: object) => ({ schedule: "@every 1h", type: "PodChaos", podChaos });
    const write = async (verb: string[], kind: string, spec: object, metadata: object = {}) => {
      const stdin = JSON.stringify({
        apiVersion: API_VERSION,
        kind,
        metadata: { name: "x", namespace: "team", ...metadata },
        spec,
      });
      const { code, stderr } = await cluster.tryKubectl([...verb, "-f", "-", "--as=student"], {
        stdin,
      });
      return code === 0 ? "admitted" : stderr;
    };
    const create = (kind: string, spec: object) =>
      write(["create", "--dry-run=server"], kind, spec);
    await cluster.fastKubectl("create", "namespace", "team");
    const rbac = {
      apiVersion: "rbac.authorization.k8s.io/v1",
      metadata: { name: "chaos", namespace: "team" },
    };
    await cluster.apply(
      JSON.stringify({
        ...rbac,
        kind: "Role",
        rules: [{ apiGroups: ["chaos-mesh.org"], resources: ["*"], verbs: ["*"] }],
      }),
    );
    await cluster.kubectl(
      "create",
      "rolebinding",
      "chaos",
      "-n",
      "team",
      "--role=chaos",
      "--user=student",
    );
    await eventually(
      "the role applies",
      async () => (await create("PodChaos", own)) === "admitted",
    );
    assert.equal(
      await create("Workflow", workflow({ templateType: "Schedule", schedule: schedule(own) })),
      "admitted",
    );

    const inDefault =
      /forbidden.*User "student" cannot create resource "\w+chaos" in the namespace "default"/;
    const tls = { secretNamespace: "team", secretName: "key", certName: "c", keyName: "k" };
    const refused: [kind: string, spec: object, why: RegExp][] = [
      ["PodChaos", foreign, inDefault],
      [
        "NetworkChaos",
        { action: "partition", mode: "all", selector: {}, target: pods("near") },
        inDefault,
      ],
      [
        "Schedule",
        {
          schedule: "@every 1h",
          type: "Workflow",
          workflow: workflow({ templateType: "PodChaos", podChaos: foreign }),
        },
        inDefault,
      ],
      ["Workflow", workflow({ templateType: "Schedule", schedule: schedule(foreign) }), inDefault],
      [
        "Workflow",
        workflow({ templateType: "Task", task: { container: { name: "c", image: IMAGE } } }),
        /cannot create resource "pods"/,
      ],
      [
        "HTTPChaos",
        { mode: "all", selector: {}, target: "Request", port: 80, abort: true, tls },
        /cannot get resource "secrets"/,
      ],
      [
        "PhysicalMachineChaos",
        { action: "power-off", mode: "all", address: ["worker1"] },
        /at the cluster scope/,
      ],
      [
        "PodChaos",
        kill({ namespaces: Array.from({ length: 21 }, (_, i) => `n${i}`) }),
        /more than 20 separate permissions/,
      ],
    ];
    for (const [kind, spec, why] of refused) assert.match(await create(kind, spec), why, kind);

    const paused = { annotations: { "experiment.chaos-mesh.org/pause": "true" } };
    assert.equal(await write(["apply"], "Schedule", schedule(own), paused), "admitted");
    assert.match(await write(["apply"], "Schedule", schedule(foreign), paused), inDefault);
  });

  test("a user can't make the controller repeat the faults of another user's Workflow", async () => {
    const metadata = { name: "w", namespace: "shared" };
    const rules = [{ apiGroups: ["chaos-mesh.org"], resources: ["*"], verbs: ["*"] }];
    await cluster.fastKubectl("create", "namespace", "shared");
    await cluster.apply(
      JSON.stringify({ apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", metadata, rules }),
    );
    await cluster.kubectl(
      "create",
      "rolebinding",
      "w",
      "-n",
      "shared",
      "--role=w",
      "--user=student",
    );
    const templates = [
      { name: "all", templateType: "Serial", children: ["kill"] },
      {
        name: "kill",
        templateType: "PodChaos",
        deadline: "1s",
        podChaos: { action: "pod-kill", ...pods("nobody") },
      },
    ];
    await cluster.apply(
      JSON.stringify({
        apiVersion: API_VERSION,
        kind: "Workflow",
        metadata,
        spec: { entry: "all", templates },
      }),
    );
    await cluster.fastKubectl(
      "wait",
      "--for=condition=Accomplished",
      "workflow/w",
      "-n",
      "shared",
      "--timeout=5m",
    );
    const root = `workflownode/${(await cluster.json("get", "workflow/w", "-n", "shared")).status.entryNode}`;
    const asStudent = async (args: string[], stdin = "") => {
      const { code, stderr } = await cluster.tryKubectl([...args, "-n", "shared", "--as=student"], {
        stdin,
      });
      return code === 0 ? "admitted" : stderr;
    };
    const patch = (object: string, body: object) => [
      "patch",
      object,
      "--type=merge",
      "-p",
      JSON.stringify(body),
    ];
    await eventually(
      "the role applies",
      async () => (await asStudent(["get", root])) === "admitted",
    );

    const refused = /writing WorkflowNodes needs cluster-wide permissions/;
    const reset = { status: { conditions: null } };
    const missingOwner = { apiVersion: "v1", kind: "ConfigMap", name: "gone", uid: "gone" };
    const spec = {
      templateName: "all",
      workflowName: "w",
      type: "Serial",
      startTime: "now",
      children: ["kill"],
    };
    const node = JSON.stringify({ apiVersion: API_VERSION, kind: "WorkflowNode", metadata, spec });
    assert.match(await asStudent([...patch(root, reset), "--subresource=status"]), refused);
    assert.match(await asStudent(patch(root, { spec: { children: ["kill", "kill"] } })), refused);
    assert.match(
      await asStudent(patch(root, { metadata: { ownerReferences: [missingOwner] } })),
      refused,
    );
    assert.match(await asStudent(["delete", root]), refused);
    assert.match(await asStudent(["create", "-f", "-"], node), refused);
    assert.match(
      await asStudent([...patch("workflow/w", reset), "--subresource=status"]),
      /"podchaos" in the namespace "default"/,
    );

    assert.equal(await asStudent(["delete", "workflow/w"]), "admitted");
    await cluster.fastKubectl("wait", "--for=delete", root, "-n", "shared", "--timeout=5m");
  });

  test("pod-failure keeps containers stopped until the last such fault ends", async () => {
    const address = await getAddress("far");
    await inject("PodChaos", "first", { action: "pod-failure", ...pods("far") });
    await inject("PodChaos", "second", { action: "pod-failure", ...pods("far") });
    await cluster.fastKubectl("delete", "podchaos", "first");
    await cluster.becomes(
      "pod/far",
      ".status.containerStatuses[0].state.waiting.reason",
      "RunContainerError",
    );
    await cluster.fastKubectl("wait", "--for=condition=Ready=false", "pod/far", "--timeout=5m");
    assert.match(
      (await cluster.exec("client", "wget", "-qO-", `http://${address}/name`)).stderr,
      /Connection refused/,
    );
    await cluster.fastKubectl("delete", "podchaos", "second");
    await responds(`${address}/name`, "far");
    await cluster.becomes("pod/far", ".status.containerStatuses[0].restartCount", 1);
  });

  test("pod-failure keeps a control plane component stopped", async () => {
    const pid = async () =>
      (await cluster.status()).components.find(({ name }) => name === "kube-scheduler-cp1")?.pid ??
      0;
    const selector = {
      namespaces: ["kube-system"],
      labelSelectors: { component: "kube-scheduler" },
    };
    await inject("PodChaos", "scheduler", { action: "pod-failure", mode: "all", selector });
    await eventually("the kubelet keeps it stopped", async () => {
      const { status } = await cluster.json(
        "get",
        "pod",
        "-n",
        "kube-system",
        "kube-scheduler-cp1",
      );
      return /pod-failure keeps/.test(status.containerStatuses[0].state.waiting?.message ?? "");
    });
    assert.equal(await pid(), 0);
    await cluster.fastKubectl("delete", "podchaos", "scheduler");
    await eventually("it runs again", async () => (await pid()) > 0);
  });

  test("a second pod-pause of a pod is not injected until the first one ends", async () => {
    const spec = { action: "pod-pause", ...pods("near") };
    await inject("PodChaos", "first", spec);
    assert.equal(await get(`${await getAddress("near")}/name`), "no response");

    await cluster.apply(
      JSON.stringify({
        apiVersion: API_VERSION,
        kind: "PodChaos",
        metadata: { name: "second" },
        spec,
      }),
    );
    const record = await eventually("the second one fails", async () => {
      const [found] =
        (await cluster.json("get", "podchaos", "second")).status?.experiment.containerRecords ?? [];
      return found?.events.length > 0 && found;
    });
    assert.equal(record.phase, "Not Injected");
    assert.match(record.events[0].message, /already has the fault \w+ of PodChaos default\/first/);

    await cluster.fastKubectl("delete", "podchaos", "first");
    await cluster.fastKubectl(
      "wait",
      "--for=condition=AllInjected",
      "podchaos/second",
      "--timeout=5m",
    );
    await cluster.fastKubectl("delete", "podchaos", "second");
    await responds(`${await getAddress("near")}/name`, "near");
  });

  test("a partition also holds through a Service that has other endpoints", async () => {
    await responds("web/name", "far");
    await responds("web/name", "near");
    await inject("NetworkChaos", "cut", {
      action: "partition",
      direction: "both",
      ...pods("client"),
      target: pods("far"),
    });
    const { stdout } = await cluster.exec(
      "client",
      "sh",
      "-c",
      "for i in $(seq 16); do busybox timeout 5 wget -qO- http://web/name; done",
    );
    assert.deepEqual([...new Set(stdout.trim().split("\n"))], ["near"]);
    await cluster.fastKubectl("delete", "networkchaos", "cut");
    await responds("web/name", "far");
  });

  test("externalTargets can name a Service", async () => {
    await inject("NetworkChaos", "cut", {
      action: "partition",
      ...pods("client"),
      externalTargets: ["web.default.svc.cluster.local"],
    });
    assert.equal(await get("web/name"), "no response");
    await cluster.fastKubectl("delete", "networkchaos", "cut");
    await responds("web/name", "near");
  });

  test("several HTTPChaos work on one port, and end one by one", async () => {
    const address = await getAddress("near");
    const patch = { body: { type: "JSON", value: '{"b":2}' } };
    await inject("HTTPChaos", "patch", {
      ...pods("near"),
      port: 8080,
      target: "Response",
      path: "/data",
      patch,
    });
    await inject("HTTPChaos", "abort", {
      ...pods("near"),
      port: 8080,
      target: "Request",
      path: "/name",
      abort: true,
    });
    await responds(`${address}/data`, '{"a":1,"b":2}');
    assert.equal(await get(`${address}/name`), "no response");
    await cluster.fastKubectl("delete", "httpchaos", "patch");
    await responds(`${address}/data`, '{"a":1}');
    assert.equal(await get(`${address}/name`), "no response");
    await cluster.fastKubectl("delete", "httpchaos", "abort");
    await responds(`${address}/name`, "near");
  });
});
