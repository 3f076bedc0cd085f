// Usage: npm run bench -- NAME. Runs tests/perf/bench/NAME.ts and prints its figures as one line of JSON.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { NODE, npmInstall, ROOT, run } from "./prepare.mjs";

const folder = join(ROOT, "tests/perf/bench");
/** Names of the benchmarks. The other files in the folder are their helpers. */
const names = [
  "boot",
  "chaos",
  "idle",
  "pods",
  "herd",
  "images",
  "failover",
  "proxy",
  "ingress",
  "dns",
  "api",
  "api-churn",
  "request-cost",
  "store",
  "stability",
  "workloads",
  "page",
  "site",
];
const [name, ...args] = process.argv.slice(2);
if (!names.includes(name)) {
  console.error(`usage: npm run bench -- NAME\nbenchmarks: ${names.join(", ")}`);
  process.exit(2);
}
npmInstall((text) => console.error(text));
// Clusters run what was built last. Without this, a benchmark could measure sources from before the last change.
run(NODE, ["tools/build.mjs"]);
const script = `const bench = (await import(${JSON.stringify(join(folder, `${name}.ts`))})).default; const figures = await bench(${JSON.stringify(args)}); process.stdout.write(JSON.stringify({ bench: ${JSON.stringify(name)}, ...figures }) + "\\n"); process.exit(0);`;
const result = spawnSync(NODE, ["--input-type=module", "-e", script], { cwd: ROOT, stdio: ["ignore", "inherit", "inherit"] });
process.exit(result.status ?? 1);
