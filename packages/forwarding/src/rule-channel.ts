import { connect, type Socket } from "node:net";
import type { Clock, Logger, Timer } from "@flotilla/base";
import type { LoadBalancerRule } from "./load-balancer.ts";

const RETRY_MS = 300;

/**
 * Sends rules to a cluster's load balancer over a unix socket. The full rule set is resent after
 * each change and after each reconnect.
 */
export class RuleChannel {
  private readonly deps: { clock: Clock; log: Logger };
  private readonly path: string;
  private desired: string | undefined;
  private sent = "";
  private socket: Socket | undefined;
  /** The current socket, even while it is still connecting. */
  private opened: Socket | undefined;
  private retry: Timer | undefined;
  private closed = false;

  /** @param path of the unix socket */
  constructor(deps: { clock: Clock; log: Logger }, path: string) {
    this.deps = deps;
    this.path = path;
  }

  /** Replaces all rules. The first call opens the connection. */
  send(rules: readonly LoadBalancerRule[]): void {
    const first = this.desired === undefined;
    this.desired = JSON.stringify(rules);
    if (first) {
      this.open();
    } else {
      this.write();
    }
  }

  close(): void {
    this.closed = true;
    this.retry?.cancel();
    this.opened?.destroy();
  }

  private write(): void {
    if (!this.socket || this.desired === undefined || this.desired === this.sent) return;
    this.sent = this.desired;
    this.socket.write(`${this.desired}\n`);
  }

  private open(): void {
    if (this.closed) return;
    const next = connect(this.path, () => {
      this.socket = next;
      this.sent = "";
      this.write();
    });
    this.opened = next;
    next.setEncoding("utf8").on("data", (response) => {
      if (!String(response).startsWith("OK")) {
        this.deps.log.warn("the relay rejected the load balancer rules", { response });
      }
    });
    next.on("error", () => {});
    next.on("close", () => {
      this.socket = undefined;
      if (!this.closed) this.retry = this.deps.clock.setTimeout(() => this.open(), RETRY_MS);
    });
  }
}
