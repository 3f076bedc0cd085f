import { UsageError } from "../errors.ts";
import type { Effect, Injected } from "./injected.ts";

/**
 * A fault that a flotillad has injected which has died. Its target may not answer yet, or not be found, so it is looked for at each
 * attempt to heal it.
 */
export class Leftover implements Injected {
  private readonly prepare: () => Promise<Injected>;

  constructor(prepare: () => Promise<Injected>) {
    this.prepare = prepare;
  }

  async strike(): Promise<void> {}

  async effect(): Promise<Effect> {
    return { struck: 0, text: "left by an earlier flotillad, and not healed yet" };
  }

  async heal(): Promise<void> {
    try {
      await (await this.prepare()).heal();
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      // The target doesn't exist any more, such as a container that has ended.
    }
  }
}
