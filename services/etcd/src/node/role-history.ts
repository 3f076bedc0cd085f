import type { Clock } from "@flotilla/base";

export interface RoleChange {
  role: string;
  term: number;
  at_ms: number;
}

const CHANGES_MAX = 32;

/** Records this member's Raft role changes, so that observers get exact times even if they poll rarely. */
export class RoleHistory {
  readonly changes: RoleChange[] = [];

  record(role: string, term: number, clock: Clock): void {
    if (this.changes.at(-1)?.role === role) return;
    this.changes.push({ role, term, at_ms: clock.now() });
    if (this.changes.length > CHANGES_MAX) this.changes.shift();
  }
}
