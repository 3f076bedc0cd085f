import { type Command, InvalidArgumentError } from "commander";

/** Adds the options that select a cluster and the output format. */
export function common(command: Command): Command {
  return command
    .option(
      "--name <name>",
      "cluster name (default: the cluster of the current kubectl context, or the only cluster)",
    )
    .option(
      "--state-dir <dir>",
      "directory for cluster state (default: FLOTILLA_HOME, or ~/.flotilla)",
    )
    .option(
      "--kubeconfig <file>",
      "path to the kubeconfig file (default: KUBECONFIG, or ~/.kube/config)",
    )
    .option("-o, --output <format>", "text or json", "text");
}

/**
 * Returns a parser for an integer option, which throws InvalidArgumentError if the value is out of
 * range.
 */
export const count = (min: number, max: number) => (text: string) => {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < min || value > max) {
    throw new InvalidArgumentError(`Use an integer from ${min} to ${max}.`);
  }
  return value;
};

/**
 * Parses a non-negative integer option.
 * @throws InvalidArgumentError
 */
export function parseInteger(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("Use an integer.");
  return Number(text);
}

/** The help of `--discard`, which all commands have that may erase data on the way. */
export const DISCARD_HELP =
  "don't save an undo snapshot before objects, claims or files of nodes are erased";

/** Appends a value to the earlier ones. It is the parser for options that can be repeated. */
export const collect = (value: string, before: string[] = []): string[] => [...before, value];

/** Adds the flags of all commands that create a temporary cluster. */
export function temporaryClusterOptions(command: Command): Command {
  return command
    .option(
      "--allow-egress <host>",
      "let pods of the temporary cluster reach this host name, IP address or CIDR, with an optional port; can be repeated",
      collect,
    )
    .option("--keep", "don't delete the temporary cluster, so that you can inspect it");
}
