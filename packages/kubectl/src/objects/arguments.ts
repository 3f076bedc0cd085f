import { isNonEmpty } from "@flotilla/base";
import { CommandError } from "../errors.ts";

/** The resource arguments of a command: types such as "pods,services", with or without names. */
export interface Named {
  readonly types: readonly string[];
  readonly names: readonly string[];
  /** Arguments such as "deployment/web". */
  readonly pairs: readonly { readonly type: string; readonly name: string }[];
}

export const MISSING_RESOURCE = `You must provide one or more resources by argument or filename.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'
   '<resource> <name>'
   '<resource>'`;

const distinct = (text: string): string[] => [...new Set(text.split(","))];

/**
 * Parses arguments of the form `TYPE[,TYPE…] [NAME…]` or `TYPE/NAME…`.
 * @throws CommandError
 */
export function readArguments(given: readonly string[]): Named {
  const types = distinct(given[0] ?? "");
  const args =
    given.length >= 2 && types.length > 1
      ? types.flatMap((type) => given.slice(1).map((name) => `${type}/${name}`))
      : given;
  const combined = args.filter((arg) => arg.includes("/"));
  if (combined.length === 0) {
    return { types: isNonEmpty(args) ? distinct(args[0]) : [], names: args.slice(1), pairs: [] };
  }
  if (combined.length < args.length) {
    throw new CommandError(
      "there is no need to specify a resource type as a separate argument when passing arguments in resource/name form (e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource resource/<resource_name>'",
    );
  }
  return { types: [], names: [], pairs: args.map(parseTypeAndName) };
}

function parseTypeAndName(arg: string): { type: string; name: string } {
  const [type = "", name = "", ...more] = arg.split("/");
  if (more.length > 0) {
    throw new CommandError("arguments in resource/name form may not have more than one slash");
  }
  if (type === "" || name === "" || type.includes(",")) {
    throw new CommandError("arguments in resource/name form must have a single resource and name");
  }
  return { type, name };
}
