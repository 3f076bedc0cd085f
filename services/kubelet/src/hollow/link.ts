import { apiError, isApiError, Leases, type ResourceType } from "@flotilla/api";
import { Backoff, type Logger, type Random, sleep } from "@flotilla/base";
import type { ApiClient, WatchEvent, WatchOptions } from "@flotilla/client";
import type { Boot, Gate } from "./gate.ts";
import type { RequestWindow } from "./window.ts";

/** The time after which a client gives up on a request that gets no response. */
const TIMEOUT_MS = 10_000;
/**
 * The backoff with which errors reach a kubelet. A kubelet retries several times a second, because
 * its API server may be starting on the same node. Thousands of them would use up the CPU that this
 * server needs, so errors are delayed, up to the longest backoff of upstream's lease controller.
 */
const ERROR_DELAY = { initialMs: 250, maxMs: 7_000, jitter: 0.5 };

/**
 * The network between one hollow node and the API servers. During a partition nothing passes in
 * either direction: requests time out without being sent, and responses and watch events arrive
 * when it ends, as with TCP.
 */
export class Link implements ApiClient {
  private readonly client: ApiClient;
  private readonly boot: Boot;
  private readonly network: Gate;
  private readonly window: RequestWindow;
  private readonly log: Logger;
  private readonly backoff: Backoff;

  /**
   * Creates a link whose traffic passes through the gate `network`.
   * @param network closed during a partition
   */
  constructor(
    deps: { client: ApiClient; random: Random; log: Logger; window: RequestWindow },
    boot: Boot,
    network: Gate,
  ) {
    this.client = deps.client;
    this.log = deps.log;
    this.window = deps.window;
    this.boot = boot;
    this.network = network;
    this.backoff = new Backoff(ERROR_DELAY, deps.random);
  }

  get: ApiClient["get"] = (...args) => this.call(args[0], () => this.client.get(...args));
  list: ApiClient["list"] = (...args) => this.call(args[0], () => this.client.list(...args));
  create: ApiClient["create"] = (...args) => this.call(args[0], () => this.client.create(...args));
  update: ApiClient["update"] = (...args) => this.call(args[0], () => this.client.update(...args));
  updateStatus: ApiClient["updateStatus"] = (...args) =>
    this.call(args[0], () => this.client.updateStatus(...args));
  patch: ApiClient["patch"] = (...args) => this.call(args[0], () => this.client.patch(...args));
  createSubresource: ApiClient["createSubresource"] = (...args) =>
    this.call(args[0], () => this.client.createSubresource(...args));
  delete: ApiClient["delete"] = (...args) => this.call(args[0], () => this.client.delete(...args));
  deleteCollection: ApiClient["deleteCollection"] = (...args) =>
    this.call(args[0], () => this.client.deleteCollection(...args));

  async *watch<T>(type: ResourceType<T>, options?: WatchOptions): AsyncGenerator<WatchEvent<T>> {
    while (!this.isConnected) await this.changed();
    try {
      for await (const event of this.client.watch(type, options)) {
        while (!this.isConnected) await this.changed();
        yield event;
      }
    } catch (error) {
      await this.delay(error);
      throw error;
    }
  }

  /** Does nothing, because the connections belong to all nodes. */
  close(): void {}

  private get isConnected(): boolean {
    return this.network.isOpen && this.boot.cpu.isOpen && !this.boot.exited.aborted;
  }

  /**
   * Resolves when the first thing that is in the way has ended. For a node that is off, that never
   * happens.
   */
  private changed(): Promise<void> {
    return new Promise((resolve) =>
      this.boot.cpu.isOpen && !this.boot.exited.aborted
        ? this.network.pass(resolve)
        : this.boot.enter(resolve),
    );
  }

  private async call<T>(type: ResourceType<unknown>, send: () => Promise<T>): Promise<T> {
    // A node whose lease had to wait for the other nodes' pods would be marked as unreachable.
    const window = type === Leases ? undefined : this.window;
    await window?.enter();
    while (!this.isConnected) {
      window?.leave();
      await (this.network.isOpen ? this.changed() : this.healedInTime());
      await window?.enter();
    }
    try {
      const response = await send().finally(() => window?.leave());
      this.backoff.reset("");
      return response;
    } catch (error) {
      await this.delay(error);
      throw error;
    } finally {
      while (!this.isConnected) await this.changed();
    }
  }

  private healedInTime(): Promise<void> {
    return new Promise((resolve, reject) => {
      const healed = () => {
        timer.cancel();
        resolve();
      };
      const timer = this.boot.clock.setTimeout(() => {
        this.network.withdraw(healed);
        reject(apiError("Timeout", `no response within ${TIMEOUT_MS} ms`));
      }, TIMEOUT_MS);
      this.network.pass(healed);
    });
  }

  private async delay(error: unknown): Promise<void> {
    if (
      isApiError(error, "NotFound", "AlreadyExists", "Conflict", "Expired") ||
      this.boot.exited.aborted
    ) {
      return;
    }
    this.log.warn("request failed", { error: (error as Error).message });
    await sleep(this.boot.clock, this.backoff.next(""));
  }
}
