import type { Context } from "./context.ts";
import { getAdminKubeconfig, getContextName, hasSameCa } from "./context-files.ts";
import { UsageError } from "./errors.ts";
import { currentContextIn, findContextFile, readKubeconfig } from "./kubeconfig-file.ts";
import { type HostEnvironment, kubeconfigFiles, type Settings } from "./settings.ts";

/** The subcommands of `lab` and `drill` that begin an exercise, and those that continue one. */
const BEGINNING = ["start", "reset", "next"];
const CONTINUING = ["check", "answer", "hint", "status", "give-up"];

/**
 * Checks that a plain `kubectl` would use this cluster. Labs and drills tell the learner to drain
 * nodes and delete objects with a plain `kubectl`, so none begins while that would go to another
 * cluster. Later it is only a warning, because some labs have the learner build a second cluster
 * and use it.
 * @throws UsageError
 */
export function checkLearnerContext(
  { hostEnv, printErr }: Pick<Context, "hostEnv" | "printErr">,
  settings: Settings,
  subcommand: string,
): void {
  if (![...BEGINNING, ...CONTINUING].includes(subcommand)) return;
  const problem = describeProblem(settings, hostEnv);
  if (problem === undefined) return;

  if (BEGINNING.includes(subcommand)) throw new UsageError(problem);
  printErr(`Warning: ${problem}\n`);
}

function describeProblem(settings: Settings, hostEnv: HostEnvironment): string | undefined {
  // kubectl knows nothing of this command's --kubeconfig.
  const files = kubeconfigFiles(hostEnv.kubeconfig, hostEnv.home);
  const name = getContextName(settings);
  const current = currentContextIn(files);

  const isUsable = leadsToCluster(files, settings);
  if (isUsable && current === name) return undefined;

  const cause =
    current === undefined
      ? "kubectl has no current context"
      : `kubectl's current context is "${current}"`;
  const remedy = isUsable
    ? `kubectl config use-context ${name}`
    : `flotilla up --name ${settings.name}`;
  return `${cause}, so your kubectl commands would not go to the cluster "${settings.name}". To use that cluster, run: ${remedy}`;
}

/** Returns whether the context with the cluster's name really has the cluster's address and CA. */
function leadsToCluster(files: readonly string[], settings: Settings): boolean {
  const name = getContextName(settings);
  const contextFile = findContextFile(files, name);
  if (!contextFile || readKubeconfig(contextFile).get("context", name)?.["cluster"] !== name) {
    return false;
  }

  const config = files.map(readKubeconfig).find((each) => each.get("cluster", name));
  const admin = readKubeconfig(getAdminKubeconfig(settings));
  return (
    config !== undefined &&
    hasSameCa(config, admin, name) &&
    config.get("cluster", name)?.["server"] === admin.get("cluster", name)?.["server"]
  );
}
