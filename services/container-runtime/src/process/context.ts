import { type Clock, hasLength, type Logger, type Random } from "@flotilla/base";
import { type ContainerEvents, criErrors, type PodNetwork } from "@flotilla/cri";
import type { Cgroups } from "@flotilla/linux/cgroups.ts";
import type { ProcessImages } from "./image-source.ts";
import type { Orphans } from "./orphans.ts";
import type { ContainerRecord, SandboxState, StateFolder } from "./state.ts";

/** State and tools that all parts of the process handler share. */
export interface ProcessContext {
  clock: Clock;
  random: Random;
  log: Logger;
  network: PodNetwork;
  cgroups: Cgroups;
  events: ContainerEvents;
  orphans: Orphans;
  images: ProcessImages;
  rootDir: string;
  pausePath: string;
  /** Whether containers get their image's layers by overlayfs. Otherwise each one gets a copy. */
  canOverlay: () => Promise<boolean>;
  /** The file of the machine's own process namespace, or "" if it has none. */
  pidNamespace: string;
  /** The machine's network namespace, e.g. "net:[4026531840]". */
  machineNet: string;
  sandboxFolder: StateFolder<SandboxState>;
  containerFolder: StateFolder<ContainerRecord>;
  sandboxes: Map<string, SandboxState>;
  containers: Map<string, ContainerRecord>;
}

const ID_BYTES = 32;

export function newId(random: Random): string {
  return Buffer.from(random.bytes(ID_BYTES)).toString("hex");
}

/** Finds a record by its id, or by a prefix of the id that fits only one record, as CRI allows. */
function byId<T>(records: Map<string, T>, id: string): T | undefined {
  const exact = records.get(id);
  if (exact || id.length === 0) return exact;
  const matches = [...records.keys()].filter((key) => key.startsWith(id));
  return hasLength(matches, 1) ? records.get(matches[0]) : undefined;
}

export function findSandbox(context: ProcessContext, id: string): SandboxState | undefined {
  return byId(context.sandboxes, id);
}

export function needSandbox(context: ProcessContext, id: string): SandboxState {
  const sandbox = findSandbox(context, id);
  if (!sandbox) throw criErrors.sandboxNotFound(id);
  return sandbox;
}

export function findContainer(context: ProcessContext, id: string): ContainerRecord | undefined {
  return byId(context.containers, id);
}

export function needContainer(context: ProcessContext, id: string): ContainerRecord {
  const container = findContainer(context, id);
  if (!container) throw criErrors.containerNotFound(id);
  return container;
}

/** The value of NamespaceMode.NODE. */
const NODE = 2;

export function isHostNetwork(sandbox: SandboxState): boolean {
  return sandbox.config.linux?.securityContext?.namespaceOptions?.network === NODE;
}
