import assert from "node:assert/strict";
import { test } from "node:test";
import { ServiceCIDRs } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { LocalRanges } from "./local-ranges.ts";

test("the CIDRs of all ServiceCIDRs are routed locally while those exist", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const informers = createInformerFactory({
    client: api,
    clock,
    random: seededRandom(1),
    log: silentLogger,
  });

  const commands: string[] = [];
  const add = async (range: string) => void commands.push(`add ${range}`);
  const remove = async (range: string) => void commands.push(`remove ${range}`);
  const stop = new AbortController();
  await new LocalRanges(
    { log: silentLogger, ranges: informers.informer(ServiceCIDRs), add, remove },
    ["10.96.0.0/12"],
  ).start();
  informers.start(stop.signal);

  const range = (name: string, ...cidrs: string[]) =>
    api.create(ServiceCIDRs, { metadata: { name }, spec: { cidrs } });
  await range("kubernetes", "10.96.0.0/12");
  await range("more", "10.7.0.0/16", "fd00::/64");
  await clock.advanceAsync(1_000);

  await api.delete(ServiceCIDRs, "more");
  await clock.advanceAsync(1_000);
  assert.deepEqual(commands, ["add 10.96.0.0/12", "add 10.7.0.0/16", "remove 10.7.0.0/16"]);
  stop.abort();
});
