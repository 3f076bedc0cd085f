import type { NodeIdentity } from "@flotilla/kubelet/node/registration.ts";
import type { NodeReport } from "@flotilla/kubelet/node/status.ts";

export const identityOf = (name: string): NodeIdentity => ({ name, hostname: name, architecture: "amd64", labels: {}, taints: [] });

/** What a hollow node reports about itself: a small healthy machine. */
export const reportOf = (name: string, address: string, now_ms: number): NodeReport => ({
  machine: {
    hostname: name,
    machineID: name,
    systemUUID: name,
    bootID: name,
    kernelVersion: "6.1",
    osImage: "hollow",
    operatingSystem: "linux",
    architecture: "amd64",
    swap_bytes: 0,
  },
  nodeIPs: [address],
  port: 10250,
  capacity: { cpu: "4", memory: "8Gi", "ephemeral-storage": "100Gi", pods: "40" },
  reserved: [],
  devices: { capacity: {}, allocatable: {} },
  containerRuntimeVersion: "hollow://1.0",
  supplementalGroupsPolicy: true,
  handlers: [],
  images: [],
  pressures: [],
  problems: [],
  now_ms,
});
