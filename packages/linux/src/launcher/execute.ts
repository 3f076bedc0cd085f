import { type Step, text } from "./program.ts";

/**
 * Becomes the command, whose name and arguments are this program's own arguments. The name is searched in the container's PATH, as
 * execvp(3) does it.
 * @param env the command's environment. The programs that lead to this point are the machine's own and must not get it, because variables
 * such as LD_PRELOAD decide what code a program runs. Without it, the command gets this program's environment.
 */
export function execute(program: string, path: string, env?: Readonly<Record<string, string>>): Step[] {
  const environment = env ? { texts: Object.entries(env).map(([key, value]) => `${key}=${value}`) } : "@environment";
  const folders = program.includes("/") ? [] : path.split(":");
  const candidates = folders.length > 0 ? folders.map((folder) => `${folder || "."}/${program}`) : [program];
  const last = candidates.length - 1;
  return candidates.map((candidate, i) => ({
    call: "execve",
    arguments: [text(candidate), "@arguments", environment],
    mayFail: i < last,
  }));
}
