/**
 * The faults that are injected into this member. They can change while it runs, because the wrappers around disk, network and
 * clock read them at every call. The real process and the simulation use the same wrappers. The caller provides the randomness,
 * so that a simulation's seed reproduces its run.
 */
export interface DiskFaults {
  readonly sync_delay_ms: number;
  readonly syncFailure_permille: number;
  readonly full: boolean;
  /** How many bytes may still be written when `full` is set. Each write reduces it. */
  readonly fullAfter_bytes: number;
}

export type Direction = "both" | "out" | "in";

export interface LinkFault {
  /** A member's name or its id in hexadecimal. If it is empty, the fault applies to all members. */
  readonly peer: string;
  readonly direction: Direction;
  readonly cut: boolean;
  readonly drop_permille: number;
  readonly duplicate_permille: number;
  readonly delay_permille: number;
  readonly delay_ms: number;
}

export interface ClockFaults {
  readonly offset_ms: number;
  readonly drift_ppm: number;
}

export interface FaultSet {
  readonly disk: DiskFaults;
  readonly network: readonly LinkFault[];
  readonly clock: ClockFaults;
}

export const HEALTHY: FaultSet = {
  disk: { sync_delay_ms: 0, syncFailure_permille: 0, full: false, fullAfter_bytes: 0 },
  network: [],
  clock: { offset_ms: 0, drift_ppm: 0 },
};

export const LINK_OK: LinkFault = {
  peer: "",
  direction: "both",
  cut: false,
  drop_permille: 0,
  duplicate_permille: 0,
  delay_permille: 0,
  delay_ms: 0,
};

export const FAULT_KINDS = ["sync-delayed", "sync-failed", "disk-full", "cut", "dropped", "duplicated", "delayed"] as const;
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

  /** Returns how many of these bytes the disk can still take, and subtracts them from its free space. */
  takeSpace(requested_bytes: number): number {
    const { disk } = this.state;
    if (!disk.full) return requested_bytes;
    const got_bytes = Math.min(requested_bytes, disk.fullAfter_bytes);
    this.set({ disk: { ...disk, fullAfter_bytes: disk.fullAfter_bytes - got_bytes } });
    return got_bytes;
  }
}
