// Without root, cgroups come from the user's systemd instance, as a transient scope with
// Delegate=yes. Rootless Podman does the same. See https://systemd.io/CGROUP_DELEGATION and
// org.freedesktop.systemd1(5).
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type Clock, Mutex, unlessErrorCode, waitFor } from "@flotilla/base";
import { capture, run } from "@flotilla/process/command.ts";

const ROOT = "/sys/fs/cgroup";
const CONTROLLERS = ["cpu", "memory"];
/**
 * The child cgroup of the scope in which the node agents run. A cgroup that enables controllers for
 * its children can't contain processes itself.
 */
const AGENTS = "agents";
const MANAGER = [
  "org.freedesktop.systemd1",
  "/org/freedesktop/systemd1",
  "org.freedesktop.systemd1.Manager",
];
const TIMEOUT_MS = 60_000;
const POLL_MS = 10;

/**
 * Whether systemd can delegate a cgroup with CPU and memory limits to a user, or what is missing.
 */
export type Delegation =
  "available" | "no-cgroup-v2" | "no-user-instance" | "no-user-bus" | "no-controllers";

export const DELEGATION_PROBLEMS: Record<Exclude<Delegation, "available">, string> = {
  "no-cgroup-v2": "only root can create cgroups on a host with cgroup v1",
  "no-user-instance": "this user has no systemd instance, which could delegate a cgroup",
  "no-user-bus": "this user has no D-Bus session, through which systemd could delegate a cgroup",
  "no-controllers": "systemd doesn't delegate the cpu and memory controllers to users",
};

const read = (file: string) =>
  unlessErrorCode(["ENOENT", "ENODEV", "ESRCH"], () => readFileSync(file, "utf8").trim());
const runtimeDir = () => `/run/user/${process.getuid?.()}`;

/**
 * Checks whether systemd can delegate a cgroup with CPU and memory limits to this user.
 * @param scope the cgroup of a scope, which needn't exist: USER_INSTANCE/SLICE/UNIT
 */
export function inspectDelegation(
  scope: string,
  root = ROOT,
  bus = join(runtimeDir(), "bus"),
): Delegation {
  if (!existsSync(join(root, "cgroup.controllers"))) return "no-cgroup-v2";
  const delegated = read(join(root, dirname(dirname(scope)), "cgroup.controllers"))?.split(" ");
  if (!delegated) return "no-user-instance";
  if (!existsSync(bus)) return "no-user-bus";
  return CONTROLLERS.every((name) => delegated.includes(name)) ? "available" : "no-controllers";
}

/**
 * The scope that contains a cluster's node agents, and everything that they start. It starts with
 * its first process, and systemd removes it with its last. The kernel only lets a user move
 * processes within the user's own cgroups, so systemd has to move each agent there.
 */
export class UserScope {
  private readonly cgroup: string;
  private readonly clock: Clock;
  private readonly mutex = new Mutex();

  /** @param cgroup the scope's cgroup, in the form USER_INSTANCE/SLICE/UNIT */
  constructor(cgroup: string, clock: Clock) {
    this.cgroup = cgroup;
    this.clock = clock;
  }

  /**
   * Moves a process into the scope, unless it is there or delegation isn't available.
   * @throws Error if systemd refuses
   */
  add(pid: number): Promise<void> {
    return this.mutex.runExclusive(async () => {
      if (inspectDelegation(this.cgroup) !== "available" || isIn(pid, `${this.cgroup}/${AGENTS}`)) {
        return;
      }
      if (!read(join(ROOT, this.cgroup, "cgroup.events"))?.includes("populated 1")) {
        await this.start(pid);
      }
      mkdirSync(join(ROOT, this.cgroup, AGENTS), { recursive: true });
      await callSystemd(
        "AttachProcessesToUnit",
        "ssau",
        basename(this.cgroup),
        `/${AGENTS}`,
        1,
        pid,
      );
    });
  }

  /** Stops the scope if it exists, which terminates its processes. */
  async stop(): Promise<void> {
    if (!existsSync(join(ROOT, this.cgroup))) return;
    // This fails if systemd has removed the scope meanwhile.
    await capture(userCommand("systemctl", "stop", basename(this.cgroup)), {
      timeoutMs: TIMEOUT_MS,
    });
  }

  private async start(pid: number): Promise<void> {
    await this.stop(); // systemd may not have noticed yet that the previous one is empty
    const unit = basename(this.cgroup);
    const properties = [
      ["Description", "s", "Nodes of a Flotilla cluster"],
      ["Slice", "s", basename(dirname(this.cgroup))],
      ["Delegate", "b", "true"],
      ["CollectMode", "s", "inactive-or-failed"],
      ["PIDs", "au", 1, pid],
    ];

    await callSystemd(
      "StartTransientUnit",
      "ssa(sv)a(sa(sv))",
      unit,
      "fail",
      properties.length,
      ...properties.flat(),
      0,
    );

    // The call only queues a job.
    const polling = { timeoutMs: TIMEOUT_MS, intervalMs: POLL_MS };
    if (!(await waitFor(this.clock, polling, () => isIn(pid, this.cgroup)))) {
      throw new Error(`systemd did not start ${unit}; see: journalctl --user --unit ${unit}`);
    }
  }
}

const isIn = (pid: number, cgroup: string): boolean =>
  read(`/proc/${pid}/cgroup`)?.split("\n").includes(`0::/${cgroup}`) ?? false;

/**
 * Returns the command line of a systemd tool for the user's instance. It sets XDG_RUNTIME_DIR,
 * because flotillad doesn't have the environment of a login session.
 */
const userCommand = (program: string, ...args: string[]) => [
  "env",
  `XDG_RUNTIME_DIR=${runtimeDir()}`,
  program,
  "--user",
  ...args,
];

const callSystemd = (
  method: string,
  signature: string,
  ...args: (string | number)[]
): Promise<string> =>
  run(userCommand("busctl", "call", ...MANAGER, method, signature, ...args.map(String)), {
    timeoutMs: TIMEOUT_MS,
  });
