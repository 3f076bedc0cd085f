import { assert } from "@flotilla/base";

/**
 * Decides in which order a new connection tries the API servers.
 *
 * Owns each backend's health, as last reported by probes and connections. Invariant: `candidates`
 * always contains every backend once, so a wrong probe result can delay a connection but never
 * prevent it.
 */
export type Health = "ready" | "unknown" | "down";

export interface Backend {
  host: string;
  port: number;
}

const ORDER: Record<Health, number> = { ready: 0, unknown: 1, down: 2 };

export class Backends {
  private readonly health: Health[];
  private readonly all: readonly Backend[];
  private turn = 0;

  constructor(all: readonly Backend[]) {
    assert(all.length > 0, "a load balancer needs a backend");
    this.all = all;
    this.health = all.map(() => "unknown");
  }

  /** Returns the indexes of all backends, ready ones first, round-robin. */
  candidates(): number[] {
    const start = this.turn++ % this.all.length;
    const rotated = this.all.map((_, i) => (start + i) % this.all.length);
    return rotated.sort((a, b) => ORDER[this.health[a]!] - ORDER[this.health[b]!]);
  }

  get(index: number): Backend {
    return this.all[index]!;
  }

  get size(): number {
    return this.all.length;
  }

  healthOf(index: number): Health {
    return this.health[index]!;
  }

  /** Whether any other backend is ready. */
  hasOtherReady(index: number): boolean {
    return this.health.some((health, other) => other !== index && health === "ready");
  }

  /** Records a backend's health. Returns whether it has changed. */
  report(index: number, health: Health): boolean {
    if (this.health[index] === health) return false;
    this.health[index] = health;
    return true;
  }
}

/**
 * Parses an address such as "172.30.0.11:6443".
 * @throws Error if it has another form
 */
export function parseBackend(text: string): Backend {
  const at = text.lastIndexOf(":");
  const port = Number(text.slice(at + 1));
  if (at < 1 || !Number.isInteger(port) || port < 1 || port > 65535)
    throw new Error(`"${text}" is not host:port`);
  return { host: text.slice(0, at).replace(/^\[|\]$/g, ""), port };
}
