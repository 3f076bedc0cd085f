// Usage: npm run bench -- NAME. Runs tests/perf/bench/NAME.ts and prints its results as one line of
// JSON.
import { buildComponents, exitWithUsage, flushAndExit, loadMain } from "../lib/command.ts";

/** The other files in the directory are helpers. */
const BENCHMARKS = [
  "boot",
  "compose",
  "temporary-cluster",
  "chaos",
  "http-load",
  "idle",
  "pods",
  "herd",
  "images",
  "failover",
  "snapshot",
  "proxy",
  "ingress",
  "dns",
  "api",
  "api-churn",
  "request-cost",
  "etcd",
  "etcd-election",
  "stability",
  "workloads",
  "scale",
  "page",
  "playground",
];

const [name = "", ...args] = process.argv.slice(2);
if (!BENCHMARKS.includes(name)) {
  exitWithUsage(`usage: npm run bench -- NAME\nbenchmarks: ${BENCHMARKS.join(", ")}`);
}
// Clusters run the bundles, so without a build the benchmark could measure outdated code.
buildComponents();
const benchmark = await loadMain<Record<string, unknown>>(`tests/perf/bench/${name}.ts`);
console.log(JSON.stringify({ bench: name, ...(await benchmark(args)) }));
flushAndExit(0);
