import { run } from "@flotilla/process/command.ts";
import type { Sandbox } from "./sandbox.ts";

/**
 * A host that has joined a multi-host cluster. The agent shares it with other processes, and
 * is reached through its network.
 */
export class Host implements Sandbox {
  readonly isDedicated = false;
  readonly hasPidNamespace = false;

  /**
   * Deletes the rules of faults that an agent has left behind when it crashed. Their owners apply
   * them again.
   */
  async setUp(): Promise<void> {
    const tables =
      (await run(["nft", "list", "tables"])).match(/^table inet flotilla-fault-\S+$/gm) ?? [];
    if (tables.length > 0) {
      await run(["nft", "-f", "-"], { stdin: tables.map((table) => `delete ${table}\n`).join("") });
    }
  }

  link(): undefined {
    return undefined;
  }

  async setLink(): Promise<void> {}

  async tearDown(): Promise<void> {}

  init(): undefined {
    return undefined;
  }

  enter(): string[] {
    return [];
  }

  owns(): boolean {
    return true;
  }

  close(): void {}
}
