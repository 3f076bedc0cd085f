import type { Node } from "@flotilla/api";
import { type Call, type Command, command } from "../../command.ts";
import { formatError, throwAll, usageError } from "../../errors.ts";
import { text } from "../../flags/flag.ts";
import type { ResourceInfo } from "../../objects/found.ts";
import { findTargets } from "../../objects/targets.ts";
import { patchObject, resultPrinter, writeFlags } from "../../objects/write.ts";

const { "dry-run": dryRun } = writeFlags("");
export const NODE_FLAGS = {
  "dry-run": dryRun,
  selector: text("Only nodes with these labels.", "l"),
};

type NodeCall = Call<typeof NODE_FLAGS>;

/** Returns the printer for the results of nodes and pods, which always uses the default format. */
export const createReporter = (call: NodeCall) => {
  const flags = {
    output: "",
    template: "",
    "allow-missing-template-keys": true,
    "show-managed-fields": false,
  };
  return resultPrinter({ ...call, flags: { ...flags, "dry-run": call.flags["dry-run"] } });
};

/**
 * Fetches the nodes that the arguments or --selector name.
 * @throws CommandError unless nodes are given either by name or by selector
 */
export async function resolveNodes(
  call: NodeCall,
  usage: string,
): Promise<readonly ResourceInfo[]> {
  const { args, flags, path } = call;
  if (args.length === 0 && !call.given("selector")) {
    throw usageError(path, `USAGE: ${usage} [flags]`);
  }
  if (args.length > 0 && flags.selector !== "") {
    throw usageError(path, "error: cannot specify both a node name and a --selector option");
  }
  const names = args.map((name) => (name.includes("/") ? name : `nodes/${name}`));
  const { found, errors } = await findTargets(
    { ...call, flags: { filename: [], recursive: false } },
    names.length > 0 ? names : ["nodes"],
    { selector: flags.selector },
  );
  throwAll(errors);
  return found;
}

/** Marks the nodes as unschedulable or schedulable. */
export async function setCordon(
  call: NodeCall,
  nodes: readonly ResourceInfo[],
  { cordoned }: { cordoned: boolean },
): Promise<void> {
  const { flags, server, printErr } = call;
  const report = await createReporter(call);
  const verb = cordoned ? "cordon" : "uncordon";
  for (const node of nodes) {
    if (((node.object as Node).spec?.unschedulable ?? false) === cordoned) {
      report(node.object, `already ${verb}ed`);
      continue;
    }
    try {
      const query = flags["dry-run"] === "server" ? { dryRun: "All" } : {};
      const patch = { spec: { unschedulable: cordoned || null } };
      if (flags["dry-run"] !== "client") await patchObject(server, node, "strategic", patch, query);
      report(node.object, `${verb}ed`);
    } catch (error) {
      printErr(
        `error: unable to ${verb} node ${JSON.stringify(node.name)}: ${formatError(error)}\n`,
      );
    }
  }
}

const cordonCommand = (
  name: string,
  summary: string,
  { cordoned }: { cordoned: boolean },
): Command<typeof NODE_FLAGS> =>
  command({
    name,
    summary,
    usage: "NODE",
    flags: NODE_FLAGS,
    examples: [[`kubectl ${name} worker1`, summary]],
    run: async (call) => setCordon(call, await resolveNodes(call, `${name} NODE`), { cordoned }),
  });

export const cordon = cordonCommand("cordon", "Mark nodes as unschedulable", { cordoned: true });
export const uncordon = cordonCommand("uncordon", "Mark nodes as schedulable", { cordoned: false });
