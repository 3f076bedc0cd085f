// Usage: npm run labs [-- LAB …]. Starts a cluster, plays the solutions of all labs or of those named, and removes the cluster.
// With --in-browser, it is the cluster of a browser's tab, in a process of its own, or in a real browser with --chromium or --firefox.
// With --in-docker, it is a cluster in a container.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NODE, npmInstall, ROOT, run, systemPackages } from "./prepare.mjs";

const say = (text) => console.log(`\n=== ${text}`);
npmInstall(say);
const ELSEWHERE = { "--in-browser": "learn/playground/src/testing/play-labs.ts", "--in-docker": "tests/e2e/compose/play-labs.ts" };
const program = ELSEWHERE[process.argv[2]];
if (program) process.exit(spawnSync(NODE, [program, ...process.argv.slice(3)], { stdio: "inherit", cwd: ROOT }).status ?? 1);
systemPackages(say);
run(NODE, ["tools/build.mjs"]);

const home = mkdtempSync(join(tmpdir(), "flotilla-labs-"));
const env = { ...process.env, FLOTILLA_HOME: home, KUBECONFIG: join(home, "kubeconfig") };
const flotilla = (...args) => spawnSync(join(ROOT, "flotilla"), [...args, "--name", "labs"], { stdio: "inherit", env }).status ?? 1;
let code = 1;
try {
  code = flotilla("up", "--workers", "2", "--failover", "fast") || flotilla("lab", "test", ...process.argv.slice(2));
} finally {
  flotilla("down");
  rmSync(home, { recursive: true, force: true });
}
process.exit(code);
