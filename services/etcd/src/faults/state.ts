/**
 * The faults that are injected into this member. They can change while it runs, because the
 * wrappers around disk, network and clock read them at every call. The real process and the
 * simulation use the same wrappers. The caller provides the randomness, so that a simulation's seed
 * reproduces its run.
 */
export interface DiskFaults {
  readonly syncDelayMs: number;
  readonly syncFailurePermille: number;
  readonly full: boolean;
  /** How many bytes may still be written when `full` is set. Each write reduces it. */
  readonly fullAfterBytes: number;
}

export type Direction = "both" | "out" | "in";

export interface LinkFault {
  /** A member's name or its id in hexadecimal. If it is empty, the fault applies to all members. */
  readonly peer: string;
  readonly direction: Direction;
  readonly cut: boolean;
  readonly dropPermille: number;
  readonly duplicatePermille: number;
  readonly delayPermille: number;
  readonly delayMs: number;
}

export interface ClockFaults {
  readonly offsetMs: number;
  readonly driftPpm: number;
}

export interface FaultSet {
  readonly disk: DiskFaults;
  readonly network: readonly LinkFault[];
  readonly clock: ClockFaults;
}

export const HEALTHY: FaultSet = {
  disk: { syncDelayMs: 0, syncFailurePermille: 0, full: false, fullAfterBytes: 0 },
  network: [],
  clock: { offsetMs: 0, driftPpm: 0 },
};

export const LINK_OK: LinkFault = {
  peer: "",
  direction: "both",
  cut: false,
  dropPermille: 0,
  duplicatePermille: 0,
  delayPermille: 0,
  delayMs: 0,
};

export const FAULT_KINDS = [
  "sync-delayed",
  "sync-failed",
  "disk-full",
  "cut",
  "dropped",
  "duplicated",
  "delayed",
] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

/** Holds the current faults and counts how often each kind took effect. */
export class Faults {
  private state: FaultSet = HEALTHY;
  private readonly counts = new Map<FaultKind, number>();

  get current(): FaultSet {
    return this.state;
  }

  get hits(): ReadonlyMap<FaultKind, number> {
    return this.counts;
  }

  set(update: Partial<FaultSet>): void {
    this.state = { ...this.state, ...update };
  }

  clear(): void {
    this.state = HEALTHY;
  }

  count(kind: FaultKind): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
  }

  /**
   * Returns how many of these bytes the disk can still take, and subtracts them from its free
   * space.
   */
  takeSpace(requestedBytes: number): number {
    const { disk } = this.state;
    if (!disk.full) return requestedBytes;
    const gotBytes = Math.min(requestedBytes, disk.fullAfterBytes);
    this.set({ disk: { ...disk, fullAfterBytes: disk.fullAfterBytes - gotBytes } });
    return gotBytes;
  }
}
