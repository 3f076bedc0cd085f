import { CommandError } from "../errors.ts";
import type { ResourceInfo } from "../objects/found.ts";

/**
 * Checks that an object is a Deployment, DaemonSet or StatefulSet.
 * @throws CommandError if this kind has no rollouts
 */
export function checkKind({ kind }: ResourceInfo, problem: (name: string) => string): void {
  const name = `${kind.kind}${kind.group && `.${kind.group}`}`;
  if (!["Deployment.apps", "DaemonSet.apps", "StatefulSet.apps"].includes(name)) {
    throw new CommandError(problem(name));
  }
}
