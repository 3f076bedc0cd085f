import { apiError } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createEventRecorder, createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { defaultConfig, type ManagerConfig } from "../config.ts";
import type { ControllerContext, ControllerDefinition } from "../context.ts";

/**
 * Starts controllers with virtual time and an in-memory API server, for unit tests.
 * @param shared clock and API server of a first manager, to start a second one for the same cluster
 */
export function startControllers(
  start: ControllerDefinition["start"][],
  config: Partial<ManagerConfig> = {},
  shared?: { clock: FakeClock; api: FakeApiClient },
) {
  const clock = shared?.clock ?? new FakeClock();
  const api = shared?.api ?? new FakeApiClient(clock);
  const random = seededRandom(7);
  const stop = new AbortController();
  const informers = createInformerFactory({ client: api, clock, random, log: silentLogger });

  /** Returns responses of extension servers, such as metrics. Tests replace this function. */
  const extensionServer = {
    read: (path: string): unknown => Promise.reject(apiError("NotFound", `nothing at ${path}`)),
  };
  const context: ControllerContext = {
    client: api,
    readPath: async <R>(path: string) => (await extensionServer.read(path)) as R,
    informers,
    clock,
    random,
    log: silentLogger,
    config: { ...defaultConfig, ...config },
    signal: stop.signal,
    recorder: (component) =>
      createEventRecorder({ client: api, clock, log: silentLogger }, { component }),
  };

  for (const one of start) one(context);
  informers.start(stop.signal);

  /** Advances the clock by `deltaMs` and runs everything that is due. */
  const run = async (deltaMs = 50) => {
    for (let i = 0; i < 10; i++) await clock.advanceAsync(deltaMs / 10);
  };

  return { clock, api, context, extensionServer, run, stop };
}
