import assert from "node:assert/strict";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "./cluster.ts";

/**
 * Creates a pod that stays on its node whatever happens to it, and waits until it is Ready.
 * @param claim mounted at /data
 */
export async function pinnedPod(
  cluster: TestCluster,
  pod: { name: string; node: string; image: string; script: string; claim?: string },
) {
  const { name, node, image, script, claim } = pod;
  const spec = {
    nodeSelector: { "kubernetes.io/hostname": node },
    tolerations: ["unreachable", "not-ready"].map((key) => ({
      key: `node.kubernetes.io/${key}`,
      operator: "Exists",
    })),
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: "app",
        image,
        command: ["sh", "-c", script],
        volumeMounts: claim ? [{ name: "data", mountPath: "/data" }] : [],
      },
    ],
    volumes: claim ? [{ name: "data", persistentVolumeClaim: { claimName: claim } }] : [],
  };
  await cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec }));
  await cluster.fastKubectl("wait", "--for=condition=Ready", `pod/${name}`, "--timeout=5m");
}

export function createClaim(cluster: TestCluster, name: string, storage: string): Promise<string> {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } };
  return cluster.apply(
    JSON.stringify({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec }),
  );
}

/** Runs a script in a pod, as soon as that is possible. Resolves to its output. */
export async function shell(cluster: TestCluster, pod: string, script: string): Promise<string> {
  const { stdout } = await eventually(`a command runs in ${pod}`, async () => {
    const result = await cluster.exec(pod, "sh", "-c", script);
    assert.equal(result.code, 0, result.stderr);
    return result;
  });
  return stdout.trim();
}

/**
 * Starts the pod "server" on a node, with a synced file in a claim, and the pod "client" on
 * another, with an idle connection to it. Returns the checks for after a power failure of the first
 * node.
 */
export async function observePowerFailure(
  cluster: TestCluster,
  image: string,
  node: string,
  otherNode: string,
) {
  await createClaim(cluster, "server", "16Mi");
  await pinnedPod(cluster, {
    name: "server",
    node,
    image,
    script: "sleep 9999 | nc -l -p 5000",
    claim: "server",
  });
  const address = (await cluster.json("get", "pod", "server")).status.podIP;
  const script = `until nc ${address} 5000 -e sleep 9999; do sleep 1; done`;
  await pinnedPod(cluster, { name: "client", node: otherNode, image, script });
  // 1388 is the port in hexadecimal, and 01 is ESTABLISHED.
  const established = () =>
    shell(cluster, "client", "cat /proc/net/tcp* | grep ':1388 01' | wc -l");
  await eventually("the client is connected", async () => (await established()) === "1");
  await shell(cluster, "server", "echo kept | dd of=/data/synced conv=fsync");
  return {
    expectSilence: async () =>
      assert.equal(await established(), "1", "the client's connection was closed"),
    expectSyncedData: async () =>
      assert.equal(await shell(cluster, "server", "cat /data/synced"), "kept"),
  };
}
