import type { ContainerMetadata, PodSandboxMetadata } from "@flotilla/cri/messages.ts";

/**
 * The labels of Docker containers. They hold everything that later CRI calls need, so the runtime
 * can be restarted at any time.
 */
const KIND = "flotilla.cri.kind";
const CONFIG = "flotilla.cri.config";
/**
 * The label with the ID of a container's sandbox. It has dockershim's name, so that other tools
 * find it.
 */
const SANDBOX_ID = "io.kubernetes.sandbox.id";

export interface SandboxData {
  metadata: PodSandboxMetadata;
  labels: Record<string, string>;
  annotations: Record<string, string>;
  createdMs: number;
  hostNetwork: boolean;
  namespaces: { network: number; pid: number; ipc: number };
}

export interface ContainerData {
  metadata: ContainerMetadata;
  labels: Record<string, string>;
  annotations: Record<string, string>;
  createdMs: number;
  image: string;
  /** How the status names the image, if not by Docker's ID. */
  imageRef?: string;
  logPath: string;
  tty: boolean;
  stdin: boolean;
  stdinOnce: boolean;
  /** Ids of the images that the container mounts as volumes. */
  volumeImages?: string[];
}

export function sandboxLabels(
  nodeLabels: Record<string, string>,
  data: SandboxData,
): Record<string, string> {
  return { ...data.labels, ...nodeLabels, [KIND]: "sandbox", [CONFIG]: JSON.stringify(data) };
}

export function containerLabels(
  nodeLabels: Record<string, string>,
  sandboxId: string,
  data: ContainerData,
): Record<string, string> {
  return {
    ...data.labels,
    ...nodeLabels,
    [KIND]: "container",
    [SANDBOX_ID]: sandboxId,
    [CONFIG]: JSON.stringify(data),
  };
}

/**
 * Returns whether a container has the label with its configuration. Other tools may set only some
 * of the labels.
 */
export function hasCriData(labels: Record<string, string>): boolean {
  return labels[CONFIG]?.startsWith('{"metadata":') ?? false;
}

/**
 * Returns the configuration from a container's labels. The caller has to check `hasCriData` before.
 */
export function getCriData<T extends SandboxData | ContainerData>(
  labels: Record<string, string>,
): T {
  return JSON.parse(labels[CONFIG] ?? "null") as T;
}

export type Kind = "sandbox" | "container";

/**
 * Returns whether a Docker container is a sandbox or an app container, or undefined if it isn't
 * labeled as either.
 */
export function getKind(labels: Record<string, string>): Kind | undefined {
  const kind = labels[KIND];
  return kind === "sandbox" || kind === "container" ? kind : undefined;
}

/**
 * Returns whether this node's runtime created a container. All others belong to the user or to
 * other nodes, and must not be touched.
 */
export function isManaged(
  nodeLabels: Record<string, string>,
  kind: Kind,
  labels: Record<string, string>,
): boolean {
  return (
    labels[KIND] === kind &&
    hasCriData(labels) &&
    Object.entries(nodeLabels).every(([key, value]) => labels[key] === value)
  );
}

export function getSandboxId(labels: Record<string, string>): string {
  return labels[SANDBOX_ID] ?? "";
}

/** Returns a filter for GET /containers/json that selects this node's sandboxes or containers. */
export function listFilter(nodeLabels: Record<string, string>, kind: Kind): { label: string[] } {
  return {
    label: [
      `${KIND}=${kind}`,
      ...Object.entries(nodeLabels).map(([key, value]) => `${key}=${value}`),
    ],
  };
}

/** Returns a container's name in dockershim's form, which is readable in `docker ps`. */
export function containerName(container: string, pod: PodSandboxMetadata, attempt: number): string {
  const clean = (part: string) => part.replaceAll(/[^a-zA-Z0-9.-]/g, "-");
  return ["k8s", container, pod.name, pod.namespace, pod.uid, String(attempt)].map(clean).join("_");
}
