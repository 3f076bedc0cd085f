import { mkdirSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import type { Clock, Logger, Random } from "@flotilla/base";
import { startServer } from "@flotilla/rpc";
import type { Backend } from "../backend.ts";
import { criErrors } from "../errors.ts";
import { createStreamingServer } from "../streaming/server.ts";
import { multiplex } from "./multiplex.ts";
import { criServices } from "./service.ts";

export interface CriServerConfig {
  /** A unix socket: "unix:///path" or "/path". */
  listen: string;
  defaultHandler: string;
  streamingAddress: string;
}

export interface CriServerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
}

const CLOSE_TIMEOUT_MS = 2000;

/**
 * Serves CRI v1 for the given handlers on a unix socket, and starts the streaming server.
 * @throws CriError if `listen` is malformed
 */
export async function serveCri(
  deps: CriServerDeps,
  config: CriServerConfig,
  backends: Backend[],
): Promise<{ stop(): Promise<void> }> {
  const path = config.listen.replace(/^unix:(\/\/)?/, "");
  if (!path.startsWith("/")) {
    throw criErrors.invalid(`--listen takes unix:///path, not ${JSON.stringify(config.listen)}`);
  }
  const runtime = multiplex(backends, config.defaultHandler);
  const streaming = await createStreamingServer(deps, config.streamingAddress);
  mkdirSync(dirname(path), { recursive: true });
  rmSync(path, { force: true }); // a process that was killed leaves its socket behind
  const server = await startServer({
    address: `unix://${path}`,
    services: criServices(runtime, streaming, deps),
  });
  deps.log.info("serving", {
    listen: path,
    handlers: backends.map((b) => b.handler),
    default: config.defaultHandler,
  });
  return {
    async stop() {
      streaming.close();
      await server.stop(CLOSE_TIMEOUT_MS);
      await runtime.close();
    },
  };
}
