import { isNotFound } from "@flotilla/api";
import { type Call, command } from "../command.ts";
import { describe as describeObject } from "../describe/index.ts";
import { CommandError, formatError, throwAll } from "../errors.ts";
import { bool, boolOnByDefault, int, text } from "../flags/flag.ts";
import { readArguments } from "../objects/arguments.ts";
import { FILE_FLAGS, hasFileArguments } from "../objects/files.ts";
import { type ResourceInfo, readAll } from "../objects/found.ts";
import { select } from "../objects/select.ts";
import { findTargets, type Targets } from "../objects/targets.ts";

const FLAGS = {
  ...FILE_FLAGS,
  "all-namespaces": bool("The objects of all namespaces.", "A"),
  "chunk-size": int("The page size of list requests. 0 disables pagination.", 500),
  selector: text("Only objects with these labels.", "l"),
  "show-events": boolOnByDefault("Also show the events about the object."),
};
type DescribeCall = Call<typeof FLAGS>;

export const describe = command({
  name: "describe",
  summary: "Show details of a resource, including its events",
  usage: "(-f FILE | TYPE [NAME_PREFIX | -l label] | TYPE/NAME)",
  examples: [
    ["kubectl describe node worker1", "A node with its pods and their resource requests"],
    ["kubectl describe pods -l app=web", "All pods with a label"],
    ["kubectl describe pods web", "All pods whose names begin with web"],
  ],
  flags: FLAGS,
  async run(call) {
    const { args, flags, namespace } = call;
    if (args.length === 0 && !hasFileArguments(flags)) {
      throw new CommandError(
        'You must specify the type of resource to describe. Use "kubectl api-resources" for a complete list of supported resources.',
      );
    }

    const options = {
      allNamespaces: flags["all-namespaces"],
      selector: flags.selector,
      selectAllByDefault: true,
    };
    const targets = await findTargets(call, args, options);
    const onlyMissing =
      targets.errors.length > 0 && targets.errors.every((error) => isNotFound(error));
    if (targets.found.length === 0 && onlyMissing) return byPrefix(call, targets);

    // With several objects, events are only shown with an explicit --show-events.
    const several = targets.errors.length > 0 || targets.found.length > 1;
    await show(
      call,
      targets.found,
      [...targets.errors],
      flags["show-events"] && (call.given("show-events") || !several),
    );

    if (targets.found.length > 0 || targets.errors.length > 0) return;
    call.printErr(
      flags["all-namespaces"]
        ? "No resources found\n"
        : `No resources found in ${namespace} namespace.\n`,
    );
  },
});

async function show(
  call: DescribeCall,
  found: readonly ResourceInfo[],
  errors: unknown[],
  events: boolean,
): Promise<void> {
  let first = true;
  for (const each of found) {
    try {
      const text = await describeObject(call, each, events);
      call.print(first ? text : `\n\n${text}`);
      first = false;
    } catch (error) {
      if (!errors.some((other) => formatError(other) === formatError(error))) errors.push(error);
    }
  }
  throwAll(errors);
}

/** If no object has this exact name, describes all that have it as a prefix. */
async function byPrefix(call: DescribeCall, { errors }: Targets): Promise<void> {
  const { args, kinds, namespace, server, flags } = call;
  const [type, prefix] = args;
  if (type === undefined || prefix === undefined || type.includes("/")) return throwAll(errors);
  const requested = await select(kinds, readArguments([type]), {
    namespace,
    allNamespaces: flags["all-namespaces"],
    selectAllByDefault: true,
  });
  const all = await readAll(server, requested);
  const found = all.found.filter(({ name }) => name.startsWith(prefix));
  if (found.length === 0) return throwAll(errors);
  for (const each of found) {
    call.print(
      `${await describeObject(call, each, call.given("show-events") && flags["show-events"])}\n`,
    );
  }
}
