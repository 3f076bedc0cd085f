import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import { replaceFile } from "@flotilla/process";

/**
 * The kubelet reads this file in its root directory
 * (services/kubelet/src/actions/restart-delays.ts).
 */
const FILE = "no-backoff-until";
/** If the agent crashes, the kubelet resumes its normal backoff after this time. */
const LEASE_MS = 10_000;

/** Makes a node's kubelet restart containers without backoff. */
export class RestartFault implements InjectedFault {
  private readonly file: string;
  private readonly node: string;
  private readonly clock: Clock;

  /** @param kubelet the kubelet's root directory */
  constructor(node: string, kubelet: string, clock: Clock) {
    this.node = node;
    this.file = join(kubelet, FILE);
    this.clock = clock;
  }

  async apply(): Promise<void> {
    replaceFile(this.file, String(this.clock.now() + LEASE_MS));
  }

  async effect(): Promise<Effect> {
    return { hits: 1, text: `containers on ${this.node} restart without backoff` };
  }

  async heal(): Promise<void> {
    rmSync(this.file, { force: true });
  }
}
