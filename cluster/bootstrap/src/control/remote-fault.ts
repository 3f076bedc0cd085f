import type { Clock } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import type { Hosts } from "./hosts.ts";
import type { HostProcess } from "./remote-process.ts";

/** A command that keeps a fault active for as long as it runs on a host. */
export interface FaultCommand {
  host: string;
  command: readonly string[];
  /** Initial stdin of the process. */
  input: string;
  /**
   * Whether the output shows that the fault is active.
   * @throws UsageError if the process reports a failure
   */
  isActive(output: string): boolean;
  effect(output: string): Promise<Effect>;
}

/** Runs a fault's command, and reruns it if it exits early, for example because its host rebooted. */
export class RemoteFault implements InjectedFault {
  private readonly deps: { clock: Clock; hosts: Hosts };
  private readonly faultCommand: FaultCommand;
  private child: HostProcess | undefined;
  since_ms: number | undefined;

  constructor(deps: RemoteFault["deps"], faultCommand: FaultCommand) {
    this.deps = deps;
    this.faultCommand = faultCommand;
  }

  async apply(): Promise<void> {
    if (this.child) return;
    const { host, command } = this.faultCommand;
    const child = await this.deps.hosts.start(host, command);
    this.child = child;
    void child.exited.then(() => {
      if (this.child === child) this.child = undefined;
    });
    await this.waitUntilActive(child);
    this.since_ms ??= this.deps.clock.now();
  }

  effect(): Promise<Effect> {
    return this.faultCommand.effect(this.child?.output() ?? "");
  }

  async heal(): Promise<void> {
    const { child } = this;
    this.child = undefined;
    child?.closeStdin();
    await child?.exited;
  }

  /** @throws Error with the stderr of the process */
  private waitUntilActive(child: HostProcess): Promise<void> {
    const { host, input, isActive } = this.faultCommand;
    return new Promise((resolve, reject) => {
      child.onOutput = () => {
        try {
          if (isActive(child.output())) resolve();
        } catch (error) {
          reject(error);
          child.closeStdin();
        }
        // After an error nft would wait for more commands. It also prints a harmless warning if there is no terminfo database.
        if (/\berror\b/i.test(child.errors())) child.closeStdin();
      };
      void child.exited.then((problem) => reject(new Error(`${host}: ${problem ?? child.errors().trim()}`)));
      if (input) child.write(input);
    });
  }
}

/** A group of remote faults that are injected and healed together. */
export class RemoteFaultGroup implements InjectedFault {
  private readonly faults: readonly { host: string; fault: RemoteFault }[];

  constructor(deps: { clock: Clock; hosts: Hosts }, faultCommands: readonly FaultCommand[]) {
    this.faults = faultCommands.map((faultCommand) => ({ host: faultCommand.host, fault: new RemoteFault(deps, faultCommand) }));
  }

  /** The time at which the last fault became active. */
  get since_ms(): number | undefined {
    const times = this.faults.map(({ fault }) => fault.since_ms ?? Number.NaN);
    return Number.isNaN(Math.max(...times)) ? undefined : Math.max(...times);
  }

  async apply(): Promise<void> {
    await Promise.all(this.faults.map(({ fault }) => fault.apply()));
  }

  async effect(): Promise<Effect> {
    const effects = await Promise.all(this.faults.map(async ({ host, fault }) => ({ host, ...(await fault.effect()) })));
    const hits = effects.reduce((sum, { hits }) => sum + hits, 0);
    return { hits, text: effects.map(({ host, text }) => (effects.length > 1 ? `${host}: ${text}` : text)).join("; ") };
  }

  async heal(): Promise<void> {
    await Promise.all(this.faults.map(({ fault }) => fault.heal()));
  }
}
