import type { ContainerAllocateResponse } from "@flotilla/rpc/device-plugin";
import type { Checkpoint } from "../checkpoint.ts";

export interface Allocation {
  uid: string;
  container: string;
  resource: string;
  ids: string[];
  response: ContainerAllocateResponse;
}

export interface DeviceState {
  allocations: Allocation[];
  /**
   * Resources that plugins have registered before. The node offers none of them until the plugin
   * has registered again.
   */
  resources: string[];
}

/** Tracks which devices are allocated to which container, across kubelet restarts. */
export class Allocations {
  readonly resources: Set<string>;
  private entries: Allocation[];
  private readonly file: Checkpoint<DeviceState>;

  constructor(file: Checkpoint<DeviceState>) {
    this.file = file;
    const { allocations = [], resources = [] } = file.load() ?? {};
    this.entries = allocations;
    this.resources = new Set(resources);
  }

  of(uid: string, container: string): Allocation[] {
    return this.entries.filter((a) => a.uid === uid && a.container === container);
  }

  used(resource: string): Set<string> {
    return new Set(this.entries.filter((a) => a.resource === resource).flatMap((a) => a.ids));
  }

  knows(resource: string): boolean {
    return this.resources.has(resource) || this.entries.some((a) => a.resource === resource);
  }

  add(allocation: Allocation): void {
    this.entries.push(allocation);
    this.save();
  }

  /** Frees the devices of all pods that aren't in `uids`. */
  retain(uids: ReadonlySet<string>): void {
    const kept = this.entries.filter((a) => uids.has(a.uid));
    if (kept.length === this.entries.length) return;
    this.entries = kept;
    this.save();
  }

  save(): void {
    this.file.save({ allocations: this.entries, resources: [...this.resources] });
  }
}
