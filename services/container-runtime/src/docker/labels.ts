import type { ContainerMetadata, PodSandboxMetadata } from "@flotilla/cri/messages.ts";

/**
 * The labels of Docker containers. They contain everything that CRI asks for later. Since the daemon stores them, an adapter can
 * be replaced at any time.
 */
const KIND = "flotilla.cri.kind";
const CONFIG = "flotilla.cri.config";
/** The label that dockershim has used, so that other tools find it. */
const SANDBOX_ID = "io.kubernetes.sandbox.id";

export interface SandboxFacts {
  metadata: PodSandboxMetadata;
  labels: Record<string, string>;
  annotations: Record<string, string>;
  created_ms: number;
  hostNetwork: boolean;
  namespaces: { network: number; pid: number; ipc: number };
}

export interface ContainerFacts {
  metadata: ContainerMetadata;
  labels: Record<string, string>;
  annotations: Record<string, string>;
  created_ms: number;
  image: string;
  logPath: string;
  tty: boolean;
  stdin: boolean;
  stdinOnce: boolean;
  /** Ids of the images that the container mounts as volumes. */
  volumeImages?: string[];
}

export function sandboxLabels(machine: Record<string, string>, facts: SandboxFacts): Record<string, string> {
  return { ...facts.labels, ...machine, [KIND]: "sandbox", [CONFIG]: JSON.stringify(facts) };
}

export function containerLabels(machine: Record<string, string>, sandboxId: string, facts: ContainerFacts): Record<string, string> {
  return { ...facts.labels, ...machine, [KIND]: "container", [SANDBOX_ID]: sandboxId, [CONFIG]: JSON.stringify(facts) };
}

/** Whether a container has the label with its configuration. Other tools may set only some of the labels. */
export function hasFacts(labels: Record<string, string>): boolean {
  return labels[CONFIG]?.startsWith('{"metadata":') ?? false;
}

/** Returns the configuration from a container's labels. The caller has to check `hasFacts` before. */
export function factsOf<T extends SandboxFacts | ContainerFacts>(labels: Record<string, string>): T {
  return JSON.parse(labels[CONFIG] ?? "null") as T;
}

export type Kind = "sandbox" | "container";

/** Returns what a container of Docker is for Kubernetes, or undefined if its labels don't say so. */
export function kindOf(labels: Record<string, string>): Kind | undefined {
  const kind = labels[KIND];
  return kind === "sandbox" || kind === "container" ? kind : undefined;
}

/** Whether this node's adapter has created a container. All others belong to the user or to other nodes, and must not be touched. */
export function isOwn(machine: Record<string, string>, kind: Kind, labels: Record<string, string>): boolean {
  return labels[KIND] === kind && hasFacts(labels) && Object.entries(machine).every(([key, value]) => labels[key] === value);
}

export function sandboxIdOf(labels: Record<string, string>): string {
  return labels[SANDBOX_ID] ?? "";
}

/** Returns a filter for GET /containers/json that selects this machine's sandboxes or containers. */
export function listFilter(machine: Record<string, string>, kind: Kind): { label: string[] } {
  return { label: [`${KIND}=${kind}`, ...Object.entries(machine).map(([key, value]) => `${key}=${value}`)] };
}

/** Returns a container's name in dockershim's form, which is readable in `docker ps`. */
export function containerName(container: string, pod: PodSandboxMetadata, attempt: number): string {
  const clean = (part: string) => part.replaceAll(/[^a-zA-Z0-9.-]/g, "-");
  return ["k8s", container, pod.name, pod.namespace, pod.uid, String(attempt)].map(clean).join("_");
}
