// `npm test -- --labs [LAB...]` creates a cluster, plays all labs or the given
// ones, and deletes the cluster. --in-browser uses the playground's cluster, in Node.js or, with --chromium
// or --firefox, in a real browser.
// --in-docker uses a cluster in Docker Compose.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { helm } from "@flotilla/testing/clients.ts";
import { buildComponents, type Log } from "../lib/command.ts";
import { installClusterTools } from "../lib/host.ts";
import { ROOT } from "../lib/repository.ts";

const RUNNERS: Record<string, string> = {
  "--in-browser": "learn/playground/src/testing/play-labs.ts",
  "--in-docker": "tests/e2e/compose/play-labs.ts",
};

const runScript = (path: string, args: string[]): number =>
  spawnSync(process.execPath, [path, ...args], { stdio: "inherit", cwd: ROOT }).status ?? 1;

/** `npm test -- --drills` proves causes in the playground's cluster. Returns the exit code. */
export const testDrills = (args: string[]): number =>
  runScript("learn/playground/src/testing/prove-drills.ts", args);

/** Returns the exit code. */
export function testLabs(args: string[], log: Log): number {
  const runner = RUNNERS[args[0] ?? ""];
  if (runner) return runScript(runner, args.slice(1));
  installClusterTools(log);
  buildComponents();

  const home = mkdtempSync(join(tmpdir(), "flotilla-labs-"));
  const env = {
    ...process.env,
    FLOTILLA_HOME: home,
    KUBECONFIG: join(home, "kubeconfig"),
    // The pinned Helm only exists for amd64. Elsewhere, the lab that needs it says so.
    ...(process.arch === "x64" && { PATH: `${process.env["PATH"]}:${dirname(helm())}` }),
  };
  const flotilla = (...command: string[]) =>
    spawnSync(join(ROOT, "flotilla"), [...command, "--name", "labs"], { stdio: "inherit", env })
      .status ?? 1;
  try {
    return (
      flotilla("up", "--workers", "2", "--failover", "fast") || flotilla("lab", "test", ...args)
    );
  } finally {
    flotilla("down");
    rmSync(home, { recursive: true, force: true });
  }
}
