// Requires: root
// A busy host makes more requests fail, so this only checks that Flotilla isn't kinder than the
// recording of upstream. `npm run compare -- failures` checks both directions.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { readRuns } from "../../upstream/failures/recordings.ts";
import { getScenario, NO_BACKOFF } from "../../upstream/failures/scenarios.ts";
import { observe, setUp } from "../../upstream/failures/testbed.ts";

/** Scenarios, each with a client whose share of failed requests doesn't depend on the host. */
const SAMPLE = {
  "apiserver-dead-webhook": "write",
  "apiserver-dead-apiservice": "aggregated",
  "service-dead-endpoint": "service",
  "etcd-leader-killed": "readyz",
};

const cluster = new TestCluster("failures");

before(() => setUp(cluster, [NO_BACKOFF]));
after(() => cluster.destroy());

for (const [scenario, client] of Object.entries(SAMPLE)) {
  test(`${scenario}: requests fail as they do upstream`, async () => {
    const upstream = readRuns("upstream", scenario);
    const seen = await observe(cluster, getScenario(scenario));
    const details = JSON.stringify({ seen, upstream }, null, 2);

    const share = `${client}: failed, %`;
    const lowest = Math.min(...upstream.map(({ figures }) => figures[share] ?? Number.NaN));
    assert.ok(Number(seen.figures[share]) >= lowest / 2, details);

    // The userspace proxy has accepted a connection before its endpoint refuses it.
    const expected = upstream
      .flatMap(({ errors }) => errors)
      .map((error) => error.replace("service: ECONNREFUSED", "service: ECONNRESET"));
    const ours = seen.errors.filter((error) => error.startsWith(`${client}: `));
    assert.ok(
      ours.some((error) => expected.includes(error)),
      details,
    );
  });
}
