// Adds a host to a Flotilla cluster with the real `kubeadm join`, upstream's kubelet and
// containerd. `npm test -- --suite hosts` runs it.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { addImage } from "@flotilla/cri/images.ts";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { type Host, Lan } from "./lan.ts";
import {
  importImages,
  kubeadm,
  missingBinaries,
  prepareUpstreamNode,
  success,
} from "./upstream-node.ts";
import { webPod } from "./web-pod.ts";

describe("kubeadm join adds a host to a Flotilla cluster", {
  concurrency: 1,
  skip: missingBinaries(),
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

  test("the host joins with the command that init has printed", async () => {
    success(await control.flotilla("init"), "flotilla init");
    const command = success(
      await control.flotilla("token", "create", "--print-join-command"),
      "flotilla token create",
    );
    await prepareUpstreamNode(worker);
    const printed = success(await kubeadm(worker, ...command.trim().split(" ").slice(1)));
    assert.match(printed, /^This node has joined the cluster:$/m);
    const node = JSON.parse(await kube(["get", "node", "madrid", "-o", "json"]));
    assert.match(node.status.nodeInfo.containerRuntimeVersion, /^containerd:/);
    assert.doesNotMatch(node.status.nodeInfo.kubeletVersion, /flotilla/);
  });

  test("it is ready as soon as it has the images of the cluster's own pods", async () => {
    const archive = join(worker.logs, "components.tar");
    success(
      await control.flotilla("config", "images", "save", archive),
      "flotilla config images save",
    );
    await worker.sh(`ctr --namespace k8s.io images import ${archive}`);
    await kube(["wait", "--for=condition=Ready", "node/berlin", "node/madrid", "--timeout=5m"]);
    await kube([
      "rollout",
      "status",
      "--namespace=kube-system",
      "daemonset/kube-proxy",
      "daemonset/pod-network",
      "--timeout=5m",
    ]);
  });

  test("pods on both hosts reach each other, also by a Service and its name", async () => {
    await addImage(control.images, { name: "busybox:1", rootfs, env: ["PATH=/bin"] });
    await importImages(worker, rootfs, [
      { name: "docker.io/library/busybox:1", cmd: ["sh"], env: { PATH: "/bin" } },
    ]);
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

    await kube(["create", "service", "clusterip", "web", "--tcp=80:8080"]);
    await kube(["patch", "service", "web", "-p", '{"spec":{"selector":{"app":null,"web":"yes"}}}']);
    for (const pod of ["here", "there"]) {
      const seen = new Set<string>();
      await eventually(`${pod} reaches both endpoints`, async () => {
        seen.add((await fetchFrom(pod, "http://web.default.svc.cluster.local/")).trim());
        return seen.size === 2;
      });
    }
  });
});
