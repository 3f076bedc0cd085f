import { readFileSync } from "node:fs";
import { GIT_VERSION, parseDuration } from "@flotilla/base";
import { Code, RpcError, type TlsOptions } from "@flotilla/rpc";
import type { OptionValues } from "commander";
import { Command, CommanderError, Option } from "commander";
import { EtcdClient } from "./client.ts";
import type { Add, CtlDeps } from "./command.ts";
import { addEndpointCommands } from "./endpoints.ts";
import { addKeyCommands } from "./keys.ts";
import { addLeaseCommands } from "./leases.ts";
import { addMemberCommands } from "./members.ts";
import { BAD_ARGS, CtlError, FORMATS, type Format } from "./output.ts";
import { addSnapshotCommand } from "./snapshot.ts";
import { addTxnCommand } from "./txn.ts";
import { addWatchCommand } from "./watch.ts";

/**
 * Global options. Each can also be set by an environment variable, such as ETCDCTL_ENDPOINTS for
 * --endpoints.
 */
const GLOBAL: [flags: string, help: string, value?: string][] = [
  ["--endpoints <list>", "gRPC endpoints", "127.0.0.1:2379"],
  ["--cacert <file>", "verify certificates of TLS-enabled secure servers using this CA bundle"],
  ["--cert <file>", "identify secure client using this TLS certificate file"],
  ["--key <file>", "identify secure client using this TLS key file"],
  ["--command-timeout <duration>", "timeout for short running command", "5s"],
  ["--dial-timeout <duration>", "dial timeout for client connections"],
];

/**
 * Creates the `etcdctl` command, a client for any server with etcd's v3 API. Its commands, options
 * and output match upstream's etcdctl.
 */
export function createProgram(deps: CtlDeps): Command {
  const program = new Command("etcdctl").description("A simple command line client for etcd3.");

  const add: Add = (parent, usage, summary, handler) => {
    const command = parent.command(usage).summary(summary).description(summary);
    for (const [flags, help, value] of GLOBAL) {
      const option = new Option(flags, help).default(value);
      command.addOption(option.env(`ETCDCTL_${option.name().toUpperCase().replaceAll("-", "_")}`));
    }
    command.addOption(
      new Option("-w, --write-out <format>", "set the output format")
        .choices(FORMATS)
        .default("simple"),
    );

    return command.action(async () => {
      const options = command.opts();
      const client = new EtcdClient({
        clock: deps.clock,
        dial: deps.dial,
        endpoints: options["endpoints"].split(","),
        tls: loadTlsOptions(options),
        timeoutMs: parseTimeout("--command-timeout", options["commandTimeout"]),
        dialTimeoutMs:
          options["dialTimeout"] === undefined
            ? undefined
            : parseTimeout("--dial-timeout", options["dialTimeout"]),
      });
      try {
        await handler(
          { ...deps, client, format: options["writeOut"] as Format },
          command.args,
          options,
        );
      } finally {
        client.close();
      }
    });
  };

  addKeyCommands(program, add);
  addTxnCommand(program, add);
  addWatchCommand(program, add);
  addLeaseCommands(program, add);
  addMemberCommands(program, add);
  addEndpointCommands(program, add);
  addSnapshotCommand(program, add);

  program
    .command("version")
    .summary("Prints the version of etcdctl")
    .action(() => deps.print(`etcdctl version: ${GIT_VERSION}\nAPI version: 3.5\n`));
  return program;
}

function loadTlsOptions({ cacert, cert, key }: OptionValues): TlsOptions | undefined {
  const read = (path: string | undefined) => (path ? readFileSync(path) : undefined);
  const [ca, certificate, secret] = [cacert, cert, key].map(read);
  return ca || certificate
    ? {
        ...(ca && { ca }),
        ...(certificate && { cert: certificate }),
        ...(secret && { key: secret }),
      }
    : undefined;
}

function parseTimeout(flag: string, text: string): number {
  const ms = parseDuration(text);
  if (ms === undefined) {
    throw new CtlError(`invalid argument "${text}" for "${flag}" flag`, BAD_ARGS);
  }
  return ms;
}

/**
 * Moves leading options after the subcommand, because the parser only accepts options on a
 * subcommand.
 */
export function commandFirst(program: Command, argv: readonly string[]): string[] {
  let first = 0;
  for (
    let arg = argv[0];
    arg?.startsWith("-") && !/^(--|--help|-h)$/.test(arg);
    arg = argv[first]
  ) {
    first += arg.includes("=") ? 1 : 2;
  }
  let end = first;
  for (let at: Command | undefined = program; at && end < argv.length; end++) {
    at = at.commands.find((command) => command.name() === argv[end]);
    if (!at) break;
  }
  return [...argv.slice(first, end), ...argv.slice(0, first), ...argv.slice(end)];
}

/** Runs one command line. Resolves to the exit code. */
export async function runEtcdctl(deps: CtlDeps, argv: readonly string[]): Promise<number> {
  const program = createProgram(deps);
  const allCommands = (command: Command): Command[] => [
    command,
    ...command.commands.flatMap(allCommands),
  ];
  for (const command of allCommands(program)) {
    command.exitOverride().configureOutput({ writeOut: deps.print, writeErr: deps.printErr });
  }
  try {
    await program.parseAsync(commandFirst(program, argv), { from: "user" });
    return 0;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    const timedOut = error instanceof RpcError && error.code === Code.DEADLINE_EXCEEDED;
    deps.printErr(`Error: ${timedOut ? "context deadline exceeded" : (error as Error).message}\n`);
    return error instanceof CtlError ? error.exit : 1;
  }
}
