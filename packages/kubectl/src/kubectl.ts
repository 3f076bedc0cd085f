import { isProgrammingError } from "@flotilla/base";
import type { Call, Command } from "./command.ts";
import { COMMANDS, SECTIONS } from "./commands/index.ts";
import type { Environment } from "./environment.ts";
import { AggregateCommandError, CommandError, printedBefore, report } from "./errors.ts";
import type { Flags, Values } from "./flags/flag.ts";
import { GLOBAL_FLAGS, HELP } from "./flags/global.ts";
import { type Parsed, parseFlags } from "./flags/parse.ts";
import { formatHelp, globalOptions, overview } from "./help.ts";
import { discover, type Kind, Kinds } from "./server/kinds.ts";
import { readKubeconfig, resolveContext } from "./server/kubeconfig.ts";
import { Server } from "./server/server.ts";
import { buildHeaders, parseTimeout } from "./server/settings.ts";
import { suggestions } from "./suggest.ts";

const KINDS = "kinds of ";

/**
 * Runs a command line such as ["get", "pods"], and returns the exit code. The output matches that
 * of kubectl 1.36.
 */
export async function kubectl(args: readonly string[], env: Environment): Promise<number> {
  try {
    await run(args, env);
    return 0;
  } catch (error) {
    const bug = (error instanceof AggregateCommandError ? error.errors : [error]).find(
      isProgrammingError,
    );
    if (bug && env.onBug) {
      env.onBug(bug);
      return 1;
    }
    const printed = printedBefore(error);
    if (printed !== "") env.print(printed);
    const { text, code } = report(error);
    if (text !== "") env.printErr(text);
    return code;
  }
}

async function run(args: readonly string[], env: Environment): Promise<void> {
  const { command, path, rest } = findCommand(args);
  if (!command) return noCommand(rest, env);
  // A command may have a flag of its own with the name of a global one, such as
  // `create rolebinding --user`.
  const flags = { ...GLOBAL_FLAGS, help: HELP, ...command.flags };
  const parsed = parse(flags, rest, path);
  const help = () => formatHelp(path, command);
  if (parsed.values["help"]) return env.print(help());
  if (!command.run) return withoutSubcommand(parsed, path, help(), env);
  for (const warning of parsed.warnings) env.printErr(warning);
  const missing = (command.required ?? []).filter((name) => !parsed.given.has(name));
  if (missing.length > 0) {
    throw new CommandError(
      `required flag(s) ${missing.map((name) => `"${name}"`).join(", ")} not set`,
    );
  }
  const call = await createCall(parsed, command, path, env);
  try {
    await command.run(call);
  } finally {
    call.server.close();
  }
}

function parse(flags: Flags, tokens: readonly string[], path: string): Parsed {
  try {
    return parseFlags(flags, tokens);
  } catch (error) {
    throw error instanceof CommandError
      ? new CommandError(`${error.message}\nSee '${path} --help' for usage.`)
      : error;
  }
}

/**
 * Finds the command that the leading arguments name. Global flags may precede it or appear between
 * subcommands.
 */
function findCommand(args: readonly string[]): {
  command: Command | undefined;
  path: string;
  rest: readonly string[];
} {
  let command: Command | undefined;
  let path = "kubectl";
  let rest = args;
  for (
    let commands: readonly Command[] = COMMANDS;
    commands.length > 0;
    commands = command.subcommands ?? []
  ) {
    const at = firstArgument(rest);
    const next = commands.find(
      ({ name, aliases = [] }) => name === rest[at] || aliases.includes(rest[at] ?? ""),
    );
    if (!next) break;
    command = next;
    path += ` ${next.name}`;
    rest = rest.toSpliced(at, 1);
  }
  return { command, path, rest };
}

/** Returns the index of the first token that is neither a flag nor the value of a global flag. */
function firstArgument(tokens: readonly string[]): number {
  for (let at = 0, token = tokens[0]; token !== undefined; token = tokens[++at]) {
    if (token === "--") return -1;
    if (!token.startsWith("-")) return at;
    const flag = Object.entries({ ...GLOBAL_FLAGS, help: HELP }).find(
      ([name, { short }]) => token === `--${name}` || token === `-${short}`,
    );
    if (flag && flag[1].bare === undefined) at++;
  }
  return -1;
}

function noCommand(args: readonly string[], env: Environment): void {
  const name = args[firstArgument(args)];
  if (name === undefined) {
    parse({ ...GLOBAL_FLAGS, help: HELP }, args, "kubectl");
    return env.print(overview(SECTIONS));
  }
  if (name === "options") return env.print(globalOptions());
  const similar = suggestions(
    name,
    COMMANDS.map((each) => each.name),
  );
  const hint =
    similar.length === 0
      ? ""
      : `\n\nDid you mean this?\n${similar.map((each) => `\t${each}`).join("\n")}`;
  throw new CommandError(
    `unknown command ${JSON.stringify(name)} for "kubectl"${hint}\nThis kubectl has the commands that "kubectl --help" lists.`,
  );
}

function withoutSubcommand({ args }: Parsed, path: string, help: string, env: Environment): void {
  if (args.length > 0) {
    throw new CommandError(
      `unknown command ${JSON.stringify(args.join(" "))}\nSee '${path} -h' for help and examples`,
    );
  }
  env.printErr(help);
  throw new CommandError("", 1);
}

async function createCall(
  { values, given, args, dash }: Parsed,
  command: Command,
  path: string,
  env: Environment,
): Promise<Call> {
  const commandFlags = Object.keys(command.flags);
  const flags = values as Call["flags"]; // parseFlags parsed them with these definitions
  const initial = Object.entries(GLOBAL_FLAGS)
    .filter(([name]) => commandFlags.includes(name))
    .map(([name, flag]) => [name, flag.initial]);
  // Only these names are used below.
  const global = { ...flags, ...Object.fromEntries(initial) } as Values<typeof GLOBAL_FLAGS>;

  const context = resolveContext(
    await readKubeconfig(env, global.kubeconfig || env.kubeconfig),
    global,
  );
  const server = new Server(env.connect(context), {
    address: context.server,
    headers: buildHeaders(context, global),
    timeoutMs: parseTimeout(global["request-timeout"]),
    signal: env.signal,
    warn: (text) => env.printErr(`Warning: ${text}\n`),
  });

  // Only the line below writes it.
  const cached = env.cache.get(KINDS + context.server) as Kind[] | undefined;
  const kinds = new Kinds(async () => {
    const all = await discover(server);
    env.cache.set(KINDS + context.server, all);
    return all;
  }, cached);

  return {
    env,
    path,
    args,
    dash,
    flags,
    context,
    server,
    kinds,
    namespace: context.namespace,
    given: (name) => given.has(name),
    help: () => formatHelp(path, command),
    print: (text) => env.print(text),
    printErr: (text) => env.printErr(text),
  };
}
