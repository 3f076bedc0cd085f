import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, Leases } from "@flotilla/api";
import { type Random, seededRandom, silentLogger, sleep } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import type { ApiClient } from "../client.ts";
import { FakeApiClient } from "../fake/index.ts";
import { type ElectionConfig, LeaderElector } from "./elector.ts";

const TIMES = { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 2_000 };
const STEP_MS = 250;

interface NetworkConditions {
  /** Maximum latency of a request or response. */
  delayMs: number;
  /** Fraction of requests and responses that are dropped. */
  loss: number;
}

/**
 * A client whose requests and responses may be delayed or dropped. A dropped response doesn't undo
 * the write.
 */
function slowClient(
  api: FakeApiClient,
  clock: FakeClock,
  random: Random,
  network: () => NetworkConditions,
): ApiClient {
  const networkDelay = async () => {
    const { delayMs, loss } = network();
    // Most are fast, and few take very long.
    await sleep(clock, delayMs * random.next() ** 4);
    if (random.next() < loss) throw apiError("ServiceUnavailable", "connection lost");
  };
  const slow =
    <A extends unknown[], R>(call: (...args: A) => Promise<R>) =>
    async (...args: A): Promise<R> => {
      await networkDelay();
      const reply = await call(...args);
      await networkDelay();
      return reply;
    };
  return {
    get: slow(api.get.bind(api)),
    create: slow(api.create.bind(api)),
    update: slow(api.update.bind(api)),
  } as Partial<ApiClient> as ApiClient;
}

function setup(random: Random) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const leaders = new Set<string>();
  let faults: NetworkConditions = { delayMs: 0, loss: 0 };
  let stop: AbortController;
  let serial = 0;

  /** Runs one process after another. Each exits when it loses the lease or is stopped. */
  const candidate = async (name: string, times: typeof TIMES) => {
    for (;;) {
      const identity = `${name}-${serial++}`;
      const config: ElectionConfig = { namespace: "kube-system", name: "x", identity, ...times };
      const client = slowClient(api, clock, random, () => faults);
      const elector = new LeaderElector({ client, clock, random, log: silentLogger }, config);
      const abortController = new AbortController();
      stop = abortController;

      await elector.run(abortController.signal, async (signal) => {
        leaders.add(identity);
        await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
        // A stopped process may need some time to shut down.
        if (abortController.signal.aborted) await sleep(clock, random.next() * 8_000);
        leaders.delete(identity);
      });
      // A process that hasn't shut down in time is killed.
      leaders.delete(identity);
      await sleep(clock, 1_000 * random.next());
    }
  };

  const change = () => {
    if (random.next() < 0.3) stop.abort();
    faults =
      random.next() < 0.3
        ? { delayMs: 0, loss: 0 }
        : { delayMs: 30_000 * random.next(), loss: random.next() ** 2 };
  };

  const stopFaults = () => {
    faults = { delayMs: 10, loss: 0 };
  };

  return { clock, api, leaders, candidate, change, stopFaults };
}

for (let seed = 1; seed <= 10; seed++) {
  test(`two processes never lead at the same time, however late the server's responses are, seed ${seed}`, async () => {
    const random = seededRandom(seed);
    const { clock, api, leaders, candidate, change, stopFaults } = setup(random);
    void candidate("a", TIMES);
    void candidate("b", TIMES);
    // This one is configured differently, as during an update of the configuration.
    void candidate("c", { leaseDurationMs: 4_000, renewDeadlineMs: 3_000, retryPeriodMs: 500 });
    const advance = async (durationMs: number) => {
      for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += STEP_MS) {
        await clock.advanceAsync(STEP_MS);
        assert.ok(leaders.size <= 1, `${[...leaders].join(" and ")} lead at ${clock.monotonic()}`);
      }
    };
    for (let i = 0; i < 15; i++) {
      change();
      await advance(30_000 * random.next());
    }
    stopFaults();
    await advance(40_000);
    assert.equal(leaders.size, 1, "without faults there is a leader");
    assert.equal(api.all(Leases)[0]!.spec?.holderIdentity, [...leaders][0]);
  });
}
