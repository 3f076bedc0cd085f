import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmdirSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "@flotilla/testing";
import { ok, ROOT, type RunOptions, run } from "../../support/run.ts";

const BINARIES = [
  "dockerd",
  "docker",
  "docker-compose",
  "unshare",
  "nsenter",
  "ip",
  "chromium",
  "busybox",
];
const FORWARD = join(ROOT, "tests/e2e/engine/forward.ts");
const CGROUPS = "/sys/fs/cgroup";

/** Returns why a second engine can't be started here, or undefined. */
export function skipReason(): string | undefined {
  if (process.getuid?.() !== 0) return "a Docker engine of its own needs root";
  const dirs = (process.env["PATH"] ?? "").split(":");
  const missing = BINARIES.filter((name) => !dirs.some((dir) => existsSync(join(dir, name))));
  return missing.length > 0 ? `${missing.join(", ")} can't be found` : undefined;
}

/**
 * A Docker engine that is isolated like Docker Desktop's, in its own mount, PID and network
 * namespaces. The client has Docker's socket and the published ports on 127.0.0.1, and no route to
 * anything else.
 */
export class Engine {
  readonly dir = mkdtempSync(join(tmpdir(), "flotilla-engine-"));
  private readonly cgroup = `flotilla-engine-${process.pid}`;
  /** The value of DOCKER_HOST with which this engine is used. */
  readonly host = `unix://${join(this.dir, "docker.sock")}`;
  private readonly children: ChildProcess[] = [];
  private client: ChildProcess | undefined;

  async start(ports: readonly string[]): Promise<void> {
    const data = join(this.dir, "data");
    mkdirSync(data);

    // The engine must not see the client's files. /run has the socket of the host's own engine.
    const hidden = ["/run", ROOT, homedir()].map((path) => `mount -t tmpfs none '${path}'`);
    const flags = [
      `--host=${this.host}`,
      `--data-root=${data}`,
      "--exec-root=/run/engine",
      "--pidfile=/run/engine.pid",
      "--log-level=error",
    ];
    const cgroups = [`--cgroup-parent=/${this.cgroup}`, "--exec-opt=native.cgroupdriver=cgroupfs"];
    const script = [
      "cd /",
      "ip link set lo up",
      ...hidden,
      `exec dockerd ${[...flags, ...cgroups].join(" ")}`,
    ].join(" && ");

    const engine = this.spawn([
      "unshare",
      "--mount",
      "--net",
      "--pid",
      "--kill-child",
      "--mount-proc",
      "sh",
      "-c",
      script,
    ]);
    this.client = this.spawn([
      "unshare",
      "--net",
      "sh",
      "-c",
      "ip link set lo up && exec sleep infinity",
    ]);
    await eventually("the engine responds", () => this.run("docker", ["version"]));

    const forward = (child: ChildProcess, side: string) =>
      this.spawn([
        ...buildNsenterPrefix(child),
        process.execPath,
        FORWARD,
        side,
        this.dir,
        ...ports,
      ]);
    forward(engine, "connect");
    forward(this.client, "listen");
  }

  /**
   * Runs a command in the client's network namespace.
   * @throws Error if it fails
   */
  run(command: string, args: string[], options: RunOptions = {}): Promise<string> {
    const env = { DOCKER_HOST: this.host, HOME: this.dir, ...options.env };
    const [program, ...nsenterArgs] = buildNsenterPrefix(this.client!);
    return ok(program!, [...nsenterArgs, command, ...args], { ...options, env });
  }

  /** Writes a wrapper script that runs a binary in the client's network namespace. */
  wrapper(program: string): string {
    const file = join(this.dir, "wrapper");
    writeFileSync(
      file,
      `#!/bin/sh\nexec ${buildNsenterPrefix(this.client!).join(" ")} ${program} "$@"\n`,
      { mode: 0o755 },
    );
    return file;
  }

  /** Kills all processes, and removes the engine's files. */
  async stop(): Promise<void> {
    await Promise.all(
      this.children.map((child) => {
        const exited = new Promise((resolve) => child.once("close", resolve));
        return child.kill("SIGKILL") && exited;
      }),
    );
    for (const hierarchy of [CGROUPS, ...readdirSync(CGROUPS).map((name) => join(CGROUPS, name))]) {
      removeCgroup(join(hierarchy, this.cgroup));
    }
    // The engine's mounts disappear shortly after its processes exit.
    await eventually(
      "its files can be removed",
      async () => (await run("rm", ["-rf", this.dir])).code === 0,
    );
  }

  private spawn([program, ...args]: string[]): ChildProcess {
    const child = spawn(program!, args, { stdio: ["ignore", "ignore", "inherit"] });
    this.children.push(child);
    return child;
  }
}

const buildNsenterPrefix = ({ pid }: ChildProcess): string[] => [
  "nsenter",
  `--net=/proc/${pid}/ns/net`,
];

function removeCgroup(path: string): void {
  if (!existsSync(path)) return;
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    if (entry.isDirectory()) removeCgroup(join(path, entry.name));
  }
  try {
    rmdirSync(path);
  } catch {
    // a process in it is still exiting; the empty cgroup is harmless
  }
}
