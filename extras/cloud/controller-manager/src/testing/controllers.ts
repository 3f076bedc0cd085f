import { Events } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createEventRecorder, createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { type CloudController, type CloudManagerConfig, defaultConfig } from "../context.ts";
import { FakeCloud } from "./cloud.ts";

/** Starts controllers with a fake clock, a fake API client and a fake cloud. */
export function startControllers(
  start: readonly CloudController["start"][],
  config: Partial<CloudManagerConfig> = {},
) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const cloud = new FakeCloud();
  const stop = new AbortController();
  const deps = { client: api, clock, random: seededRandom(7), log: silentLogger };
  const informers = createInformerFactory(deps);
  const recorder = (component: string) => createEventRecorder(deps, { component });
  for (const one of start) {
    one({
      ...deps,
      cloud,
      informers,
      recorder,
      config: { ...defaultConfig, ...config },
      signal: stop.signal,
    }).start(stop.signal);
  }
  informers.start(stop.signal);
  const run = async (deltaMs = 50) => {
    for (let i = 0; i < 10; i++) await clock.advanceAsync(deltaMs / 10);
  };
  const events = () => api.all(Events).map(({ reason, message }) => `${reason}: ${message}`);
  return { clock, api, cloud, run, stop, events };
}
