import type { Node, Pod } from "@flotilla/api";
import type { Group } from "../view.ts";

const ready = [{ type: "Ready", status: "True" }];

export const node = (name: string, cpu = "1", more: Partial<Node["spec"]> = {}): Node =>
  ({
    metadata: { name, labels: { "kubernetes.io/hostname": name } },
    spec: { providerID: `cloud://${name}`, ...more },
    status: { allocatable: { cpu, memory: "1Gi", pods: "10" }, conditions: ready },
  }) as Node;

export const pod = (name: string, cpu: string, nodeName?: string, more: object = {}): Pod =>
  ({
    metadata: {
      name,
      namespace: "d",
      labels: { app: "web" },
      ownerReferences: [
        { kind: "ReplicaSet", name: "r", uid: "r", controller: true, apiVersion: "apps/v1" },
      ],
    },
    spec: {
      containers: [{ name: "c", resources: { requests: { cpu } } }],
      ...(nodeName ? { nodeName } : {}),
      ...more,
    },
    status: nodeName
      ? { phase: "Running" }
      : {
          phase: "Pending",
          conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }],
        },
  }) as Pod;

export const group = (id: string, target: number, max: number, cpu = "1"): Group => ({
  id,
  min: 0,
  max,
  target,
  template: node(`${id}-template`, cpu),
  instances: Array.from({ length: target }, (_, i) => `cloud://${id}${i}`),
});
