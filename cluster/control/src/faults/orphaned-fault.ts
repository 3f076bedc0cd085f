import { UsageError } from "../errors.ts";
import type { Effect, InjectedFault } from "./injected.ts";

/**
 * A fault injected by a flotillad that crashed. Its target may be unreachable or missing at first,
 * so each heal attempt resolves it again.
 */
export class OrphanedFault implements InjectedFault {
  private readonly prepare: () => Promise<InjectedFault>;

  constructor(prepare: () => Promise<InjectedFault>) {
    this.prepare = prepare;
  }

  async apply(): Promise<void> {}

  async effect(): Promise<Effect> {
    return { hits: 0, text: "left by an earlier flotillad, and not healed yet" };
  }

  async heal(): Promise<void> {
    try {
      await (await this.prepare()).heal();
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      // The target no longer exists, for example because the container has exited.
    }
  }
}
