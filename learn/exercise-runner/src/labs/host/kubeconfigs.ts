import { run } from "@flotilla/process/command.ts";
import type { HostConfig } from "../config.ts";

type Config = Pick<HostConfig, "env" | "kubeconfigs">;

interface View {
  /** Null in a kubeconfig that is empty or missing. */
  contexts: { name: string; context: { namespace?: string } }[] | null;
}

/**
 * Returns the kubeconfigs that have this context, each with the namespace that kubectl uses there.
 */
export async function findNamespaces(
  { env, kubeconfigs }: Config,
  contextName: string,
): Promise<Record<string, string>> {
  const find = async (file: string) => {
    const stdout = await run(["kubectl", "config", "view", "-o", "json"], {
      env: { ...env, KUBECONFIG: file },
    });
    const { contexts } = JSON.parse(stdout) as View;
    const found = contexts?.find(({ name }) => name === contextName);
    return found ? [[file, found.context.namespace ?? ""] as const] : [];
  };
  return Object.fromEntries((await Promise.all(kubeconfigs.map(find))).flat());
}

/**
 * Sets the context's default namespace.
 * @param namespaces by kubeconfig
 */
export async function useNamespaces(
  { env }: Config,
  contextName: string,
  namespaces: Readonly<Record<string, string>>,
): Promise<void> {
  // Sequential, because two KUBECONFIG values may share files.
  for (const [file, namespace] of Object.entries(namespaces))
    await run(["kubectl", "config", "set-context", contextName, `--namespace=${namespace}`], {
      env: { ...env, KUBECONFIG: file },
    });
}
