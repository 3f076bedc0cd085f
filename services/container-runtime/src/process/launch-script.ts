import { type NonEmpty, shellQuote } from "@flotilla/base";
import { tool } from "@flotilla/cri";
import type { ProcessInput } from "./spec/input.ts";
import type { ContainerRecord } from "./state.ts";

/**
 * The input for a container's monitor, a shell that does the job of containerd's shim: it records
 * the exit code even if the runtime is down. The processes are:
 *
 *     sh, the monitor → crun → the container's command
 *
 * crun and its children are in the container's cgroups. A plain container has no crun. The
 * monitor's child reports on fd 3 with a line "main <stat line>" before it execs, or with an error
 * message. Fd 5 holds the container's stderr until then.
 */
export interface LaunchPlan extends Limits {
  dir: string; // the container's state directory
  runtimePidFile: string;
  /**
   * Whether the container runs in the node's namespaces and file system, as the system components
   * do.
   */
  plain: boolean;
  /** Whether a plain container has a terminal. */
  terminal: boolean;
  /** crun, or the command of a plain container. */
  command: readonly string[];
}

/**
 * Returns the scripts to write into the state directory, by their names, and the command that runs
 * them.
 */
export function launchScripts(plan: LaunchPlan): {
  argv: NonEmpty<string>;
  scripts: Record<string, string>;
} {
  const file = (name: string) => shellQuote(`${plan.dir}/${name}`);
  const child = execChild(plan);
  const start = plan.terminal
    ? `exec ${tool("script")} -qefc ${shellQuote(`. ${file("terminal")}`)} /dev/null`
    : child;
  // If the runtime is down, the last output would be lost with this shell, because no other process
  // has the pipes open. So it stops itself until the next runtime sends SIGCONT.
  const keep = `{ read -r a < ${shellQuote(plan.runtimePidFile)} && read -r _ _ state _ < "/proc/$a/stat" && [ "$state" != Z ]; } || kill -STOP $$`;
  const monitor = [
    "exec 5>&2 2>/dev/null", // its own messages ("Killed") are not the container's
    `( exec 2>&3\n${[...applyLimits(plan), start].join("\n")}\n)`,
    `echo $? > ${file("exit")}`,
    // A plain container has no PID namespace whose teardown would kill the processes that it leaves
    // behind.
    plan.plain ? "kill -KILL 0" : keep,
  ];
  return {
    argv: ["/bin/sh", `${plan.dir}/monitor`],
    scripts: { monitor: monitor.join("\n"), ...(plan.terminal ? { terminal: child } : {}) },
  };
}

function execChild({ terminal, command }: LaunchPlan): string {
  // With a terminal, stderr is that terminal already.
  const descriptors = `${terminal ? "" : "2>&5 "}5>&- 3>&-`;
  return `read -r l < /proc/self/stat; printf 'main %s\\n' "$l" >&3\n${execLine(command)} ${descriptors}`;
}

export const execLine = (argv: readonly string[]): string =>
  `exec ${argv.map(shellQuote).join(" ")}`;

/**
 * What applies to all processes of a container, including the processes that `kubectl exec` starts.
 */
export interface Limits {
  cgroups: readonly string[];
  oom_score_adj: number;
}

export const getLimits = ({ cgroups, config }: ContainerRecord): Limits => ({
  cgroups,
  oom_score_adj: config.linux?.resources?.oomScoreAdj ?? 0,
});

/** Returns the lines that apply them to a shell. The PID 0 means the writer. */
export const applyLimits = ({ cgroups, oom_score_adj }: Limits): string[] => [
  ...cgroups.map(
    (directory) => `{ echo 0 > ${shellQuote(`${directory}/cgroup.procs`)}; } 2>/dev/null`,
  ),
  ...(oom_score_adj === 0
    ? []
    : [`{ echo ${oom_score_adj} > /proc/self/oom_score_adj; } 2>/dev/null`]),
];

/**
 * Returns the prefix that gives a command a container's environment. It is only for containers that
 * are root on the node anyway: LD_PRELOAD would run the pod's code in the node's binaries.
 */
export const withEnvironment = (env: ProcessInput["env"], cwd: string): string[] => [
  tool("env"),
  "--ignore-environment",
  `--chdir=${cwd}`,
  "--",
  ...Object.entries(env).map(([name, value]) => `${name}=${value}`),
];

/**
 * Returns the command of a plain container. It only switches its user, if the pod specifies one.
 */
export function plainCommand({ env, cwd, user, security, args }: ProcessInput): string[] {
  const groups = user.groups.length > 0 ? `--groups=${user.groups.join(",")}` : "--clear-groups";
  return [
    ...withEnvironment(env, cwd),
    tool("setpriv"),
    ...(user.uid === 0 ? [] : [`--reuid=${user.uid}`, `--regid=${user.gid}`, groups]),
    ...(security?.noNewPrivs ? ["--no-new-privs"] : []),
    "--",
    ...args,
  ];
}
