import { builtinDefinitions } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { alwaysAllow } from "../../authz/authorizer.ts";
import { createEndpointResolver } from "../../network/service-resolver.ts";
import type { EtcdStore } from "../../storage/etcd-store.ts";
import { MemoryStore } from "../../storage/testing/memory-store.ts";
import type { ServerContext, SyncedServerContext } from "../context.ts";

/**
 * Creates what the server's own controllers need to run in tests: a fake clock, a store in memory,
 * and no admission.
 */
export function serverFixture() {
  const clock = new FakeClock();
  const store = new MemoryStore();
  const ctx = {
    clock,
    random: seededRandom(1),
    log: silentLogger,
    definitions: builtinDefinitions(),
    store: store as unknown as EtcdStore,
    authorizer: { ...alwaysAllow }, // tests may replace its decisions
    admission: {
      mutate: async () => {},
      validate: async () => {},
      close() {},
    } as unknown as ServerContext["admission"],
    hooks: new Map(),
    resolveService: createEndpointResolver(store, seededRandom(1)),
    minRequestTimeoutSeconds: 1,
  } satisfies ServerContext as ServerContext as SyncedServerContext; // the caches of this store are always filled

  /**
   * Advances the clock by `deltaMs` in small steps, so that pending storage requests complete in
   * between.
   */
  const run = async (deltaMs: number) => {
    for (let step = 0; step < 20; step++) {
      await clock.advanceAsync(deltaMs / 20);
      for (let tick = 0; tick < 10; tick++) await new Promise(setImmediate);
    }
  };

  return { clock, store, ctx, run, stop: new AbortController() };
}
