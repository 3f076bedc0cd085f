import type { Scripts } from "@flotilla/exercise-runner/labs/core";
import { KUBECONFIG, runScript } from "@flotilla/shell";
import { hostDeps } from "../dashboard/control/host.ts";
import type { Playground } from "../dashboard/playground.ts";
import { hostSystem } from "../terminal/host.ts";
import { kubeconfigFor } from "../terminal/kubeconfig.ts";

/** Runs a lab's shell scripts on the simulated host, with a separate kubeconfig. */
export function labScripts(
  playground: Playground,
  namespace: string,
  values: Readonly<Record<string, unknown>>,
): Scripts {
  const { home } = playground;
  const system = hostSystem(hostDeps(playground));
  const kubeconfig = `${KUBECONFIG}-${namespace}`;
  home.write(kubeconfig, kubeconfigFor(home, namespace));
  return {
    run: (script, signal) =>
      runScript(system, script, { KUBECONFIG: kubeconfig, namespace, ...values }, signal),
  };
}
