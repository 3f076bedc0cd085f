// Pending pods, and the cluster events that must requeue them.
import type { Scenario, Stage } from "../scenario.ts";
import { HOST, on, podOf, requesting, waitUntilRunning, waitUntilUnschedulable } from "./pods.ts";

const RACK = "example.com/rack";

/** Creates a node without a kubelet. */
const spareNode = (stage: Stage, name: string) =>
  stage.create("nodes", name, {
    metadata: { labels: { [HOST]: name, [RACK]: name } },
    spec: { taints: [{ key: "spare", effect: "NoSchedule" }] },
    status: { allocatable: { cpu: "1", memory: "1Gi", pods: "10" } },
  });

const waitForEventMessage = (stage: Stage, words: string) =>
  stage.until(`an event says ${words}`, async () => (await stage.list("events")).some(({ message }) => message.includes(words)));

/** Creates a pod that waits on this node for a volume that nobody creates. */
async function awaitingVolume(stage: Stage, name: string, node: string): Promise<void> {
  const spec = { accessModes: ["ReadWriteOnce"], storageClassName: "never", resources: { requests: { storage: "1Gi" } } };
  await stage.create("persistentvolumeclaims", name, { spec });
  await stage.until(`claim ${name} waits`, async () =>
    (await stage.list("events")).some(({ reason, involvedObject }) => reason === "WaitForFirstConsumer" && involvedObject.name === name),
  );
  const volumes = [{ name: "v", persistentVolumeClaim: { claimName: name } }];
  await stage.create("pods", name, podOf({ ...on(node), volumes, tolerations: [{ operator: "Exists" }] }));
  await stage.until(`claim ${name} has a node`, async () => {
    const { metadata } = await stage.get("persistentvolumeclaims", name);
    return metadata.annotations?.["volume.kubernetes.io/selected-node"] === node;
  });
}

export const WAITING: Scenario[] = [
  {
    name: "scheduler: what ends the waiting",
    serial: true,
    comparesNodes: true,
    steps: {
      async "nothing, if the node must have two names"(stage) {
        const matchFields = ["n1", "n2"].map((name) => ({ key: "metadata.name", operator: "In", values: [name] }));
        const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields }] } };
        await stage.create("pods", "torn", podOf({ affinity: { nodeAffinity } }));
        await waitUntilUnschedulable(stage, "torn");
        await stage.remove("pods", "torn");
      },
      async "a class of devices for the pod's resource"(stage) {
        const containers = [{ name: "c", image: "run", resources: { limits: { "example.com/toy": "1" } } }];
        await stage.create("pods", "toy", podOf({ containers }));
        await waitUntilUnschedulable(stage, "toy");
        await stage.create("deviceclasses", "toy", { spec: { extendedResourceName: "example.com/toy" } });
        await waitForEventMessage(stage, "cannot allocate all claims");
        await stage.remove("pods", "toy");
        await stage.remove("deviceclasses", "toy");
      },
      async "its failure, if the pod is deleted and waits for a finalizer"(stage) {
        const pod = podOf({ nodeSelector: { [RACK]: "late" } });
        await stage.create("pods", "leaving", { ...pod, metadata: { finalizers: ["example.com/keep"] } });
        await waitUntilUnschedulable(stage, "leaving");
        await stage.remove("pods", "leaving");
        // PodGC marks it as failed: ours immediately, upstream's within 20 seconds.
        await stage.untilStatus("pods", "leaving", { phase: "Failed" });
        await stage.patch("pods", "leaving", { metadata: { finalizers: null } });
      },
      async "the deletion of an empty rack's last node"(stage) {
        await stage.patch("nodes", "n1", { metadata: { labels: { [RACK]: "n1" } } });
        await spareNode(stage, "empty");
        const labelSelector = { matchLabels: { app: "s" } };
        const topologySpreadConstraints = [{ maxSkew: 1, topologyKey: RACK, whenUnsatisfiable: "DoNotSchedule", labelSelector }];
        await stage.create("pods", "first", podOf({ topologySpreadConstraints }, { app: "s" }));
        await waitUntilRunning(stage, "first");
        await stage.create("pods", "second", podOf({ topologySpreadConstraints }, { app: "s" }));
        await waitUntilUnschedulable(stage, "second");
        await stage.remove("nodes", "empty");
        await waitUntilRunning(stage, "second");
        await stage.patch("nodes", "n1", { metadata: { labels: { [RACK]: null } } });
      },
      async "nothing, if the pod that would even out the racks is only nominated"(stage) {
        const tolerations = [{ operator: "Exists" }];
        for (const name of ["left", "right"]) await spareNode(stage, name);
        const containers = [{ name: "c", image: "linger", resources: { requests: { cpu: "1" } } }];
        await stage.create("priorityclasses", "boss", { value: 9 });
        await stage.create("pods", "victim", podOf({ nodeName: "left", tolerations, containers }));
        await stage.create("pods", "one", podOf({ nodeName: "right", tolerations }, { app: "b" }));
        for (const name of ["victim", "one"]) await waitUntilRunning(stage, name);
        await stage.create("pods", "boss", podOf(requesting("1", { ...on("left"), tolerations, priorityClassName: "boss" }), { app: "b" }));
        await stage.untilStatus("pods", "boss", { nominatedNodeName: "left" });
        const spread = { maxSkew: 1, topologyKey: RACK, whenUnsatisfiable: "DoNotSchedule", labelSelector: { matchLabels: { app: "b" } } };
        await stage.create("pods", "two", podOf(requesting("1", { tolerations, topologySpreadConstraints: [spread] }), { app: "b" }));
        await waitUntilUnschedulable(stage, "two");
      },
      async "these pods are deleted"(stage) {
        for (const name of ["two", "boss", "one", "victim"]) await stage.remove("pods", name, { gracePeriodSeconds: 0 });
        for (const name of ["left", "right"]) await stage.remove("nodes", name);
        await stage.remove("priorityclasses", "boss");
      },
      async "the deletion of a pod that waits for its volume"(stage) {
        await stage.create("storageclasses", "never", { provisioner: "example.com/never", volumeBindingMode: "WaitForFirstConsumer" });
        await awaitingVolume(stage, "impatient", "n1");
        await stage.remove("pods", "impatient");
        await waitForEventMessage(stage, "pod does not exist any more");
      },
      async "the deletion of the node on which a pod waits for its volume"(stage) {
        await spareNode(stage, "doomed");
        await awaitingVolume(stage, "homeless", "doomed");
        await stage.remove("nodes", "doomed");
        await waitForEventMessage(stage, "failed to get node");
        await waitForEventMessage(stage, "didn't match Pod's node affinity");
        await stage.remove("pods", "homeless");
        await stage.remove("storageclasses", "never");
      },
    },
  },
];
