/**
 * Embedded etcd: runs a member in the caller's process. `main.ts` is the standalone entry point.
 */

import { type AddressInfo, createServer } from "node:net";
import { type Logger, silentLogger } from "@flotilla/base";
import { type Flags, parseFlags } from "@flotilla/process/flags.ts";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { systemRandom } from "@flotilla/process/system-random.ts";
import { startTraced } from "@flotilla/tracing";
import { createEtcd } from "./app.ts";
import { buildEtcdConfig, getTracedService, getTracing } from "./config.ts";
import { FLAGS } from "./options.ts";

/** etcd's flags by their names, such as `{ "data-dir": "/tmp/m1" }`. */
export type EtcdFlags = Partial<Flags<typeof FLAGS>>;

export interface EtcdOptions {
  /** The server's logger. By default nothing is logged. */
  readonly log?: Logger;
  /**
   * Called on a fatal error, such as a disk failure. By default it becomes an uncaught exception.
   */
  readonly failed?: (error: Error) => void;
}

export interface Etcd {
  /** The client URL, such as "http://127.0.0.1:41234". */
  readonly url: string;
  /**
   * Transfers leadership if this member is the leader, and shuts down. The data directory is kept.
   */
  stop(): Promise<void>;
}

/**
 * Starts an etcd member. By default it is a single-member cluster that listens on free ports of
 * 127.0.0.1.
 * @throws FlagError if a flag is invalid; Error if the data directory or an address can't be used
 */
export async function startEtcd(flags: EtcdFlags, options: EtcdOptions = {}): Promise<Etcd> {
  const [client, peer] = await freeUrls(2);
  const defaults = {
    "listen-client-urls": [client!],
    "listen-peer-urls": [peer!],
    "initial-advertise-peer-urls": [peer!],
  };
  const parsed = parseFlags(FLAGS, toArguments({ ...defaults, ...flags }));
  const config = buildEtcdConfig(parsed);
  const failed = options.failed ?? crash;
  const exit = (reason: string, cause?: Error) =>
    failed(new Error(`etcd member failed: ${reason}`, { cause }));
  const deps = { clock: systemClock, random: systemRandom, log: options.log ?? silentLogger, exit };
  const member = await startTraced(deps, getTracedService(parsed), getTracing(parsed), (deps) =>
    createEtcd(deps, config),
  );
  return { url: config.advertiseClientUrls[0]!, stop: () => member.stop() };
}

/**
 * Throws on a later event loop iteration, so that the code that reported the failure can't catch
 * it.
 */
const crash = (error: Error): void =>
  void setImmediate(() => {
    throw error;
  });

const toArguments = (flags: EtcdFlags): string[] =>
  Object.entries(flags)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `--${name}=${Array.isArray(value) ? value.join(",") : value}`);

/** Returns URLs with free loopback ports. */
async function freeUrls(count: number): Promise<string[]> {
  const servers = Array.from({ length: count }, () => createServer());
  await Promise.all(
    servers.map(
      (server) =>
        new Promise<void>((resolve, reject) =>
          server.once("error", reject).listen(0, "127.0.0.1", resolve),
        ),
    ),
  );
  const urls = servers.map(
    (server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  );
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return urls;
}
