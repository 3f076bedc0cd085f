// Sets and queues are lists, which keep duplicates. Registers and counters are strings.

import { errorMessage } from "@flotilla/base";
import type { Invocation, ModelName } from "@flotilla/checkers";
import { Redis, type RedisOptions } from "ioredis";
import {
  type Connect,
  closeOn,
  getOperands,
  hasElements,
  RejectedError,
  type Result,
  tlsOptions,
  toInteger,
  toIntegerOrNull,
} from "./connection.ts";
import type { RedisConfig } from "./schema.ts";

const COMPARE_AND_SWAP =
  "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('SET', KEYS[1], ARGV[2]) return 1";
/**
 * The errors that Redis sends before it changes anything. A plain ERR may come from a proxy that
 * has lost its connection after sending the command.
 */
const REFUSED =
  /^(READONLY|NOREPLICAS|MASTERDOWN|LOADING|BUSY|OOM|MISCONF|NOAUTH|NOPERM|WRONGTYPE|EXECABORT|MOVED|ASK|CLUSTERDOWN) /;
/** A Sentinel that doesn't respond in this time is taken to be gone. */
const SENTINEL_TIMEOUT_MS = 5000;

/** The options that keep ioredis from reconnecting, and from resending unanswered commands. */
const NO_RETRIES = {
  lazyConnect: true,
  enableOfflineQueue: false,
  autoResendUnfulfilledCommands: false,
  maxRetriesPerRequest: 0,
  retryStrategy: () => null,
  sentinelRetryStrategy: () => null,
} satisfies RedisOptions;

export const connectRedis: Connect<RedisConfig> = async (
  config,
  { model, client, singlePrimary, first, signal },
) => {
  const { host, port, username, password, sentinel, waitForReplicas } = config;
  const tls = config.tls && { tls: tlsOptions(config.tls) };
  if (sentinel && first.final && !first.replica) await requireAgreement(config, sentinel, signal);
  const viaSentinel = sentinel && {
    sentinels: [{ host, port: sentinel.port }],
    name: sentinel.masterName,
    // Both behaviors are common among client libraries, and together they reveal two primaries.
    failoverDetector: client % 2 === 1,
    ...(sentinel.password && { sentinelPassword: sentinel.password }),
    ...(tls && { sentinelTLS: tls.tls, enableTLSForSentinelMode: true }),
  };
  const common = { ...(username && { username }), ...(password && { password }), ...tls };
  const openPrimary = () => open({ ...(viaSentinel ?? { host, port }), ...common }, signal);
  const openReplica = async (ip: string) => {
    // Only Sentinel knows the servers' port, and their certificates don't have its name.
    if (sentinel) {
      return open(
        {
          ...common,
          host: ip,
          port: first.port ?? (await openPrimary()).stream.remotePort ?? port,
        },
        signal,
      );
    }
    return open(
      {
        ...common,
        host: ip,
        port: first.port ?? port,
        ...(config.tls && { tls: tlsOptions(config.tls, host) }),
      },
      signal,
    );
  };

  const redis = await (first.replica ? openReplica(first.replica) : openPrimary());
  // A replica may not have caught up yet.
  if (first.final && !first.replica && (await redis.role())[0] !== "master") {
    throw new Error(`${host} leads to a replica`);
  }
  return {
    async execute(invocation) {
      const node = redis.stream.remoteAddress;
      const isWrite = invocation.f !== "read";
      const { reply, term } = await send(
        redis,
        buildCommand(invocation, model),
        singlePrimary && isWrite,
      );
      if (waitForReplicas && isWrite) await redis.wait(waitForReplicas, 0);
      return { ...toResult(invocation, reply), node, term };
    },
  };
};

async function open(options: RedisOptions, signal: AbortSignal): Promise<Redis> {
  signal.throwIfAborted();
  const redis = new Redis({ ...NO_RETRIES, ...options });
  closeOn(signal, () => redis.disconnect());
  // connect() only says "Connection is closed".
  let reason: unknown;
  redis.on("error", (error) => {
    reason ??= error;
  });
  await redis.connect().catch((error) => Promise.reject(reason ?? error));
  return redis;
}

/**
 * Checks that the Sentinels agree on the primary. After a partition, a Sentinel may still name the
 * former primary, which has the very writes that are about to be discarded.
 */
async function requireAgreement(
  { host, tls }: RedisConfig,
  sentinel: NonNullable<RedisConfig["sentinel"]>,
  signal: AbortSignal,
): Promise<void> {
  const { masterName, password } = sentinel;
  const common = {
    enableReadyCheck: false,
    ...(password && { password }),
    ...(tls && { tls: tlsOptions(tls) }),
  };

  const query = async (address: { host: string; port: number }, what: string) => {
    const timeouts = { connectTimeout: SENTINEL_TIMEOUT_MS, commandTimeout: SENTINEL_TIMEOUT_MS };
    return (await open({ ...address, ...common, ...timeouts, protocol: 2 }, signal)).call(
      "SENTINEL",
      what,
      masterName,
    );
  };

  const seed = { host, port: sentinel.port };
  const peers = await query(seed, "SENTINELS");
  const field = (peer: string[], name: string) => peer[peer.indexOf(name) + 1] ?? "";
  const others = (Array.isArray(peers) ? peers : []).map((peer) => ({
    host: field(peer, "ip"),
    port: Number(field(peer, "port")),
  }));

  // Sentinels never forget a peer, so some may be gone for good.
  const replies = await Promise.allSettled(
    [seed, ...others].map((address) => query(address, "GET-MASTER-ADDR-BY-NAME")),
  );
  const primaries = new Set(
    replies.filter((result) => result.status === "fulfilled").map(({ value }) => String(value)),
  );
  if (primaries.size > 1) {
    throw new Error(`the Sentinels name different primaries: ${[...primaries].join(" and ")}`);
  }
}

type Command = [name: string, ...args: string[]];

function buildCommand(invocation: Invocation, model: ModelName): Command {
  const { f, key } = invocation;
  const { written, expected } = getOperands(invocation);
  switch (f) {
    case "add":
    case "enqueue":
      return ["RPUSH", key, written];
    case "dequeue":
      return ["LPOP", key];
    case "increment":
      return ["INCR", key];
    case "write":
      return ["SET", key, written];
    case "cas":
      return ["EVAL", COMPARE_AND_SWAP, "1", key, expected, written];
    case "read":
      return hasElements(model) ? ["LRANGE", key, "0", "-1"] : ["GET", key];
  }
}

/**
 * Sends a command. With `withTerm`, it also returns the replication ID, which changes whenever a
 * server becomes the primary.
 */
async function send(
  redis: Redis,
  [name, ...args]: Command,
  withTerm: boolean,
): Promise<{ reply: unknown; term?: string | undefined }> {
  try {
    if (!withTerm) return { reply: await redis.call(name, ...args) };
    const [command, info] =
      (await redis
        .multi()
        .call(name, ...args)
        .info("replication")
        .exec()) ?? [];
    if (!command) throw new Error("the transaction has no result");
    if (command[0]) throw command[0];
    return { reply: command[1], term: /master_replid:(\w{8})/.exec(String(info?.[1]))?.[1] };
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "ReplyError" || !REFUSED.test(error.message)) {
      throw error;
    }
    const [reason = error] =
      "previousErrors" in error && Array.isArray(error.previousErrors) ? error.previousErrors : [];
    throw new RejectedError(errorMessage(reason), { cause: error });
  }
}

function toResult({ f }: Invocation, reply: unknown): Result {
  if (f === "cas") return { isMismatch: reply === 0 };
  if (f !== "read" && f !== "dequeue") return {};
  return { value: Array.isArray(reply) ? reply.map(toInteger) : toIntegerOrNull(reply) };
}
