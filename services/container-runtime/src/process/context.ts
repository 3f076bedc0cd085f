import { hostname } from "node:os";
import { type Clock, hasLength, type KeyedMutex, type Logger, type Random } from "@flotilla/base";
import { type ContainerEvents, criErrors, type PodNetwork } from "@flotilla/cri";
import type { Cgroups } from "@flotilla/linux/cgroups.ts";
import { isAlive } from "@flotilla/process/proc.ts";
import type { ClusterImages } from "../image-source.ts";
import type { HostAccessGuard } from "./host-access.ts";
import type { Orphans } from "./orphans.ts";
import type { NodeFacts } from "./spec/input.ts";
import type { ContainerRecord, SandboxState, StateStore } from "./state.ts";

/** The state and dependencies shared across the process handler. */
export interface ProcessContext {
  clock: Clock;
  random: Random;
  log: Logger;
  network: PodNetwork;
  cgroups: Cgroups;
  events: ContainerEvents;
  orphans: Orphans;
  images: ClusterImages;
  /** The guard that keeps pods from accessing the host. Undefined if pods may access the host. */
  hostAccess: HostAccessGuard | undefined;
  node: NodeFacts;
  rootDir: string;
  /** Serializes the starts of a sandbox's pause process, by its ID. */
  pauseLocks: KeyedMutex;
  /** Whether containers get their image's layers by overlayfs. Otherwise each one gets a copy. */
  canOverlay: () => Promise<boolean>;
  /** The node's network namespace, e.g. "net:[4026531840]". */
  nodeNetns: string;
  sandboxStore: StateStore<SandboxState>;
  containerStore: StateStore<ContainerRecord>;
  sandboxes: Map<string, SandboxState>;
  containers: Map<string, ContainerRecord>;
}

const ID_BYTES = 32;

export function newId(random: Random): string {
  return Buffer.from(random.bytes(ID_BYTES)).toString("hex");
}

/** Finds a record by its ID or a unique prefix of it, as CRI allows. */
function byId<T>(records: Map<string, T>, id: string): T | undefined {
  const exact = records.get(id);
  if (exact || id.length === 0) return exact;
  const matches = [...records.keys()].filter((key) => key.startsWith(id));
  return hasLength(matches, 1) ? records.get(matches[0]) : undefined;
}

export function findSandbox(context: ProcessContext, id: string): SandboxState | undefined {
  return byId(context.sandboxes, id);
}

export function requireSandbox(context: ProcessContext, id: string): SandboxState {
  const sandbox = findSandbox(context, id);
  if (!sandbox) throw criErrors.sandboxNotFound(id);
  return sandbox;
}

export function findContainer(context: ProcessContext, id: string): ContainerRecord | undefined {
  return byId(context.containers, id);
}

export function requireContainer(context: ProcessContext, id: string): ContainerRecord {
  const container = findContainer(context, id);
  if (!container) throw criErrors.containerNotFound(id);
  return container;
}

/** The value of NamespaceMode.NODE. */
const NODE = 2;

/**
 * Returns the PID of a sandbox's pause process.
 * @throws CriError if the sandbox has no pause process. If it has exited, its PID may be another
 *   process's
 */
export function pausePid({ id, pause }: SandboxState): number {
  if (!pause || !isAlive(pause)) {
    throw criErrors.failed(`sandbox "${id}"`, "it has no pause process");
  }
  return pause.pid;
}

export function isHostNetwork(sandbox: SandboxState): boolean {
  return sandbox.config.linux?.securityContext?.namespaceOptions?.network === NODE;
}

export const getHostname = (sandbox: SandboxState): string =>
  isHostNetwork(sandbox) ? hostname() : sandbox.config.hostname;
