import { command } from "../command.ts";
import { CommandError, usageError } from "../errors.ts";
import { GET_FLAGS, type GetCall, isTable } from "../get/options.ts";
import { printObjects } from "../get/print-objects.ts";
import { printTables, selectionsInFiles } from "../get/print-tables.ts";
import { printChanges } from "../get/watch.ts";
import { readArguments } from "../objects/arguments.ts";
import { hasFileArguments } from "../objects/files.ts";
import { select } from "../objects/select.ts";

export const get = command({
  name: "get",
  summary: "Display one or many resources",
  usage: "(TYPE[.VERSION][.GROUP] [NAME… | -l label] | TYPE/NAME…) [flags]",
  examples: [
    ["kubectl get pods -o wide", "All pods of the namespace, with their nodes and addresses"],
    ["kubectl get deployment web -o yaml", "One deployment as YAML"],
    [
      "kubectl get pods,services -A -l app=web",
      "Pods and services with a label, in all namespaces",
    ],
    ["kubectl get pods -w", "All pods, and then every change"],
    [
      "kubectl get pods -o custom-columns=NAME:.metadata.name,NODE:.spec.nodeName",
      "Columns of your own",
    ],
  ],
  flags: GET_FLAGS,
  async run(call) {
    const { flags, args, kinds, namespace } = call;
    check(call);
    if (flags.raw !== "") return call.print(await call.server.requestText(flags.raw));
    const watching = flags.watch || flags["watch-only"];
    const fromFiles = hasFileArguments(flags);
    const requested = fromFiles
      ? await selectionsInFiles(call)
      : await select(kinds, readArguments(args), {
          namespace,
          allNamespaces: flags["all-namespaces"],
          selector: flags.selector,
          fieldSelector: flags["field-selector"],
          subresource: flags.subresource,
          selectAllByDefault: true,
          oneType: watching,
        });
    if (watching) return printChanges(call, requested[0]!);
    return isTable(call) ? printTables(call, requested) : printObjects(call, requested);
  },
});

/** @throws CommandError if the flags and arguments conflict */
function check(call: GetCall): void {
  const { flags, args, path } = call;
  const watching = flags.watch || flags["watch-only"];
  if (flags.raw !== "") {
    if (args.length > 0) {
      throw new CommandError("arguments may not be passed when --raw is specified");
    }
    if (watching || flags.selector !== "") {
      throw new CommandError(
        "--raw may not be specified with other flags that filter the server request or alter the output",
      );
    }
    if (flags.output !== "") throw new CommandError("--raw and --output are mutually exclusive");
    return;
  }

  if (args.length === 0 && !hasFileArguments(flags) && !watching) {
    call.printErr(
      'You must specify the type of resource to get. Use "kubectl api-resources" for a complete list of supported resources.\n\n',
    );
    throw usageError(
      path,
      'Required resource not specified.\nUse "kubectl explain <resource>" for a detailed description of that resource (e.g. kubectl explain pods).',
    );
  }

  if (flags["show-labels"] && flags.output !== "" && flags.output !== "wide") {
    throw new CommandError(`--show-labels option cannot be used with ${flags.output} printer`);
  }
  if (flags["output-watch-events"] && !watching) {
    throw new CommandError(
      "--output-watch-events option can only be used with --watch or --watch-only",
    );
  }
}
