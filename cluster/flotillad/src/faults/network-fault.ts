import type { Clock } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import { deleteTableScript, droppedPackets, networkRules, tableOf } from "@flotilla/control";
import { run } from "@flotilla/process/command.ts";
import type { NetworkFault } from "@flotilla/rpc/control";

/** Drops packets on the node bridge with nftables, so it needs no running process. */
export class PacketLoss implements InjectedFault {
  private readonly id: string;
  private readonly fault: NetworkFault;
  private readonly enter: readonly string[];
  private readonly clock: Clock;
  since_ms: number | undefined;

  /** @param enter the command prefix that runs a process in the node network */
  constructor(id: string, fault: NetworkFault, enter: readonly string[], clock: Clock) {
    this.id = id;
    this.fault = fault;
    this.enter = enter;
    this.clock = clock;
  }

  async apply(): Promise<void> {
    if (this.since_ms !== undefined) return;
    await this.nft(["-f", "-"], networkRules(this.id, this.fault));
    this.since_ms = this.clock.now();
  }

  async effect(): Promise<Effect> {
    const hits = this.since_ms !== undefined ? droppedPackets(await this.nft(["-j", "list", "table", "bridge", tableOf(this.id)])) : 0;
    // An idle link drops nothing, even though it is partitioned.
    return { hits, text: hits > 0 ? `${hits} packets lost` : "no packet yet" };
  }

  async heal(): Promise<void> {
    await this.nft(["-f", "-"], deleteTableScript(this.id));
    this.since_ms = undefined;
  }

  private nft(args: readonly string[], stdin = ""): Promise<string> {
    return run([...this.enter, "nft", ...args], { stdin });
  }
}
