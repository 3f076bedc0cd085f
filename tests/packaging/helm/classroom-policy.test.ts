// Enforces the chart's NetworkPolicy in a real cluster. Small web servers with the right labels
// stand in for the students' clusters.
import assert from "node:assert/strict";
import { chmodSync, rmSync } from "node:fs";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { helm } from "@flotilla/testing/clients.ts";
import { parseAllDocuments } from "yaml";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { ok } from "../../support/run.ts";

const IMAGE = "busybox:1";
const DASHBOARD_PORT = 7069;
const API_PORT = 6443;

function pod(name: string, labels: object): string {
  const command = [
    "sh",
    "-c",
    `httpd -p ${API_PORT} -h /etc; exec httpd -f -p ${DASHBOARD_PORT} -h /etc`,
  ];
  const spec = {
    terminationGracePeriodSeconds: 0,
    containers: [{ name: "c", image: IMAGE, command }],
  };
  return JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name, labels }, spec });
}

test("only the classroom's proxy reaches a student's pod", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (t) => {
  const values = "classroom.enabled=true,classroom.domain=class.localhost";
  const manifests = await ok(helm(), [
    "template",
    "class",
    "deploy/helm/flotilla",
    "--namespace",
    "default",
    "--set",
    values,
  ]);
  const objects = parseAllDocuments(manifests).map((document) => document.toJS());
  const policy = objects.find((object) => object?.kind === "NetworkPolicy");
  const proxyLabels = objects.find((object) => object?.kind === "Deployment").spec.template.metadata
    .labels;

  const cluster = new TestCluster("classroom-policy");
  const rootfs = busyboxRootfs();
  t.after(async () => {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });
  chmodSync(rootfs, 0o755);
  await cluster.flotilla(["up", "--runtime", "process", "--control-planes", "1", "--workers", "1"]);
  await cluster.flotilla(["image", "add", IMAGE, "--path", rootfs]);
  await cluster.fastKubectl("wait", "--for=create", "serviceaccount/default", "--timeout=5m");
  // Even a student's pod that had all labels of the proxy must be kept out.
  const student = (name: string) => pod(name, { ...proxyLabels, "flotilla.dev/student": name });
  for (const each of [
    student("ana"),
    student("ben"),
    pod("proxy", proxyLabels),
    pod("stranger", {}),
  ]) {
    await cluster.apply(each);
  }
  await cluster.fastKubectl("wait", "--for=condition=Ready", "pod", "--all", "--timeout=5m");

  const { podIP } = (await cluster.json("get", "pod", "ana")).status;
  const all = ["ben", "proxy", "stranger"].flatMap((from) =>
    [API_PORT, DASHBOARD_PORT].map((port) => ({ from, port })),
  );
  const openConnections = async () => {
    const attempts = all.map(async ({ from, port }) => {
      const { code } = await cluster.exec(
        from,
        "busybox",
        "timeout",
        "5",
        "wget",
        "-qO-",
        `http://${podIP}:${port}/hosts`,
      );
      return code === 0 ? [`${from}:${port}`] : [];
    });
    return (await Promise.all(attempts)).flat();
  };
  await eventually(
    "everybody connects without the policy",
    async () => (await openConnections()).length === all.length,
  );
  await cluster.apply(JSON.stringify(policy));
  await eventually("only the proxy connects, and only to the dashboard", async () => {
    assert.deepEqual(await openConnections(), [`proxy:${DASHBOARD_PORT}`]);
    return true;
  });
});
