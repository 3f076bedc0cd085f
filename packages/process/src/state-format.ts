import { unlessErrorCode } from "@flotilla/base";
import { readOptionalJson } from "./optional-json.ts";

/**
 * The version of the format in which Flotilla stores clusters, snapshots, exports and the nodes of
 * multi-host clusters. Increase it with every change that makes existing state unusable. Flotilla
 * doesn't convert between formats.
 */
export const STATE_FORMAT = 4;

/** Thrown when state on disk has a format that this version of Flotilla can't read. */
export class StateFormatError extends Error {
  override name = "StateFormatError";
}

/**
 * Checks the `format` field of a saved file. Call it before reading any other field.
 * @param options.subject what the file describes, such as `snapshot "base"`
 * @param options.remedy what the user can do instead of using the other version of Flotilla
 * @throws StateFormatError if the field is missing, or isn't `STATE_FORMAT`
 */
export function requireStateFormat(
  format: unknown,
  { subject, remedy }: { subject: string; remedy: string },
): void {
  if (format === STATE_FORMAT) return;

  const found = typeof format === "number" ? `format ${format}` : "no format version";
  throw new StateFormatError(
    `${subject} was created by another version of Flotilla (it has ${found}, and this version reads format ${STATE_FORMAT}). Nothing was deleted. Use the version that created it, or ${remedy}`,
  );
}

/**
 * Checks the format of the node that `flotilla init` or `join` has created on this host. It does
 * nothing if there is no such node, or if this user can't read its file.
 * @throws StateFormatError
 */
export function requireNodeFormat(nodeFile: string): void {
  const saved = unlessErrorCode(["EACCES"], () => readOptionalJson<{ format?: unknown }>(nodeFile));
  if (!saved) return;

  requireStateFormat(saved.format, {
    subject: "the node on this host",
    remedy: "remove the node with: flotilla reset",
  });
}
