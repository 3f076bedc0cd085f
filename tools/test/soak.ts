// Usage: npm run soak -- NAME [OPTIONS]. Runs tests/perf/soak/NAME.ts, and fails if it finds a
// violation.
import {
  buildComponents,
  exitWithUsage,
  flushAndExit,
  logToStderr,
  runMain,
} from "../lib/command.ts";
import { installClusterTools } from "../lib/host.ts";

const SOAK_TESTS = ["etcd", "cluster", "leaks", "tab"];
const USAGE = `usage: npm run soak -- etcd [--minutes N] [--seed N] [--members N] [--report PATH]
       npm run soak -- cluster [--minutes N] [--seed N] [--report DIRECTORY] [--keep]
       npm run soak -- leaks [--pods N] [--containers N] [--events N] [--leader-changes N] [--connections N] [--rounds N] [--report PATH] [--keep]
       npm run soak -- tab [--minutes N] [--speed N] [--firefox]`;

const [name = "", ...args] = process.argv.slice(2);
if (!SOAK_TESTS.includes(name)) exitWithUsage(USAGE);
if (name === "cluster" || name === "leaks") {
  installClusterTools(logToStderr);
  buildComponents();
}
flushAndExit(await runMain(`tests/perf/soak/${name}.ts`, args));
