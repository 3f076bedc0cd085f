import { isConflict, type KubeObject } from "@flotilla/api";
import type { Call } from "../command.ts";
import { CommandError, formatError } from "../errors.ts";
import type { ResourceInfo } from "../objects/found.ts";
import { patchObject } from "../objects/write.ts";
import type { Query } from "../server/server.ts";

const CONFLICT_HELP = `Please review the fields above--they currently have other managers. Here
are the ways you can resolve this warning:
* If you intend to manage all of these fields, please re-run the apply
  command with the \`--force-conflicts\` flag.
* If you do not intend to manage all of the fields, please edit your
  manifest to remove references to the fields that should keep their
  current managers.
* You may co-own fields by updating your manifest to match the existing
  value; in this case, you'll become the manager if the other manager(s)
  stop managing the field (remove it from their configuration).
See https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts`;

/**
 * Applies an object with server-side apply.
 * @throws CommandError if fields conflict with other managers
 */
export async function applyOnServer(
  { server }: Pick<Call, "server">,
  found: ResourceInfo,
  query: Query,
  force: boolean,
): Promise<KubeObject> {
  try {
    return await patchObject(server, found, "apply", found.object, { ...query, force });
  } catch (error) {
    throw isConflict(error) ? new CommandError(`${formatError(error)}\n${CONFLICT_HELP}`) : error;
  }
}
