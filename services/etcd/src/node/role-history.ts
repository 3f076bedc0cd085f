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

  record(role: string, term: number, clock: Clock): void {
    if (this.changes.at(-1)?.role === role) return;
    this.changes.push({ role, term, atMs: clock.now() });
    if (this.changes.length > MAX_CHANGES) this.changes.shift();
  }
}
