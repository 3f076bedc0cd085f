// What a workload's clients run in. Each has a pod that only sleeps. Its processes are started in
// there and replaced without changing the pod's IP address, with which they would escape a
// partition.

import { basename } from "node:path";
import type { Pod } from "@flotilla/api";
import { NOT_ON_HOLLOW_NODES } from "@flotilla/api/hollow.ts";
import {
  BUILT_IN_CLIENTS,
  type ClientWorkloadSpec,
  durationToMs,
} from "@flotilla/chaos-experiment";
import { DNS_DOMAIN, WORKLOAD_IMAGE } from "@flotilla/cluster-spec";
import { EXPERIMENT_LABEL } from "../watch/loads.ts";

export const WORKLOAD_LABEL = "flotilla.dev/workload";
export const CONTAINER = "client";
const FILES_DIRECTORY = "/workload";
/**
 * The prefix of a workload's variables. A built-in client has the host's files, so an experiment
 * must not set variables such as NODE_OPTIONS or LD_PRELOAD for it.
 */
const VARIABLE_PREFIX = "WORKLOAD_";
const FOREVER_SECONDS = 2 ** 31 - 1;

/**
 * Returns the namespace of a workload's pods. Without an image, a pod has its node's file system,
 * which is only allowed in kube-system.
 */
export const podNamespace = ({ image, namespace }: ClientWorkloadSpec): string =>
  image ? namespace : "kube-system";

export const ownerLabels = (
  experiment: string,
  { name }: ClientWorkloadSpec,
): Record<string, string> => ({
  [EXPERIMENT_LABEL]: experiment,
  [WORKLOAD_LABEL]: name,
});

/**
 * Returns the key of a variable's value in the workload's Secret. That Secret also has the contents
 * of the workload's files.
 */
export const envKey = (index: number): string => `env-${index}`;
export const fileKey = (index: number): string => `file-${index}`;

export interface PodContext {
  experiment: string;
  /** The name of the Secret, and the prefix of the pods' names. */
  name: string;
  clusterDns: string;
}

/** Builds the pod of a client. Clients are numbered from 0. */
export function clientPod(workload: ClientWorkloadSpec, client: number, context: PodContext): Pod {
  const { image, nodes = [], files = [] } = workload;
  const { name } = context;
  const labels = ownerLabels(context.experiment, workload);
  const nodeName = nodes[client % nodes.length];
  const items = files.map((file, i) => ({ key: fileKey(i), path: basename(file) }));
  const hasFiles = files.length > 0;

  const container = {
    name: CONTAINER,
    image: image ?? WORKLOAD_IMAGE,
    command: ["sleep", String(FOREVER_SECONDS)],
    ...(hasFiles && { workingDir: FILES_DIRECTORY }),
    env: [
      { name: "FLOTILLA_CLIENT", value: String(client) },
      ...workload.env.map((variable, i) => ({
        name: `${workload.command ? "" : VARIABLE_PREFIX}${variable.name}`,
        valueFrom: { secretKeyRef: { name, key: envKey(i) } },
      })),
    ],
    volumeMounts: hasFiles ? [{ name: "files", mountPath: FILES_DIRECTORY }] : [],
  };

  return {
    metadata: {
      name: `${name}-${client}`,
      namespace: podNamespace(workload),
      labels: { ...workload.labels, ...labels },
    },
    spec: {
      containers: [container],
      volumes: hasFiles
        ? [{ name: "files", secret: { secretName: name, items, defaultMode: 0o555 } }]
        : [],
      ...(nodeName && { nodeName }),
      ...(!image && onNodeFileSystem(workload.namespace, context.clusterDns)),
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 1,
      affinity: NOT_ON_HOLLOW_NODES,
      // A client stays on a partitioned node.
      tolerations: [{ operator: "Exists", effect: "NoExecute" }],
      topologySpreadConstraints: [
        {
          maxSkew: 1,
          topologyKey: "kubernetes.io/hostname",
          whenUnsatisfiable: "ScheduleAnyway",
          labelSelector: { matchLabels: labels },
        },
      ],
    },
  };
}

/**
 * Configures a client's pod that has no image. Such a pod is in kube-system, but resolves names as
 * if it were in the application's namespace.
 */
function onNodeFileSystem(
  namespace: string,
  clusterDns: string,
): Partial<NonNullable<Pod["spec"]>> {
  const searches = [`${namespace}.svc.${DNS_DOMAIN}`, `svc.${DNS_DOMAIN}`, DNS_DOMAIN];
  const dnsConfig = {
    nameservers: [clusterDns],
    searches,
    options: [{ name: "ndots", value: "5" }],
  };
  return { runtimeClassName: "process", dnsPolicy: "None", dnsConfig };
}

/**
 * Returns the command that starts a client's process, for its node's shell.
 * @throws Error if the pod isn't running
 */
export function execCommand(workload: ClientWorkloadSpec, pod: Pod): string[] {
  const [status] = pod.status?.containerStatuses ?? [];
  const id = status?.state?.running && status.containerID?.replace(/^.*:\/\//, "");
  if (!id) throw new Error(`the pod ${pod.metadata.name} isn't running`);
  // With Docker or containerd, the process runtime isn't crictl's default.
  const endpoint = workload.image ? [] : ["--runtime-endpoint", "unix:///run/cri.sock"];
  return [
    "crictl",
    ...endpoint,
    "exec",
    "-i",
    id,
    ...(workload.command ?? builtInCommand(workload)),
  ];
}

function builtInCommand(workload: ClientWorkloadSpec): string[] {
  const client = BUILT_IN_CLIENTS.find((name) => name in workload);
  const { model, singlePrimary = false } = workload;
  const settings = {
    client,
    config: client && workload[client],
    model,
    singlePrimary,
    timeoutMs: durationToMs(workload.timeout),
  };
  const declared = new Set(workload.env.map(({ name }) => name));
  const addPrefix = (reference: string, name: string) =>
    declared.has(name) ? `$(${VARIABLE_PREFIX}${name})` : reference;
  return ["workload", JSON.stringify(settings).replace(/\$\((\w+)\)/g, addPrefix)];
}
