import { shellQuote } from "@flotilla/base";
import { bundleOf } from "@flotilla/cluster-spec";
import type { Target } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { run } from "@flotilla/process/command.ts";
import { type ProcessFault, ProcessFault_State } from "@flotilla/rpc/control";
import { hostInstall } from "../install.ts";
import { hostLayout, KUBERNETES } from "../layout.ts";
import type { FaultCommand } from "./remote-fault.ts";
import type { componentsOf } from "./status.ts";

type Signal = "KILL" | "TERM" | "STOP" | "CONT";
export type Component = ReturnType<typeof componentsOf>[number];

/** What identifies the processes of a component on its host. */
type Identity = Pick<Component, "component" | "podUid">;

/**
 * Defines `each SIGNAL BUNDLE NAME POD DIST`, which sends a signal to all processes of a component and prints their pids. A name proves
 * nothing: the user may run an etcd too, in a pod or beside the cluster. So a process with that name must also do one of the following:
 * - run the bundle that is installed on this host, and not a copy at the same path in a nested cluster
 * - be in the cgroup of the component's pod
 * - be the kubelet that has this host's network and credentials
 */
const SIGNAL_FUNCTIONS = `owned() {
  case "$line" in *" $5/$2.mjs "*) [ "$process/root$5" -ef "/proc/1/root$5" ] && return ;; esac
  [ -n "$4" ] && grep -q "$4" $process/cgroup && return
  case "$3 $line" in "kubelet "*" --kubeconfig=${KUBERNETES}/kubelet.conf "*) [ $process/ns/net -ef /proc/1/ns/net ] && return ;; esac
  return 1
}
each() {
  for process in /proc/[0-9]*; do
    line=$(tr '\\0' ' ' <$process/cmdline)
    case "$line" in *"/$2.mjs "*) ;; *) case "\${line%% *}" in "$3" | */"$3") ;; *) continue ;; esac ;; esac
    owned "$@" || continue
    kill -$1 \${process#/proc/} && echo \${process#/proc/}
  done 2>/dev/null
}
`;
const SIGNAL_SCRIPT = `${SIGNAL_FUNCTIONS}each "$@"`;
/** Repeats until stdin closes, since the processes may be restarted. Then resumes paused processes. */
const REPEATED = `${SIGNAL_FUNCTIONS}exec 3<&0
cat <&3 >/dev/null &
echo started
while kill -0 $! 2>/dev/null; do
  each "$@"
  sleep 0.3
done
[ "$1" != STOP ] || each CONT "$2" "$3" "$4" "$5"`;

/**
 * Delays the signal until the caller has received the pids, because the kubelet relays them. The second shell runs in its own session,
 * since all other processes of this command are killed when it exits.
 */
const DELAYED = `${SIGNAL_FUNCTIONS}each 0 "$2" "$3" "$4" "$5"
setsid sh -c ${shellQuote(`sleep 0.5; ${SIGNAL_SCRIPT}`)} sh "$@" >/dev/null 2>&1 </dev/null &`;

function command(script: string, signal: Signal, { component, podUid }: Identity, dist = hostInstall(hostLayout("")).dist): string[] {
  // The systemd cgroup driver writes the dashes of a UID as underscores.
  const podPattern = podUid.replaceAll("-", "[-_]");
  return ["sh", "-c", script, "sh", signal, bundleOf(component), component, podPattern, dist];
}

/** @param dist the directory of the installed bundles */
export const signalCommand = (signal: Signal, component: Identity, dist?: string): string[] =>
  command(SIGNAL_SCRIPT, signal, component, dist);

/** Like `signalCommand`, but delayed, for a remote component that carries the command's own connection. */
export const delayedSignalCommand = (signal: Signal, component: Identity): string[] => command(DELAYED, signal, component);

/** @throws UsageError if the component is the only connection to its host, so that it couldn't be resumed */
export function checkNotOnlyConnection({ component, node }: Component, self: string): void {
  if (component !== "kubelet" || node === self) return;
  throw new UsageError(`the kubelet of ${node} is the only connection to this host, so it can only be killed or restarted from here`);
}

/** Sends SIGTERM to a local component, which is then restarted automatically. Resolves to its pids. */
export const terminateLocal = async (component: string): Promise<string> =>
  (await run(signalCommand("TERM", { component, podUid: "" }))).trim().replaceAll("\n", ", ");

/**
 * Returns the components of a target.
 * @throws UsageError if the target is unknown or an entire host
 */
export function componentsIn(target: Target<Component>): Component[] {
  if (target.kind === "components") return target.components;
  throw new UsageError(target.kind === "unknown" ? target.why : `${target.name} is a separate host: power it off or on there`);
}

/** Keeps a component paused, or kills it whenever it restarts. */
export function processFaultCommand(component: Component, { state }: ProcessFault): FaultCommand {
  const { name, node } = component;
  const [signal, word] = state === ProcessFault_State.PAUSED ? (["STOP", "paused"] as const) : (["KILL", "killed"] as const);
  return {
    host: node,
    command: command(REPEATED, signal, component),
    input: "",
    isActive: (output) => output.startsWith("started"),
    async effect(output) {
      const pids = [...new Set(output.split("\n").filter((line) => /^\d+$/.test(line)))];
      const processes = pids.length === 1 ? `pid ${pids[0]}` : `${pids.length} processes`;
      return { hits: pids.length, text: pids.length > 0 ? `${word} ${name} (${processes})` : `${word} nothing yet` };
    },
  };
}
