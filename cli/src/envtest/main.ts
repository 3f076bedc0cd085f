/**
 * `envtest.mjs PARENT_PID COMPONENT FLAGS...` runs a component in this process, for as long as its
 * parent lives. The scripts of `flotilla envtest` start etcd and the API server this way, and the
 * API server's process starts the optional components.
 */
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemRandom } from "@flotilla/process/system-random.ts";
import { getServerFlags, type Plan, planExtras, requestedExtras } from "./extras.ts";

const PARENT_POLL_MS = 200;

const [launcher = "", parent, component = "", ...flags] = process.argv.slice(1);

// envtest puts each server into a process group of its own, so nothing else would stop it after a
// panic, a timeout or Ctrl-C.
setInterval(() => {
  if (process.ppid !== Number(parent)) process.exit(1);
}, PARENT_POLL_MS).unref();

if (component === "kube-apiserver") {
  await runApiServer().catch((error: Error) => fail(error.message));
} else {
  await run(flags);
}

/** Loads the component's bundle, and resolves when it has started. */
function run(args: string[]): Promise<void> {
  process.argv.splice(2, Number.POSITIVE_INFINITY, ...args);
  return createRequire(import.meta.url)(`./${component.replace(/^kube-/, "")}.mjs`).default;
}

async function runApiServer(): Promise<void> {
  // envtest only finds a free port for HTTPS. The default gRPC port would collide between test
  // packages.
  const args = ["--grpc-port=-1", ...flags];
  const extras = requestedExtras(process.env);
  if (!extras) return run(args);

  const server = getServerFlags(flags);
  // envtest deletes its certificate directory, even if it had to kill this process.
  const directory = mkdtempSync(
    join(existsSync(server["cert-dir"]) ? server["cert-dir"] : tmpdir(), "flotilla-envtest-"),
  );
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
  const plan = planExtras(
    { random: systemRandom, readFile: (path) => readFileSync(path, "utf8") },
    extras,
    server,
    directory,
  );
  for (const [path, text] of plan.files) writeFileSync(path, text, { mode: 0o600 });
  await run([...args, ...plan.serverFlags]);
  startComponents(plan);
  if (plan.adminKubeconfig) {
    const { createStorageClass } = await import("./storage-class.ts");
    await createStorageClass(plan.adminKubeconfig);
  }
}

/**
 * Starts the extra components as child processes. If a component exits, so does the API server.
 * Tests then fail at once, instead of waiting for a controller that isn't there.
 */
function startComponents({ components }: Plan): void {
  const children = components.map(({ name, flags }) => {
    const child = spawn(
      process.execPath,
      [...process.execArgv, launcher, String(process.pid), name, ...flags],
      { stdio: "inherit" },
    );
    return child.on("exit", (code, signal) =>
      fail(`${name} exited with ${signal ?? `code ${code}`}`),
    );
  });
  // They have no state to save, and their requests would only delay the API server's shutdown.
  const killAll = () => {
    for (const child of children) child.removeAllListeners("exit").kill("SIGKILL");
  };
  process.on("SIGTERM", killAll).on("SIGINT", killAll).on("exit", killAll);
}

function fail(message: string): never {
  process.stderr.write(`Error: ${message}\n`);
  process.exit(1);
}
