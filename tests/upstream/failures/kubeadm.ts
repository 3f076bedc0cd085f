// The side on which the kubelets are upstream's too.
import { KUBEADM_CONFIG_FILE, POD_NETWORK_MANIFEST } from "@flotilla/cluster-spec";
import type { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { NO_BACKOFF } from "./scenarios.ts";

const CERTIFICATE_KEY = "ab".repeat(32);

/** The equivalent of `NO_BACKOFF`. */
const NO_BACKOFF_CONFIG = `---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: {KubeletCrashLoopBackOffMax: true}
crashLoopBackOff: {maxContainerRestartPeriod: 1s}
`;

/**
 * Builds the cluster of `upTestbed` with upstream's kubeadm. It has no DNS, and so needs no image
 * from a registry.
 * @param directory has the programs for `flotilla up --blank --upstream`
 */
export async function buildWithKubeadm(
  cluster: TestCluster,
  directory: string,
  flags: readonly string[],
): Promise<void> {
  const on = (node: string, stdin: string) => cluster.flotilla(["ssh", node], { stdin });
  await cluster.flotilla(["up", "--blank", "--workers=2", `--upstream=${directory}`]);

  const images = await on("cp1", `kubeadm config images list --config ${KUBEADM_CONFIG_FILE}`);
  for (const name of images.match(/\S+\/(coredns|pause):\S+/g) ?? []) {
    await cluster.flotilla(["image", "add", name, "--path", busyboxRootfs(cluster.home)]);
  }

  await on(
    "cp1",
    `set -e
sed 's/^kind: InitConfiguration/&\\ncertificateKey: ${CERTIFICATE_KEY}/' ${KUBEADM_CONFIG_FILE} >kubeadm.yaml
echo '${flags.includes(NO_BACKOFF) ? NO_BACKOFF_CONFIG : ""}' >>kubeadm.yaml
kubeadm init --config kubeadm.yaml --upload-certs --skip-phases addon/coredns`,
  );
  const join = (await on("cp1", "kubeadm token create --print-join-command")).trim();
  for (const node of ["cp2", "cp3"]) {
    await on(node, `${join} --control-plane --certificate-key ${CERTIFICATE_KEY}`);
  }
  await Promise.all(["worker1", "worker2"].map((node) => on(node, join)));

  await cluster.flotilla(["up"]);
  await cluster.apply(await on("cp1", `cat ${POD_NETWORK_MANIFEST}`));
  await cluster.fastKubectl("wait", "--for=condition=Ready", "nodes", "--all", "--timeout=5m");
}
