// The load that a program of the user generates, in the terms of an experiment. Pure.
import { basename } from "node:path";
import { K6_IMAGE, type OwnLoad } from "../input/config.ts";

/** The node of all clients. No scenario hits it. */
export const CLIENT_NODE = "cp1";
/** Each run of a command starts processes, which take CPU from the application. */
const MAX_COMMANDS_PER_SECOND = 10;

/** Returns the `load` or the `workloads` of an experiment. */
export function buildOwnLoad(
  { k6, command, model, image = K6_IMAGE, files, env }: OwnLoad,
  { namespace, timeout, perSecond }: { namespace: string; timeout: string; perSecond: number },
): { load: object[]; workloads: object[] } {
  const pod = {
    namespace,
    nodes: [CLIENT_NODE],
    image,
    command,
    files,
    env: Object.entries(env).map(([name, value]) => ({ name, value })),
  };
  if (model) {
    return { load: [], workloads: [{ name: "client", model, timeout, perSecond, ...pod }] };
  }

  const rate = command && { perSecond: Math.min(perSecond, MAX_COMMANDS_PER_SECOND) };
  const load = { name: k6 ? "k6" : "command", timeout, ...rate, container: { ...pod, k6 } };
  return { load: [load], workloads: [] };
}

/** Removes what a published report shouldn't have: the host's paths, and what may be credentials. */
export const redactOwnLoad = ({ k6, command, files, env, ...load }: OwnLoad): OwnLoad => ({
  ...load,
  command: command?.map((word, i) => (i === 0 ? word : "REDACTED")),
  k6: k6 && basename(k6),
  files: files?.map((file) => basename(file)),
  env: Object.fromEntries(Object.keys(env).map((name) => [name, "REDACTED"])),
});

export const describeOwnLoad = ({ k6, command = [] }: OwnLoad): string =>
  k6 ? `those of k6 with ${basename(k6)}` : `those of the command ${command[0]}`;
