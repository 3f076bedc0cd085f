import { type Step, text } from "./program.ts";

/**
 * Returns the steps that exec the command given by the launcher's own arguments. The name is looked up in the container's PATH, like
 * execvp(3).
 * @param env the command's environment. The node binaries that run before this point must not get it, because variables such as LD_PRELOAD
 *   would inject code into them. If omitted, the command inherits the launcher's environment.
 */
export function execute(program: string, path: string, env?: Readonly<Record<string, string>>): Step[] {
  const environment = env ? { texts: Object.entries(env).map(([key, value]) => `${key}=${value}`) } : "@environment";
  const dirs = program.includes("/") ? [] : path.split(":");
  const candidates = dirs.length > 0 ? dirs.map((dir) => `${dir || "."}/${program}`) : [program];
  const last = candidates.length - 1;
  return candidates.map((candidate, i) => ({
    call: "execve",
    arguments: [text(candidate), "@arguments", environment],
    mayFail: i < last,
  }));
}
