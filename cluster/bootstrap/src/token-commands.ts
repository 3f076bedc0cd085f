import { readFileSync } from "node:fs";
import { isAlreadyExists, Secrets } from "@flotilla/api";
import { table } from "@flotilla/base";
import { type ApiClient, type ClientConfig, loadKubeconfig } from "@flotilla/client";
import {
  type BootstrapToken,
  createBootstrapToken,
  isBootstrapTokenId,
  parseBootstrapToken,
} from "@flotilla/pki";
import type { CommandDeps } from "./dependencies.ts";
import { joinLine } from "./join-command.ts";
import { wrapError } from "./output.ts";
import {
  ID_PATTERN,
  listTokens,
  PATTERN,
  secretName,
  type TokenOptions,
  tokenRows,
  tokenSecret,
} from "./tokens.ts";

const readFile = (path: string): string => readFileSync(path, "utf8");

/** Runs `fn` with a client for a kubeconfig. */
async function withApi(
  deps: CommandDeps,
  kubeconfig: string,
  fn: (client: ApiClient, access: ClientConfig) => Promise<void>,
): Promise<void> {
  const access = loadKubeconfig(kubeconfig, readFile);
  const client = deps.connect(access);
  await fn(client, access).finally(() => client.close());
}

export interface CreateToken extends Omit<TokenOptions, "token"> {
  kubeconfig: string;
  token: BootstrapToken | undefined;
  printJoinCommand: boolean;
  certificateKey: string | undefined;
}

export const createToken = (
  deps: CommandDeps,
  { kubeconfig, printJoinCommand, certificateKey, ...options }: CreateToken,
): Promise<void> =>
  withApi(deps, kubeconfig, async (client, access) => {
    const token = options.token ?? createBootstrapToken(deps.random);
    const text = `${token.id}.${token.secret}`;
    await client
      .create(Secrets, tokenSecret({ ...options, token }, deps.clock.now()))
      .catch((error) => {
        throw isAlreadyExists(error)
          ? new Error(`a token with id ${JSON.stringify(token.id)} already exists`)
          : error;
      });
    deps.terminal.print(
      printJoinCommand ? joinLine(deps.program, { access, token: text, certificateKey }) : text,
    );
  });

export const printTokens = (deps: CommandDeps, kubeconfig: string): Promise<void> =>
  withApi(deps, kubeconfig, async (client) => {
    const rows = tokenRows(await listTokens(client), deps.clock.now());
    if (rows.length > 0) deps.terminal.print(table(rows).trimEnd());
  });

export const deleteTokens = (
  deps: CommandDeps,
  kubeconfig: string,
  tokens: readonly string[],
): Promise<void> =>
  withApi(deps, kubeconfig, async (client) => {
    for (const text of tokens) {
      const id = isBootstrapTokenId(text) ? text : parseBootstrapToken(text)?.id;
      if (!id) {
        throw new Error(
          `given token didn't match pattern ${JSON.stringify(PATTERN)} or ${JSON.stringify(ID_PATTERN)}`,
        );
      }
      await client.delete(Secrets, secretName(id), { namespace: "kube-system" }).catch((error) => {
        throw wrapError(`failed to delete bootstrap token ${JSON.stringify(id)}`, error);
      });
      deps.terminal.print(`bootstrap token ${JSON.stringify(id)} deleted`);
    }
  });
