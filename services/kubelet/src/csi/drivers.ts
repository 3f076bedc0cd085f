import type { Clock } from "@flotilla/base";
import { CsiDriver } from "./driver.ts";

interface Deps {
  clock: Clock;
  /** Publishes a driver that has registered. Rejects if the driver can't be used. */
  onRegistered(name: string, driver: CsiDriver): Promise<void>;
  onDeregistered(name: string): Promise<void>;
}

/**
 * Owns the connections to storage drivers. Invariant: a driver is only used after it was published
 * successfully.
 */
export class CsiDrivers {
  private readonly deps: Deps;
  private readonly drivers = new Map<string, CsiDriver>();

  constructor(deps: Deps) {
    this.deps = deps;
  }

  get registered(): ReadonlyMap<string, CsiDriver> {
    return this.drivers;
  }

  async onRegistered(name: string, socket: string, versions: readonly string[]): Promise<void> {
    if (!versions.some((version) => /^v?1\./.test(version))) {
      throw new Error(
        `supported CSI versions are 1.x, the driver ${name} has ${versions.join(", ") || "none"}`,
      );
    }
    const driver = new CsiDriver(this.deps.clock, socket);
    try {
      await this.deps.onRegistered(name, driver);
    } catch (error) {
      driver.close();
      throw error;
    }
    this.drivers.get(name)?.close();
    this.drivers.set(name, driver);
  }

  async onDeregistered(name: string): Promise<void> {
    this.drivers.get(name)?.close();
    this.drivers.delete(name);
    await this.deps.onDeregistered(name);
  }

  close(): void {
    for (const driver of this.drivers.values()) driver.close();
  }
}
