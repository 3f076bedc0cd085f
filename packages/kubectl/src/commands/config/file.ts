import type { Call } from "../../command.ts";
import { PlainError } from "../../errors.ts";
import { type Kubeconfig, readKubeconfig, writeKubeconfig } from "../../server/kubeconfig.ts";

/** The fields of the Go structs, in declaration order. */
const ORDER = {
  cluster: [
    ...[
      "server",
      "tls-server-name",
      "insecure-skip-tls-verify",
      "certificate-authority",
      "certificate-authority-data",
    ],
    ...["proxy-url", "disable-compression"],
  ],
  user: [
    ...[
      "client-certificate",
      "client-certificate-data",
      "client-key",
      "client-key-data",
      "token",
      "tokenFile",
      "as",
      "as-uid",
    ],
    ...["as-groups", "as-user-extra", "username", "password", "auth-provider", "exec"],
  ],
  context: ["cluster", "user", "namespace"],
} as const;

type Key = keyof typeof ORDER;
type Entry<K extends Key> = { name: string } & { [Key in K]: Record<string, unknown> };

/** A kubeconfig as kubectl writes it: complete, and with its entries in alphabetical order. */
export interface CompleteConfig extends Kubeconfig {
  clusters: Entry<"cluster">[] | null;
  users: Entry<"user">[] | null;
  contexts: Entry<"context">[] | null;
  "current-context": string;
}

export const getKubeconfigPath = ({ env, flags }: Call): string =>
  flags.kubeconfig || env.kubeconfig;

export async function readConfig(call: Call): Promise<CompleteConfig> {
  const config = await readKubeconfig(call.env, getKubeconfigPath(call));
  return {
    kind: "Config",
    apiVersion: "v1",
    clusters: entries(config.clusters, "cluster"),
    users: entries(config.users, "user"),
    contexts: entries(config.contexts, "context"),
    "current-context": config["current-context"] ?? "",
  };
}

export const writeConfig = (call: Call, config: CompleteConfig): Promise<void> =>
  writeKubeconfig(call.env, getKubeconfigPath(call), {
    ...config,
    clusters: entries(config.clusters, "cluster"),
    users: entries(config.users, "user"),
    contexts: entries(config.contexts, "context"),
  });

function entries<K extends Key>(
  list: readonly { name: string }[] | null | undefined,
  key: K,
): Entry<K>[] | null {
  if (!list?.length) return null;
  const known: readonly string[] = ORDER[key];
  const rank = (name: string) => (known.includes(name) ? known.indexOf(name) : known.length);
  return list
    .map((entry) => {
      const members = Object.entries((entry as Entry<K>)[key] ?? {}).sort(
        ([a], [b]) => rank(a) - rank(b),
      );
      // TypeScript widens a computed key to string.
      return { name: entry.name, [key]: Object.fromEntries(members) } as Entry<K>;
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Prints the command's help before the error, since the error doesn't name the expected arguments.
 */
export function checkCount({ args, printErr, help }: Call, isValid: boolean): void {
  if (isValid) return;
  printErr(help());
  throw new PlainError(`error: Unexpected args: [${args.join(" ")}]`);
}
