import type { Clock } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import type { Hosts } from "./hosts.ts";
import type { Program } from "./remote-process.ts";

/** A fault that lasts as long as a program runs on a host. */
export interface Holding {
  host: string;
  command: readonly string[];
  /** What the program reads at first. */
  input: string;
  /** Whether the fault has begun, as the program's output says. @throws UsageError if the program says that it can't */
  hasBegun(output: string): boolean;
  effect(output: string): Promise<Effect>;
}

/** Runs the program, and runs it again if it ends too early, for example because its host has started anew. */
export class HeldFault implements InjectedFault {
  private readonly ports: { clock: Clock; hosts: Hosts };
  private readonly holding: Holding;
  private program: Program | undefined;
  since_ms: number | undefined;

  constructor(ports: HeldFault["ports"], holding: Holding) {
    this.ports = ports;
    this.holding = holding;
  }

  async strike(): Promise<void> {
    if (this.program) return;
    const { host, command } = this.holding;
    const program = await this.ports.hosts.start(host, command);
    this.program = program;
    void program.ended.then(() => {
      if (this.program === program) this.program = undefined;
    });
    await this.begun(program);
    this.since_ms ??= this.ports.clock.now();
  }

  effect(): Promise<Effect> {
    return this.holding.effect(this.program?.output() ?? "");
  }

  async heal(): Promise<void> {
    const { program } = this;
    this.program = undefined;
    program?.end();
    await program?.ended;
  }

  /** @throws Error with the complaint of the program */
  private begun(program: Program): Promise<void> {
    const { host, input, hasBegun } = this.holding;
    return new Promise((resolve, reject) => {
      program.onOutput = () => {
        try {
          if (hasBegun(program.output())) resolve();
        } catch (error) {
          reject(error);
          program.end();
        }
        // After an error nft would wait for more commands. It also complains where no terminals are described, but works.
        if (/\berror\b/i.test(program.errors())) program.end();
      };
      void program.ended.then((problem) => reject(new Error(`${host}: ${problem ?? program.errors().trim()}`)));
      if (input) program.write(input);
    });
  }
}

/** Several of these faults, which begin and end together. */
export class HeldFaults implements InjectedFault {
  private readonly faults: readonly { host: string; fault: HeldFault }[];

  constructor(ports: { clock: Clock; hosts: Hosts }, holdings: readonly Holding[]) {
    this.faults = holdings.map((holding) => ({ host: holding.host, fault: new HeldFault(ports, holding) }));
  }

  /** Since when all of them take effect. */
  get since_ms(): number | undefined {
    const times = this.faults.map(({ fault }) => fault.since_ms ?? Number.NaN);
    return Number.isNaN(Math.max(...times)) ? undefined : Math.max(...times);
  }

  async strike(): Promise<void> {
    await Promise.all(this.faults.map(({ fault }) => fault.strike()));
  }

  async effect(): Promise<Effect> {
    const effects = await Promise.all(this.faults.map(async ({ host, fault }) => ({ host, ...(await fault.effect()) })));
    const struck = effects.reduce((sum, { struck }) => sum + struck, 0);
    return { struck, text: effects.map(({ host, text }) => (effects.length > 1 ? `${host}: ${text}` : text)).join("; ") };
  }

  async heal(): Promise<void> {
    await Promise.all(this.faults.map(({ fault }) => fault.heal()));
  }
}
