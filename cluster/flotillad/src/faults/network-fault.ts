import type { Clock } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import { droppedPackets, networkRules, tableOf, withoutRules } from "@flotilla/control";
import { run } from "@flotilla/process/command.ts";
import type { NetworkFault } from "@flotilla/rpc/control";

/** Loses packets on the bridge that joins the machines. The kernel goes on with it while no process of ours runs. */
export class PacketLoss implements InjectedFault {
  private readonly id: string;
  private readonly fault: NetworkFault;
  private readonly enter: readonly string[];
  private readonly clock: Clock;
  since_ms: number | undefined;

  /** @param enter start of a command line that runs a program in the network between the machines */
  constructor(id: string, fault: NetworkFault, enter: readonly string[], clock: Clock) {
    this.id = id;
    this.fault = fault;
    this.enter = enter;
    this.clock = clock;
  }

  async strike(): Promise<void> {
    if (this.since_ms !== undefined) return;
    await this.nft(["-f", "-"], networkRules(this.id, this.fault));
    this.since_ms = this.clock.now();
  }

  async effect(): Promise<Effect> {
    const struck = this.since_ms !== undefined ? droppedPackets(await this.nft(["-j", "list", "table", "bridge", tableOf(this.id)])) : 0;
    // A link that nobody uses loses nothing, although it is cut.
    return { struck, text: struck > 0 ? `${struck} packets lost` : "no packet yet" };
  }

  async heal(): Promise<void> {
    await this.nft(["-f", "-"], withoutRules(this.id));
    this.since_ms = undefined;
  }

  private nft(args: readonly string[], stdin = ""): Promise<string> {
    return run([...this.enter, "nft", ...args], { stdin });
  }
}
