import { closeSync, openSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import type { Clock } from "@flotilla/base";
import { O_PATH, pathOfDescriptor } from "@flotilla/linux/beneath.ts";
import type { IoRule } from "@flotilla/rpc/control";

/**
 * How long to wait for faultfs. It doesn't respond while its node is paused, and notices the closed
 * connection when it is resumed.
 */
const TIMEOUT_MS = { inject: 10_000, heal: 2000 };

/**
 * A rule in a faultfs process. It lasts as long as this connection, whose protocol is in
 * chaos/fault-agent/src/faultfs/control.ts.
 */
export class FaultFsRule {
  /** The number of file operations that the rule has changed. */
  hits = 0;
  private readonly socket: Socket;
  private readonly clock: Clock;
  private readonly closed: Promise<unknown>;

  private constructor(socket: Socket, clock: Clock) {
    this.socket = socket;
    this.clock = clock;
    this.closed = new Promise((resolve) => socket.once("close", resolve));
  }

  /**
   * Sends a rule to a faultfs process, and resolves when the rule is in effect.
   * @param directory the directory with the process's control socket
   * @throws Error if faultfs isn't running, or doesn't respond
   */
  static async inject(directory: string, rule: IoRule, clock: Clock): Promise<FaultFsRule> {
    // The path of a socket may only have 107 bytes.
    const fd = openSync(directory, O_PATH);
    const socket = connect(`${pathOfDescriptor(fd)}/control.sock`);
    const injected = new FaultFsRule(socket, clock);
    const timeout = clock.setTimeout(
      () => socket.destroy(new Error("faultfs did not respond")),
      TIMEOUT_MS.inject,
    );

    try {
      await new Promise<void>((resolve, reject) => {
        socket.once("close", () => reject(new Error("faultfs has exited")));
        socket.write(`${JSON.stringify(rule)}\n`);
        createInterface(socket)
          .on("error", reject)
          .on("line", (line) => {
            injected.hits = Number(line);
            resolve();
          });
        socket.on("error", reject); // a later error closes the socket, which `isActive` reports
      });

      return injected;
    } finally {
      timeout.cancel();
      closeSync(fd);
    }
  }

  /**
   * Returns whether the rule is in effect. It ends when it is healed or when faultfs exits, as in a
   * power failure.
   */
  get isActive(): boolean {
    return !this.socket.destroyed;
  }

  async heal(): Promise<void> {
    this.socket.end();
    const timeout = this.clock.setTimeout(() => this.socket.destroy(), TIMEOUT_MS.heal);
    await this.closed;
    timeout.cancel();
  }
}
