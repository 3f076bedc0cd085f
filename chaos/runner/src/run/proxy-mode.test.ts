import assert from "node:assert/strict";
import { test } from "node:test";
import { toHtml } from "../report/html.ts";
import { toJson, toJUnit } from "../report/machine-readable.ts";
import { toMarkdown } from "../report/markdown.ts";
import { summary } from "../report/text.ts";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";

const physicalmachineChaos = { action: "pause", mode: "one", address: ["worker1"] };
const faults = {
  entry: "pause",
  templates: [
    { name: "pause", templateType: "PhysicalMachineChaos", deadline: "1s", physicalmachineChaos },
  ],
};
const spec = { faults, load: [{ name: "web", http: { url: "http://10.96.0.5/" } }] };
const CAVEAT = /went through the userspace proxy/;

test("each format says next to the verdict what the userspace proxy changes", async () => {
  const outcome = await new SimulatedCluster().run(spec);

  assert.match(summary(outcome).split("\n")[1]!, CAVEAT);
  assert.match(toMarkdown(outcome, []).split("\n\n")[1]!, CAVEAT);
  assert.match(toHtml(outcome, [], "").split("</header>")[0]!, CAVEAT);
  assert.match(toJUnit(outcome).split('name="verdict"')[1]!, CAVEAT);
  assert.match(JSON.parse(toJson(outcome, "")).caveat, CAVEAT);
});

test("an experiment that only uses the API has no such caveat", async () => {
  assert.doesNotMatch(summary(await new SimulatedCluster().run({ faults })), CAVEAT);
});

test("an experiment gets nftables for its duration", async () => {
  const cluster = new SimulatedCluster();
  const modes: string[] = [];
  cluster.onFault = () => modes.push(cluster.proxyMode);
  const report = summary(await cluster.run({ ...spec, proxyMode: "nftables" }));

  assert.deepEqual([...modes, cluster.proxyMode], ["nftables", "userspace"]);
  assert.match(report, /Proxy mode: nftables/);
  assert.doesNotMatch(report, CAVEAT);
});

for (const cause of ["interrupt", "holdLost"] as const) {
  test(`after ${cause}, the experiment is aborted and the mode is restored`, async () => {
    const cluster = new SimulatedCluster();
    cluster.onFault = () => cluster[cause].abort(new Error(cause));
    const { verdict } = await cluster.run({ ...spec, proxyMode: "nftables" });

    assert.deepEqual([verdict, cluster.proxyMode], ["aborted", "userspace"]);
  });
}
