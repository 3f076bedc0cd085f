import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { replaceFile } from "@flotilla/process";
import type { ContainerFault } from "@flotilla/rpc/control";

/** If the agent crashes, the kubelet restarts the containers after this time. */
const LEASE_MS = 20_000;
const RENEW_MS = 5000;

/**
 * Kills containers, and keeps their kubelet from restarting them. The pod keeps its sandbox and
 * address, so connections to it are refused. services/kubelet/src/actions/container-holds.ts
 * describes the file that the kubelet reads.
 */
export class StoppedContainers implements InjectedFault {
  private readonly file: string;
  private readonly fault: ContainerFault;
  private readonly killFault: InjectedFault;
  private readonly clock: Clock;
  private renewedMs = Number.NEGATIVE_INFINITY;

  /**
   * @param kubelet the kubelet's root directory
   * @param killFault kills the running containers
   * @throws UsageError
   */
  constructor(
    id: string,
    fault: ContainerFault,
    kubelet: string,
    killFault: InjectedFault,
    clock: Clock,
  ) {
    if (!/^[\w-]+$/.test(fault.podUid)) {
      throw new UsageError(`"${fault.podUid}" is not the UID of a pod`);
    }
    this.file = join(kubelet, `keep-stopped.${fault.podUid}.${id}`);
    this.fault = fault;
    this.killFault = killFault;
    this.clock = clock;
  }

  get sinceMs(): number | undefined {
    return this.killFault.sinceMs;
  }

  async apply(): Promise<void> {
    const { clock, fault } = this;
    if (clock.monotonic() - this.renewedMs >= RENEW_MS) {
      replaceFile(this.file, [clock.now() + LEASE_MS, ...fault.containers].join(" "));
      this.renewedMs = clock.monotonic();
    }
    await this.killFault.apply();
  }

  async effect(): Promise<Effect> {
    const { hits, text } = await this.killFault.effect();
    return { hits, text: `${text}, and prevented restarts` };
  }

  async heal(): Promise<void> {
    rmSync(this.file, { force: true });
  }
}
