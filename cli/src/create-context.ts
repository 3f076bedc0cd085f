import { replaceHintsForCompose } from "@flotilla/cluster-client/container-hints.ts";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { systemClock, systemRandom } from "@flotilla/process";
import { createTerminalLogger } from "@flotilla/process/terminal.ts";
import { addComposeProject, rewriteHints } from "./hints.ts";

export type ContextOptions = Pick<Context, "hostEnv"> &
  Partial<Pick<Context, "clock" | "print" | "printErr" | "signal">>;

/** Creates the first argument of a command. By default, it prints to stdout and stderr. */
export function createContext({
  hostEnv,
  clock = systemClock,
  print = (text) => void process.stdout.write(text),
  printErr = (text) => void process.stderr.write(text),
  signal = new AbortController().signal,
}: ContextOptions): Context {
  const selected = { flags: [] };
  const rewrite = (text: string) => {
    const { command, removal } = hostEnv;
    const possible = replaceHintsForCompose(text, removal);
    return addComposeProject(rewriteHints(possible, command, selected.flags), removal);
  };

  const context: Context = {
    hostEnv,
    clock,
    random: systemRandom,
    log: createTerminalLogger(printErr),
    signal,
    selected,
    rewriteHints: rewrite,
    print,
    printErr: (text) => printErr(rewrite(text)),
    withCluster: (options, callback) => withControl(context, options, callback),
  };
  return context;
}
