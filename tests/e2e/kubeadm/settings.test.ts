// kubeadm's ConfigMaps and files have their effect in a cluster of `flotilla up`, and so does
// disableDefaultCNI.
// Requires: root
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, describe, test } from "node:test";
import { POD_NETWORK_MANIFEST } from "@flotilla/cluster-spec";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, busyboxRootfs } from "../../support/images.ts";
import { createShells, runOn } from "./blank-nodes.ts";

const cluster = new TestCluster("kubeadm-settings");
const { flotilla, on, kubectl, fail } = createShells(runOn(cluster));

const mounted = join(cluster.home, "mine.conf");
writeFileSync(mounted, "old");

const KIND_FILE = `
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
networking: {disableDefaultCNI: true}
nodes:
- {role: control-plane}
- {role: worker, extraMounts: [{hostPath: ${mounted}, containerPath: /etc/mine.conf}]}
kubeadmConfigPatches:
- '{kind: ClusterConfiguration, apiServer: {extraArgs: {kubernetes-service-node-port: "31000"}}}'
`;

const editConfigMap = (name: string, script: string) =>
  kubectl(`-n kube-system get configmap ${name} -o yaml | sed '${script}' | kubectl replace -f -`);

describe("a cluster with kubeadm's settings", { concurrency: 1 }, () => {
  after(() => cluster.destroy());

  test("without a default network, up ends with NotReady nodes, which a manifest cures", async () => {
    const { code, stdout, stderr } = await runOn(cluster)(
      ["up", "--runtime=process", "--config=-", "--allow-host-access"],
      KIND_FILE,
    );
    assert.equal(code, 0, stderr);
    assert.match(stdout + stderr, /Nodes are NotReady until you install a pod network/);
    assert.equal((await kubectl("get nodes")).match(/NotReady/g)?.length, 2);

    await kubectl(`apply -f ${POD_NETWORK_MANIFEST}`);
    await kubectl("-n kube-system rollout status deployment/coredns --timeout=2m");
    await flotilla("image", "add", BUSYBOX, "--path", busyboxRootfs(cluster.home));
  });

  test("system pods start after the host has replaced a file that their node mounts", async () => {
    rmSync(mounted);
    writeFileSync(mounted, "new");

    await kubectl("-n kube-system rollout restart daemonset/kube-proxy");
    await kubectl("-n kube-system rollout status daemonset/kube-proxy --timeout=1m");
  });

  test("the Service kubernetes has its node port", async () => {
    assert.match(await kubectl("get service kubernetes"), /NodePort .* 443:31000/);
  });

  test("kubeadm refuses to reset a node that Flotilla has set up", async () => {
    assert.match(await fail("ssh", "worker1", "kubeadm reset --force"), /flotilla up --blank/);
  });

  test("a limit of processes gets from kubelet-config to a pod", async () => {
    await editConfigMap(
      "kubelet-config",
      "s/^    kind: KubeletConfiguration/&\\n    podPidsLimit: 20/",
    );
    await on("worker1", "kubeadm upgrade node phase kubelet-config && systemctl restart kubelet");

    const script = "i=0; while sleep 99 & [ $i -lt 99 ]; do i=$((i + 1)); echo $i; done";
    await kubectl(`run forks --image=${BUSYBOX} --restart=Never -- sh -c '${script}'`);
    await kubectl("wait pod/forks --for=jsonpath={.status.phase}=Failed --timeout=2m");

    // stdout and stderr are separate pipes, so the error can be anywhere among the numbers.
    const log = await kubectl("logs forks");
    assert.match(log, /can't fork/);
    assert.match(log.match(/^\d+$/gm)?.at(-1) ?? log, /^1\d$/);
  });

  test("kube-proxy takes its mode from its ConfigMap", async () => {
    await editConfigMap("kube-proxy", 's/mode: ""/mode: nftables/');
    await kubectl("-n kube-system rollout restart daemonset/kube-proxy");
    await eventually("the kernel has the rules", () =>
      on("worker1", "nft list table ip kube-proxy"),
    );
  });

  test("a kubelet renews its client certificate", async () => {
    const file = "/var/lib/kubelet/pki/kubelet-client-current.pem";
    const user = "--org system:nodes --client-name system:node:worker1 --validity-period 30s";
    const shortLived = await on(
      "cp1",
      `kubeadm kubeconfig user ${user} | sed -n 's/.*client-.*-data: //p' | base64 -d`,
    );
    await on("worker1", `cat >${file} && systemctl restart kubelet`, shortLived);

    await eventually(
      "it has a new one",
      async () => (await on("worker1", `cat ${file}`)) !== shortLived,
    );
    assert.match(await kubectl("get csr"), /system:node:worker1 .*Approved,Issued/);
  });
});
