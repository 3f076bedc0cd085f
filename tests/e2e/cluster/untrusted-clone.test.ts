// The author of a snapshot can make its pods administrators of the clone. So these tests attack the
// host as an administrator.

import assert from "node:assert/strict";
import { chmodSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import type { Container, PodSpec } from "@flotilla/api";
import { clusterLayout } from "@flotilla/cluster-spec";
import { systemClock } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { connectControl } from "../../../chaos/runner/src/run/control.ts";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { createClaim, pinnedPod, shell } from "../../support/power-failure.ts";

const IMAGE = "busybox:1";
const original = new TestCluster("e2e-original");
const clone = original.sibling("e2e-clone");
const outside = join(original.home, "outside");
const volumesDir = join(clone.stateDir, clone.name, "nodes/cp1/var/lib/volumes");

const plainPod = (container: Partial<Container> = {}): PodSpec => ({
  containers: [{ name: "app", image: IMAGE, command: ["sleep", "9999"], ...container }],
});

const withVolume = (source: object, mountPath = "/data", spec = plainPod()): PodSpec => ({
  ...withContainer(spec, { volumeMounts: [{ name: "data", mountPath }] }),
  volumes: [{ name: "data", ...source }],
});

const withContainer = (spec: PodSpec, fields: Partial<Container>): PodSpec => ({
  ...spec,
  containers: spec.containers.map((container) => ({ ...container, ...fields })),
});

const readTemplate = async (addon: string): Promise<PodSpec> =>
  (await clone.json("get", "-n", "kube-system", addon)).spec.template.spec;

function createPod(cluster: TestCluster, name: string, spec: PodSpec): Promise<string> {
  const metadata = { name, namespace: "kube-system" };
  const fields = {
    ...withContainer(spec, { resources: {} }),
    nodeName: "cp1",
    terminationGracePeriodSeconds: 0,
  };
  return cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata, spec: fields }));
}

async function waitForEvent(object: string, text: string): Promise<void> {
  await eventually(`${object} has an event`, async () => {
    const events = await clone.fastKubectl(
      "get",
      "events",
      "-n",
      "kube-system",
      `--field-selector=involvedObject.name=${object}`,
    );
    assert.ok(events.includes(text), `no "${text}" in ${events}`);
    return true;
  });
}

async function assertDenied(
  attacks: Record<string, [spec: PodSpec, reason: string]>,
): Promise<void> {
  for (const [name, [spec]] of Object.entries(attacks)) await createPod(clone, name, spec);
  for (const [name, [, reason]] of Object.entries(attacks)) {
    await waitForEvent(name, `denies access to its host: ${reason}`);
  }

  assert.deepEqual(readdirSync(outside), ["canary"]);
  await clone.fastKubectl(
    "delete",
    "pods",
    "--wait=false",
    "-n",
    "kube-system",
    ...Object.keys(attacks),
  );
}

/** Resolves to a pod that uses a new PersistentVolume. */
async function createVolume(name: string, source: object, annotations = {}): Promise<PodSpec> {
  const common = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
  const nodeAffinity = {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: "kubernetes.io/os", operator: "Exists" }] }],
    },
  };
  const volume = { ...common, ...source, nodeAffinity, capacity: { storage: "16Mi" } };
  const claim = { ...common, volumeName: name, resources: { requests: volume.capacity } };

  await clone.apply(
    JSON.stringify({
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name, annotations },
      spec: volume,
    }),
  );
  await clone.apply(
    JSON.stringify({
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name, namespace: "kube-system" },
      spec: claim,
    }),
  );
  return withVolume({ persistentVolumeClaim: { claimName: name } });
}

async function exportOriginal(file: string): Promise<void> {
  const rootfs = busyboxRootfs(original.home);
  chmodSync(rootfs, 0o755);
  const stdin =
    "kind: Cluster\napiVersion: flotilla.dev/v1alpha1\nruntime: process\nnodes: [{role: control-plane, taints: []}]";
  await original.flotilla(["up", "--config", "-"], { stdin });
  await original.flotilla(["image", "add", IMAGE, "--path", rootfs]);
  await original.fastKubectl("wait", "--for=create", "serviceaccount/default", "--timeout=5m");

  await createClaim(original, "db", "16Mi");
  await pinnedPod(original, {
    name: "db",
    node: "cp1",
    image: IMAGE,
    script: "sleep 9999",
    claim: "db",
  });
  await shell(original, "db", `echo saved >/data/marker; busybox ln -s ${outside} /data/link`);
  await createPod(original, "saved", withVolume({ hostPath: { path: outside } }));
  await original.fastKubectl(
    "wait",
    "-n",
    "kube-system",
    "--for=condition=Ready",
    "pod/saved",
    "--timeout=5m",
  );

  await original.flotilla(["snapshot", "save", "base"]);
  await original.flotilla(["snapshot", "export", "base", file]);
  await original.flotilla(["down"]);
}

describe("a clone without --allow-host-access", () => {
  let output = "";

  before(async () => {
    const file = join(original.home, "base.tar.zst");
    mkdirSync(outside);
    writeFileSync(join(outside, "canary"), "");
    await exportOriginal(file);
    const { code, stderr } = await clone.tryFlotilla(["up", "--from", file]);
    assert.equal(code, 0, stderr);
    output = stderr;
  });
  after(async () => {
    await clone.tryFlotilla(["down"]);
    await original.destroy();
  });

  test("runs its addons and ordinary pods, and names the pod that needs the host", async () => {
    assert.match(output, /won't start.* -n kube-system saved/);
    assert.equal(await shell(clone, "db", "cat /data/marker"), "saved");
    assert.match(
      await shell(clone, "db", "nslookup kubernetes.default.svc.cluster.local"),
      /Name:/,
    );

    await createPod(clone, "ingress", await readTemplate("deployment/ingress"));
    await clone.fastKubectl(
      "wait",
      "-n",
      "kube-system",
      "--for=condition=Ready",
      "pod/ingress",
      "--timeout=5m",
    );
  });

  test("refuses privileges", () =>
    assertDenied({
      privileged: [plainPod({ securityContext: { privileged: true } }), "a privileged container"],
      capable: [
        plainPod({ securityContext: { capabilities: { add: ["ALL"] } } }),
        "the capability",
      ],
      pid: [{ ...plainPod(), hostPID: true }, "hostPID"],
      ipc: [{ ...plainPod(), hostIPC: true }, "hostIPC"],
    }));

  test("refuses volumes of the host, and creates nothing there", async () => {
    const claim = join("/var/lib/volumes", readdirSync(volumesDir).join());
    await assertDenied({
      inline: [
        withVolume({ hostPath: { path: `${outside}/new`, type: "DirectoryOrCreate" } }),
        "the hostPath",
      ],
      symlink: [
        await createVolume("symlink", { hostPath: { path: `${claim}/link` } }),
        "the hostPath",
      ],
      local: [
        await createVolume("local", { local: { path: outside } }),
        "a volume of the type local",
      ],
      disk: [
        await createVolume(
          "disk",
          { hostPath: { path: claim } },
          { "flotilla.dev/fs-type": "ext4" },
        ),
        "mounting a file system",
      ],
    });
  });

  test("runs the components' images only as Flotilla has configured them", async () => {
    const dns = await readTemplate("deployment/coredns");
    const image = dns.containers[0]?.image ?? "";

    await assertDenied({
      command: [
        plainPod({ image, command: ["rm", "-rf", "--", `${outside}/canary`] }),
        "changing the command",
      ],
      flags: [withContainer(dns, { args: ["--help"] }), "changing the command"],
      variable: [
        withContainer(dns, {
          env: [{ name: "NODE_OPTIONS", value: "--inspect" }],
        }),
        "the variable NODE_OPTIONS",
      ],
      preload: [
        withContainer(dns, { terminationMessagePath: "/etc/ld.so.preload" }),
        "a mount at /etc/ld.so.preload",
      ],
      token: [
        withVolume({ emptyDir: {} }, "/var/run/secrets/kubernetes.io/serviceaccount", dns),
        "a mount at /var/run",
      ],
      shared: [{ ...dns, shareProcessNamespace: true }, "sharing the processes"],
      etcd: [plainPod({ image: image.replace("kube-dns", "etcd") }), "the image flotilla/etcd"],
      mounted: [withVolume({ image: { reference: image } }), "an image volume"],
    });
  });

  test("lets nothing into the components", async () => {
    for (const target of ["etcd-cp1", "daemonset/kube-proxy"]) {
      const { stderr } = await clone.tryKubectl([
        "exec",
        "-n",
        "kube-system",
        target,
        "--",
        "true",
      ]);
      assert.match(stderr, /denies access to its host: entering/);
    }

    await clone.kubectl(
      "debug",
      "-n",
      "kube-system",
      "ingress",
      "--target=ingress",
      "--profile=baseline",
      `--image=${IMAGE}`,
      "--",
      "sh",
    );
    await waitForEvent("ingress", "denies access to its host: entering");

    const data = { Corefile: `.:53 {\n  hosts ${outside}/canary\n}\n` };
    await clone.fastKubectl(
      "patch",
      "-n",
      "kube-system",
      "configmap/coredns",
      "-p",
      JSON.stringify({ data }),
    );
    await waitForEvent("coredns", "is not in the ConfigMap");

    assert.match(
      (await clone.tryFlotilla(["chaos", "install"])).stderr,
      /denies access to its host/,
    );
  });

  test("provisions and deletes volumes", async () => {
    await createClaim(clone, "new", "16Mi");
    await pinnedPod(clone, {
      name: "new",
      node: "cp1",
      image: IMAGE,
      script: "sleep 9999",
      claim: "new",
    });
    assert.equal(readdirSync(volumesDir).length, 2);

    await clone.fastKubectl("delete", "pod/new", "pvc/new");
    await eventually("the volume is deleted", () => readdirSync(volumesDir).length === 1);
  });

  test("lets an experiment switch the proxy mode", async (t) => {
    const { controlSocket } = clusterLayout(join(clone.stateDir, clone.name));
    const control = connectControl(controlSocket, systemClock);
    t.after(() => control.close());

    await control.holdNftables(t.signal);
    const proxies = ["get", "pods", "-n", "kube-system", "-l", "k8s-app=kube-proxy"];
    const [{ spec, status }] = (await clone.json(...proxies)).items;
    assert.ok(spec.containers[0].args.includes("--proxy-mode=nftables"));
    assert.equal(status.phase, "Running");
  });
});
