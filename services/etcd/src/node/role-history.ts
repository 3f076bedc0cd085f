import type { Clock } from "@flotilla/base";

export interface RoleChange {
  role: string;
  term: number;
  atMs: number;
}

const MAX_CHANGES = 32;

/**
 * Records this member's Raft role changes, so that observers get exact times even if they poll
 * rarely.
 */
export class RoleHistory {
  readonly changes: RoleChange[] = [];

  /** Returns whether the role has changed. */
  record(role: string, term: number, clock: Clock): boolean {
    if (this.changes.at(-1)?.role === role) return false;

    this.changes.push({ role, term, atMs: clock.now() });
    if (this.changes.length > MAX_CHANGES) this.changes.shift();
    return true;
  }
}
