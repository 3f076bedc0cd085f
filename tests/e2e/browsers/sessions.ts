import assert from "node:assert/strict";
import { join } from "node:path";
import type {
  CommandOutput,
  CommandRequest,
} from "../../../learn/playground/src/testing/command-cluster.ts";
import { normalize, readTranscript } from "../../support/transcript.ts";

/** The recorded sessions of the real kubectl. */
export const SESSIONS = join(import.meta.dirname, "../cluster/sessions");

/** Commands that the playground can't run, or whose output differs there, each with the reason. */
const DIFFERENCES: readonly (readonly [command: RegExp, reason: string])[] = [
  [
    /\bawk\b|openssl|nc 127\.0\.0\.1|logs web --timestamps/,
    "its shells have no awk, openssl and ln, and nc doesn't end with its input",
  ],
  [/-v=6| 0:8080|kubectl (debug|certificate)/, "our kubectl doesn't have this"],
  [/app!=web|kubectl cp web:\/d|describe pod web/, "they see what `kubectl debug` has made"],
  [
    /csr|auth whoami|create token|--token=wrong|get secrets$|root-ca|service,configmap --all/,
    "the cluster has no certificates",
  ],
  [
    /k8s-app=kube-dns|api-versions|api-resources --namespaced|cluster-info|get namespaces$/,
    "it is another cluster, without addons",
  ],
  [
    /get nodes$|drain worker1|Unschedulable|kubectl run again/,
    "it has more nodes, and a new one first pulls the image",
  ],
  [/loadBalancer/, "it has no load balancer"],
  [/--raw .*proxy\/nothing-here/, "for a 404 of --raw, our kubectl also names the resource"],
];

/**
 * Replays a session in the playground's terminal. Supported commands must print the same as the
 * real kubectl.
 * @returns the number of steps that were run
 */
export async function playSession(
  session: string,
  run: (request: CommandRequest) => Promise<CommandOutput>,
): Promise<number> {
  const namespace = `demo-${Number.parseInt(session, 10)}`;
  await run({ namespace, command: `kubectl create namespace ${namespace}` });
  const steps = readTranscript(join(SESSIONS, session)).filter(
    ({ command }) => !DIFFERENCES.some(([pattern]) => pattern.test(command)),
  );
  for (const { command, outputs } of steps) {
    const { output, code } = await run({
      namespace,
      command: command.replace(/\bdemo\b/g, namespace),
    });
    const printed = (code === 0 ? output : `${output.trimEnd()}\n(exit ${code})`).replaceAll(
      namespace,
      "demo",
    );
    // The recorded cluster has only one worker.
    assert.equal(
      normalize(printed.replace(/\bworker\d\b/g, "worker1")),
      outputs.get(""),
      `$ ${command}`,
    );
  }
  await run({ namespace, command: "kubectl delete deployments,replicasets,pods --all --force" });
  return steps.length;
}
