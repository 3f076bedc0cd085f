// Runs `flotilla join` against a cluster created by the real kubeadm. `npm test -- --suite hosts`
// runs it.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { addImage } from "@flotilla/cri/images.ts";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { ok } from "../../support/run.ts";
import { type Host, Lan } from "./lan.ts";
import {
  importImages,
  kubeadm,
  missingBinaries,
  prepareUpstreamNode,
  rootfsWith,
  success,
  UPSTREAM,
} from "./upstream-node.ts";
import { webPod } from "./web-pod.ts";

const CONTROL_PLANE = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"];

describe("flotilla join adds a host to a kubeadm cluster", {
  concurrency: 1,
  skip: missingBinaries(...CONTROL_PLANE),
}, () => {
  const lan = new Lan();
  const rootfs = busyboxRootfs();
  let control: Host;
  let worker: Host;

  before(async () => {
    [control, worker] = [await lan.addHost("berlin"), await lan.addHost("madrid")];
  });
  after(async () => {
    await lan.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });

  const kube = async (args: string[], stdin?: string): Promise<string> => {
    const options = stdin === undefined ? {} : { stdin };
    return success(
      await control.try(kubectl(), ["--kubeconfig=/etc/kubernetes/admin.conf", ...args], options),
      "kubectl",
    );
  };
  const fetchFrom = (pod: string, url: string) =>
    kube(["exec", pod, "--", "wget", "-q", "-O", "-", url]);

  /** Imports the images that kubeadm would pull into containerd. */
  const importControlPlane = async (version: string): Promise<void> => {
    const names = (
      await ok(join(UPSTREAM, "kubeadm"), [
        "config",
        "images",
        "list",
        `--kubernetes-version=${version}`,
      ])
    )
      .trim()
      .split("\n");

    const root = await rootfsWith(CONTROL_PLANE.map((name) => join(UPSTREAM, name)));
    try {
      const images = names.filter((name) =>
        CONTROL_PLANE.some((program) => name.includes(`/${program}:`)),
      );
      assert.equal(images.length, CONTROL_PLANE.length, names.join());
      await importImages(
        control,
        root,
        images.map((name) => ({ name, cmd: [], env: { PATH: "/bin" } })),
      );
    } finally {
      rmSync(root, { recursive: true, force: true });
    }
  };

  test("kubeadm creates a cluster on the first host", async () => {
    const version = (await ok(join(UPSTREAM, "kubeadm"), ["version", "-o", "short"])).trim();
    await prepareUpstreamNode(control);
    await importControlPlane(version);
    const options = [
      `--kubernetes-version=${version}`,
      "--pod-network-cidr=10.244.0.0/16",
      "--skip-phases=addon,preflight",
    ];
    assert.match(
      success(await kubeadm(control, "init", ...options)),
      /Your Kubernetes control-plane has initialized successfully!/,
    );
  });

  test("Flotilla's pod network can be installed in it", async () => {
    const manifest = success(
      await control.flotilla("config", "pod-network"),
      "flotilla config pod-network",
    );
    const archive = join(control.logs, "components.tar");
    success(
      await control.flotilla("config", "images", "save", archive),
      "flotilla config images save",
    );
    await control.sh(`ctr --namespace k8s.io images import ${archive}`);
    await kube(["apply", "-f", "-"], manifest);
    await kube(["wait", "--for=condition=Ready", "node/berlin", "--timeout=5m"]);
  });

  test("flotilla join adds the second host", async () => {
    const line = success(
      await control.try(join(UPSTREAM, "kubeadm"), ["token", "create", "--print-join-command"]),
    );
    const refused = await worker.flotilla(
      ...line.trim().split(/\s+/).slice(1),
      "--control-plane",
      "--certificate-key",
      "0".repeat(64),
    );
    assert.match(refused.stderr, /This host can join as a worker: leave out --control-plane$/m);
    const printed = success(
      await worker.flotilla(...line.trim().split(/\s+/).slice(1)),
      "flotilla join",
    );
    assert.match(printed, /^This node has joined the cluster:$/m);
    await kube(["wait", "--for=condition=Ready", "node/madrid", "--timeout=5m"]);
  });

  test("pods on both hosts reach each other", async () => {
    await importImages(control, rootfs, [
      { name: "docker.io/library/busybox:1", cmd: ["sh"], env: { PATH: "/bin" } },
    ]);
    await addImage(worker.images, { name: "busybox:1", rootfs, env: ["PATH=/bin"] });
    await kube(
      ["apply", "-f", "-"],
      [webPod("here", control.name), webPod("there", worker.name)].join("---"),
    );
    await kube(["wait", "--for=condition=Ready", "pod/here", "pod/there", "--timeout=5m"]);
    const ip = async (pod: string) =>
      JSON.parse(await kube(["get", "pod", pod, "-o", "json"])).status.podIP;
    const here = await ip("here");
    const there = await ip("there");
    await eventually(
      "pod here reaches pod there",
      async () => (await fetchFrom("here", `http://${there}:8080/`)) === "there\n",
    );
    await eventually(
      "pod there reaches pod here",
      async () => (await fetchFrom("there", `http://${here}:8080/`)) === "here\n",
    );
    assert.match(await kube(["logs", "there", "--tail=1"]), /records out|copied/);
  });
});
