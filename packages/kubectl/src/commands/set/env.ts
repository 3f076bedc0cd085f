import type { ConfigMap, Container } from "@flotilla/api";
import { envVarNameErrors } from "@flotilla/api/names.ts";
import { type Call, command } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import { bool, boolOnByDefault, list, repeated, text } from "../../flags/flag.ts";
import { hasFileArguments } from "../../objects/files.ts";
import { findTargets } from "../../objects/targets.ts";
import {
  changeAll,
  checkLocal,
  getPodSpec,
  matching,
  ONE_RESOURCE,
  resolveTargets,
  SET_FLAGS,
} from "./change.ts";

const FLAGS = {
  ...SET_FLAGS,
  containers: text("Only containers whose names match. * is a wildcard.", "c", "*"),
  env: repeated("A variable as NAME=value. May be repeated.", "e"),
  from: text("A config map or secret, whose values become variables."),
  keys: list("Only these keys of --from."),
  list: bool("Show the variables."),
  overwrite: boolOnByDefault("Overwrite existing values."),
  prefix: text("What the names of the new variables begin with."),
};
type EnvCall = Call<typeof FLAGS>;
type EnvVar = NonNullable<Container["env"]>[number];
type EnvVarSource = NonNullable<EnvVar["valueFrom"]>;

const isVariable = (arg: string): boolean =>
  arg.includes("=") || (arg.endsWith("-") && arg !== "-");

export const env = command({
  name: "env",
  summary: "Change or show the environment variables of containers",
  usage: "RESOURCE/NAME KEY_1=VAL_1 ... KEY_N=VAL_N",
  examples: [
    ["kubectl set env deployment/web COLOR=blue", "Set a variable"],
    ["kubectl set env deployment/web COLOR-", "Remove it"],
    ["kubectl set env deployment/web --list", "Show all variables"],
    [
      "kubectl set env deployment/web --from=configmap/settings",
      "A variable for each key of a config map",
    ],
  ],
  flags: FLAGS,
  async run(call) {
    const { args, flags, print } = call;
    const first = args.findIndex(isVariable);
    const resources = first < 0 ? args : args.slice(0, first);
    const changes = first < 0 ? [] : args.slice(first);
    const stray = changes.find((arg) => !isVariable(arg));
    if (stray !== undefined) {
      throw new CommandError(
        `all resources must be specified before environment changes: ${stray}`,
      );
    }

    checkLocal(call);
    if (!hasFileArguments(flags) && resources.length === 0) throw new CommandError(ONE_RESOURCE);
    if (flags.list && flags.output !== "") {
      throw new CommandError("--list and --output may not be specified together");
    }
    if (flags.keys.length > 0 && flags.from === "") {
      throw new CommandError(
        "when specifying --keys, a configmap or secret must be provided with --from",
      );
    }

    const { added, removed } = readVariables([...flags.env, ...changes]);
    added.push(...(await variablesFrom(call)));
    for (const variable of added) variable.name = flags.prefix + variable.name;

    await changeAll(call, await resolveTargets(call, resources), {
      done: "env updated",
      failure: "failed to patch env update to pod template:",
      change(object) {
        const { containers, initContainers } = getPodSpec(object);
        const chosen = [
          ...matching(containers, flags.containers),
          ...matching(initContainers, flags.containers),
        ];
        const id = `${object.kind}/${object.metadata.name}`;
        if (chosen.length === 0) {
          call.printErr(
            `Warning: ${id} does not have any containers matching ${JSON.stringify(flags.containers)}\n`,
          );
        }

        for (const container of chosen) {
          if (!flags.overwrite) rejectDuplicates(container, added);
          const variables = applyEnvChanges(container.env ?? [], added, removed);
          if (flags.list) {
            print(
              `# ${object.kind} ${object.metadata.name}, container ${container.name}\n${formatVariables(variables)}`,
            );
          } else if (variables.length > 0) {
            container.env = variables;
          } else {
            delete container.env;
          }
        }
      },
    });
  },
});

function readVariables(texts: readonly string[]): { added: EnvVar[]; removed: string[] } {
  const added = new Map<string, EnvVar>();
  const removed: string[] = [];
  for (const each of texts) {
    const at = each.indexOf("=");
    const name = at < 0 ? each.slice(0, -1) : each.slice(0, at);
    if (at >= 0 && envVarNameErrors(name).length > 0) {
      throw new CommandError(
        `${JSON.stringify(name)} is not a valid key name: ${envVarNameErrors(name).join(";")}`,
      );
    }
    if (at < 0) {
      removed.push(name);
    } else {
      added.set(name, { name, value: each.slice(at + 1) });
    }
  }
  const both = removed.find((name) => added.has(name));
  if (both !== undefined) {
    throw new CommandError(
      "can not both modify and remove the same environment variable in the same command",
    );
  }
  return { added: [...added.values()], removed };
}

/** Returns a variable for each key of the config map or secret that --from names. */
async function variablesFrom(call: EnvCall): Promise<EnvVar[]> {
  const { flags, printErr } = call;
  if (flags.from === "") return [];
  const { found } = await findTargets({ ...call, flags: { ...flags, filename: [] } }, [flags.from]);
  return found.flatMap(({ object, kind, name }) => {
    const reference = { ConfigMap: "configMapKeyRef", Secret: "secretKeyRef" }[kind.kind];
    if (!reference) throw new CommandError("unsupported resource specified in --from");
    return Object.keys((object as ConfigMap).data ?? {})
      .filter((key) => flags.keys.length === 0 || flags.keys.includes(key))
      .map((key) => {
        const variable = key.toUpperCase().replace(/[^A-Z0-9_]/g, "_");
        if (variable !== key) printErr(`Warning: key ${key} transferred to ${variable}\n`);
        return { name: variable, valueFrom: { [reference]: { name, key } } as EnvVarSource };
      });
  });
}

function rejectDuplicates({ env = [] }: Container, added: readonly EnvVar[]): void {
  const taken = env.find(({ name, value }) =>
    added.some((each) => each.name === name && each.value !== value),
  );
  if (taken) {
    throw new CommandError(
      `'${taken.name}' already has a value (${taken.value ?? ""}), and --overwrite is false`,
    );
  }
}

/**
 * Returns the variables after the additions and removals. Existing variables keep their positions.
 */
function applyEnvChanges(
  before: readonly EnvVar[],
  added: readonly EnvVar[],
  removed: readonly string[],
): EnvVar[] {
  const kept = before
    .filter(({ name }) => !removed.includes(name))
    .map((each) => added.find(({ name }) => name === each.name) ?? each);
  return [...kept, ...added.filter(({ name }) => !kept.some((each) => each.name === name))];
}

function formatVariables(variables: readonly EnvVar[]): string {
  return variables
    .map(({ name, value = "", valueFrom }) =>
      valueFrom ? `# ${name} from ${sourceText(valueFrom)}\n` : `${name}=${value}\n`,
    )
    .join("");
}

function sourceText({
  configMapKeyRef: map,
  secretKeyRef: secret,
  fieldRef,
  resourceFieldRef: resource,
}: EnvVarSource): string {
  if (map) return `configmap ${map.name}, key ${map.key}`;
  if (secret) return `secret ${secret.name}, key ${secret.key}`;
  if (fieldRef) return `field path ${fieldRef.fieldPath}`;
  if (resource) {
    return `resource field ${resource.containerName ? `${resource.containerName}/` : ""}${resource.resource}`;
  }
  return "invalid valueFrom";
}
