import { decodeKubeconfig } from "@flotilla/client/kubeconfig.ts";
import type { Context, Environment } from "../environment.ts";
import { CommandError } from "../errors.ts";
import { yamlText } from "../print/yaml.ts";

type Entry = Readonly<Record<string, unknown>>;
type Named<K extends string> = { name: string } & { [Key in K]?: Record<string, unknown> | null };

/** A kubeconfig file (client-go's clientcmd/api/v1). */
export interface Kubeconfig {
  apiVersion: string;
  kind: string;
  clusters?: Named<"cluster">[] | null;
  contexts?: Named<"context">[] | null;
  users?: Named<"user">[] | null;
  "current-context"?: string;
  preferences?: object;
}

const EMPTY: Kubeconfig = { apiVersion: "v1", kind: "Config" };

export async function readKubeconfig({ files }: Environment, path: string): Promise<Kubeconfig> {
  const bytes = await files.read(path);
  if (!bytes) return { ...EMPTY };
  try {
    return { ...EMPTY, ...decodeKubeconfig<object>(new TextDecoder().decode(bytes)) };
  } catch (error) {
    throw new CommandError(
      `error loading config file "${path}": ${(error as Error).message.split("\n")[0]}`,
      1,
      { cause: error },
    );
  }
}

export const writeKubeconfig = (
  { files }: Environment,
  path: string,
  config: Kubeconfig,
): Promise<void> => files.write(path, yamlText(config));

export function getEntry<K extends string>(
  list: Named<K>[] | null | undefined,
  key: K,
  name: string,
): Entry | undefined {
  const found = list?.find((each) => each.name === name);
  return found && (found[key] ?? {});
}

/** The global flags that override the kubeconfig. */
export interface Overrides {
  readonly context: string;
  readonly cluster: string;
  readonly user: string;
  readonly server: string;
  readonly token: string;
  readonly namespace: string;
  readonly "certificate-authority": string;
  readonly "client-certificate": string;
  readonly "client-key": string;
  readonly "tls-server-name": string;
  readonly "insecure-skip-tls-verify": boolean;
}

export interface ResolvedContext extends Context {
  readonly namespace: string;
  /** Whether --namespace was given, so that objects from files must belong to it. */
  readonly explicitNamespace: boolean;
}

const DEFAULT_SERVER = "http://localhost:8080";

/**
 * Finds the cluster, the user and the namespace for a command.
 * @throws CommandError if the context doesn't exist
 */
export function resolveContext(config: Kubeconfig, flags: Overrides): ResolvedContext {
  const name = flags.context || config["current-context"] || "";
  const context = getEntry(config.contexts, "context", name);
  if (!context && flags.context !== "") {
    throw new CommandError(`context ${JSON.stringify(name)} does not exist`);
  }
  const cluster =
    getEntry(config.clusters, "cluster", flags.cluster || String(context?.["cluster"] ?? "")) ?? {};
  const user = getEntry(config.users, "user", flags.user || String(context?.["user"] ?? "")) ?? {};
  return {
    server: flags.server || String(cluster["server"] ?? DEFAULT_SERVER),
    cluster: withOverrides(cluster, flags, [
      "certificate-authority",
      "tls-server-name",
      "insecure-skip-tls-verify",
    ]),
    user: withOverrides(user, flags, ["token", "client-certificate", "client-key"]),
    namespace: flags.namespace || String(context?.["namespace"] || "default"),
    explicitNamespace: flags.namespace !== "",
  };
}

function withOverrides(entry: Entry, flags: Overrides, names: readonly (keyof Overrides)[]): Entry {
  return {
    ...entry,
    ...Object.fromEntries(names.filter((name) => flags[name]).map((name) => [name, flags[name]])),
  };
}
