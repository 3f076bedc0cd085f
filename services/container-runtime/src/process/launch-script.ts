import { type NonEmpty, shellQuote } from "@flotilla/base";

/**
 * The input for the shell scripts that start a container. The chain is, with optional steps in brackets:
 * 1. `[nsenter into the pod] sh run` joins the cgroup and execs the next step.
 * 2. `[unshare --pid] sh wait` is the wrapper. It forks the next step and records its exit code, even if the runtime is down.
 * 3. `[script for a terminal] sh` reports its PID and execs the next step.
 * 4. `start` sets up the rootfs, enters it, drops privileges, and execs the command.
 *
 * These are all node binaries, so they run with the node's environment. Only `start` has the container's, and passes it to the command.
 *
 * `start` is a launcher that @flotilla/linux/launcher builds for each container. Fd 3 reports to the runtime: either a line "main <stat
 * line>" after setup, or an error message. After that line, only `start` writes there if it fails. Fd 5 holds the container's stderr until
 * then. With a terminal it is unused, because stderr is the terminal. `unshare --fork` isn't used, because it exits with 1 if its child is
 * killed by SIGKILL (util-linux 2.38).
 */
export interface LaunchPlan {
  dir: string; // the container's state directory
  runtimePidFile: string; // the runtime's PID file
  tools: Record<"unshare" | "nsenter" | "script", string>;
  cgroups: string[];
  oom_score_adj: number;
  tty: boolean;
  workdir: string;
  /** Whether the container runs in the node's namespaces and file system, as the system components do. */
  plain: boolean;
  /** The file of the node's PID namespace, which the runtime is not in, or "" if there is none. */
  nodePidNamespace: string;
  /** The pod's namespaces that the container joins. `path` is /proc/PID/ns/<kind>. */
  join: { kind: "net" | "uts" | "ipc" | "pid"; path: string }[];
  ownPidNamespace: boolean;
}

export interface LaunchScripts {
  /** The binary to start and its first arguments. The caller appends `<dir>/run` and the container's command line. */
  prefix: NonEmpty<string>;
  run: string;
  wait: string;
  /** The script that a shell below script(1) runs if the container has a terminal. */
  terminal: string;
}

export function launchScripts(plan: LaunchPlan, argv: string[]): LaunchScripts {
  const child = plan.plain ? plainChild(plan) : isolatedChild(plan);
  const terminal = `set -- ${argv.map(shellQuote).join(" ")}\n${child}\n`;
  const start = plan.tty ? `exec ${plan.tools.script} -qefc ${shellQuote(`. ${shellQuote(`${plan.dir}/terminal`)}`)} /dev/null` : child;
  const record = `c=$?\nprintf '%s\\n' "$c" > ${shellQuote(`${plan.dir}/exit`)}`;
  // If the runtime is down, the last output would be lost with this shell, because no other process has the pipes open. So it stops itself
  // until the next runtime sends SIGCONT.
  const keep = `{ read -r a < ${shellQuote(plan.runtimePidFile)} && read -r _ _ state _ < "/proc/$a/stat" && [ "$state" != Z ]; } || kill -STOP $$`;
  // When a plain container exits, the processes left in its process group are killed here. Otherwise the teardown of the PID namespace does
  // this. The wrapper shell prints nothing, because its messages ("Killed") would go to a pipe that is no longer read.
  const wait = ["exec 2>/dev/null", `( exec 2>&3\n${start}\n)`, record, plan.plain ? "kill -KILL 0" : keep].join("\n");
  const enter = [
    ...(plan.plain ? [] : plan.join).filter((ns) => ns.kind !== "pid").map((ns) => `--${ns.kind}=${ns.path}`),
    ...(plan.nodePidNamespace ? [`--pid=${plan.nodePidNamespace}`] : []),
  ];
  return {
    prefix: enter.length === 0 ? ["/bin/sh"] : [plan.tools.nsenter, ...enter, "--", "/bin/sh"],
    run: [...limits(plan), "exec 5>&2 2>&3", execWrapper(plan)].join("\n"),
    wait,
    terminal,
  };
}

function limits(plan: LaunchPlan): string[] {
  const lines = plan.cgroups.map((directory) => `{ echo $$ > ${shellQuote(`${directory}/cgroup.procs`)}; } 2>/dev/null || :`);
  if (plan.oom_score_adj !== 0) lines.push(`{ echo ${plan.oom_score_adj} > /proc/self/oom_score_adj; } 2>/dev/null || :`);
  return lines;
}

function execWrapper(plan: LaunchPlan): string {
  const wait = shellQuote(`${plan.dir}/wait`);
  // The first child after unshare --pid becomes PID 1 of the namespace, so all other helpers have to run before.
  return plan.ownPidNamespace ? `exec ${plan.tools.unshare} --pid -- /bin/sh ${wait} "$@"` : `. ${wait}`;
}

/** With a terminal, stderr is that terminal already. Programs such as bash would not be interactive otherwise. */
const reportMain = ({ dir, tty }: LaunchPlan) =>
  `read -r l < /proc/self/stat; printf '%s\\n' "$l" > ${shellQuote(`${dir}/main`)}; printf 'main %s\\n' "$l" >&3; exec ${tty ? "" : "2>&5 "}5>&-`;

function plainChild(plan: LaunchPlan): string {
  // Processes look up their own and their children's PIDs in /proc, so it has to match their PID namespace.
  const mountProc = `${plan.tools.unshare} --mount --propagation unchanged --mount-proc -- `;
  return `cd ${shellQuote(plan.workdir)} && ${reportMain(plan)}; exec ${plan.nodePidNamespace ? mountProc : ""}${shellQuote(`${plan.dir}/start`)} "$@"`;
}

function isolatedChild(plan: LaunchPlan): string {
  const pid = plan.join.find((ns) => ns.kind === "pid");
  const text = ["set -e", reportMain(plan), `exec ${shellQuote(`${plan.dir}/start`)} "$@"`].join("\n");
  return pid ? `exec ${plan.tools.nsenter} --pid=${pid.path} -- /bin/sh -c ${shellQuote(text)} sh "$@"` : text;
}
