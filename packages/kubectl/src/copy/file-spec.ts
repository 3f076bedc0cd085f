import { CommandError } from "../errors.ts";

/** A local path or a path in a pod. */
export interface FileSpec {
  readonly pod?: string;
  readonly namespace?: string;
  readonly path: string;
}

const FORMAT = "filespec must match the canonical format: [[namespace/]pod:]file/path";
const withoutSlash = (path: string): string => (path === "/" ? path : path.replace(/\/$/, ""));

/**
 * Parses "FILE", "POD:FILE" or "NAMESPACE/POD:FILE".
 * @throws CommandError
 */
export function parseFileSpec(text: string): FileSpec {
  const colon = text.indexOf(":");
  if (colon < 0) return { path: withoutSlash(text) };
  const names = text.slice(0, colon).split("/");
  if (colon === 0 || names.length > 2) throw new CommandError(FORMAT);
  const [pod = "", namespace] = names.reverse();
  return {
    pod,
    ...(namespace !== undefined && { namespace }),
    path: withoutSlash(text.slice(colon + 1)).replaceAll("\\", "/"),
  };
}
