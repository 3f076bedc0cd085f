import { shellQuote } from "@flotilla/base";

/**
 * Everything that the shell scripts for the start of a container depend on. Parts in brackets are only used if they are needed:
 *
 *   [nsenter into the pod] sh run         joins the cgroup, and becomes
 *     [unshare --pid] sh wait             records the command's exit code, even if the adapter has ended
 *       └─ [script for a terminal] sh     reports its process, and becomes
 *            start                        makes the root folder, enters it, gives up rights, and becomes the command
 *
 * All of these are the machine's programs, so they run with the machine's environment. Only `start` has that of the container, and gives it
 * to the command.
 *
 * `start` is a program that @flotilla/linux/launcher builds for each container. File descriptor 3 reports to the adapter: either a line
 * "main <stat line>" after the set-up, or an error message. After that line, only `start` writes there if it fails. Descriptor 5
 * keeps the container's stderr until then. With a terminal it isn't used, because stderr is the terminal. `unshare --fork` isn't used,
 * because it ends with 1 if its child is killed by SIGKILL (util-linux 2.38).
 */
export interface LaunchPlan {
  dir: string; // the container's state folder
  adapterPid: string; // the file with the number of the adapter's process
  tools: Record<"unshare" | "nsenter" | "script", string>;
  cgroups: string[];
  oom_score_adj: number;
  tty: boolean;
  workdir: string;
  /** Whether the container runs in the machine's own namespaces and file system, as the system's components do. */
  plain: boolean;
  /** The file of the machine's own process namespace, which the adapter is not part of, or "" if there is none. */
  machineProcesses: string;
  /** The pod's namespaces that the container joins. `path` is /proc/PID/ns/<kind>. */
  join: { kind: "net" | "uts" | "ipc" | "pid"; path: string }[];
  ownPidNamespace: boolean;
}

export interface LaunchScripts {
  /** The program to start and its first arguments. The caller appends `<dir>/run` and the container's command line. */
  prefix: string[];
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
  // If no adapter runs, the last output would be lost with this shell, because nobody else has the pipes open. So it stops until the
  // next adapter continues it.
  const keep = `{ read -r a < ${shellQuote(plan.adapterPid)} && read -r _ _ state _ < "/proc/$a/stat" && [ "$state" != Z ]; } || kill -STOP $$`;
  // If a plain container ends, the processes that it left in its process group are killed here. Otherwise the end of the pid
  // namespace does this. The waiting shell itself prints nothing, because its messages ("Killed") would go to a pipe that is no
  // longer read.
  const wait = ["exec 2>/dev/null", `( exec 2>&3\n${start}\n)`, record, plan.plain ? "kill -KILL 0" : keep].join("\n");
  const enter = [
    ...(plan.plain ? [] : plan.join).filter((ns) => ns.kind !== "pid").map((ns) => `--${ns.kind}=${ns.path}`),
    ...(plan.machineProcesses ? [`--pid=${plan.machineProcesses}`] : []),
  ];
  return {
    prefix: [...(enter.length === 0 ? [] : [plan.tools.nsenter, ...enter, "--"]), "/bin/sh"],
    run: [...limits(plan), "exec 5>&2 2>&3", becomeWait(plan)].join("\n"),
    wait,
    terminal,
  };
}

function limits(plan: LaunchPlan): string[] {
  const lines = plan.cgroups.map((folder) => `{ echo $$ > ${shellQuote(`${folder}/cgroup.procs`)}; } 2>/dev/null || :`);
  if (plan.oom_score_adj !== 0) lines.push(`{ echo ${plan.oom_score_adj} > /proc/self/oom_score_adj; } 2>/dev/null || :`);
  return lines;
}

function becomeWait(plan: LaunchPlan): string {
  const wait = shellQuote(`${plan.dir}/wait`);
  // The first process after unshare --pid becomes process 1 of the namespace, so all other programs have to run before.
  return plan.ownPidNamespace ? `exec ${plan.tools.unshare} --pid -- /bin/sh ${wait} "$@"` : `. ${wait}`;
}

/** With a terminal, stderr is that terminal already. Programs such as bash would not be interactive otherwise. */
const reportMain = ({ dir, tty }: LaunchPlan) =>
  `read -r l < /proc/self/stat; printf '%s\\n' "$l" > ${shellQuote(`${dir}/main`)}; printf 'main %s\\n' "$l" >&3; exec ${tty ? "" : "2>&5 "}5>&-`;

function plainChild(plan: LaunchPlan): string {
  // A program looks for its own number and those of its children in /proc, so this has to be the /proc of its namespace.
  const see = `${plan.tools.unshare} --mount --propagation unchanged --mount-proc -- `;
  return `cd ${shellQuote(plan.workdir)} && ${reportMain(plan)}; exec ${plan.machineProcesses ? see : ""}${shellQuote(`${plan.dir}/start`)} "$@"`;
}

function isolatedChild(plan: LaunchPlan): string {
  const pid = plan.join.find((ns) => ns.kind === "pid");
  const text = ["set -e", reportMain(plan), `exec ${shellQuote(`${plan.dir}/start`)} "$@"`].join("\n");
  return pid ? `exec ${plan.tools.nsenter} --pid=${pid.path} -- /bin/sh -c ${shellQuote(text)} sh "$@"` : text;
}
