import type { Call } from "../command.ts";
import { CommandError } from "../errors.ts";
import type { ResourceInfo } from "../objects/found.ts";
import { deadline } from "./deadline.ts";
import { until } from "./until.ts";

/**
 * Waits until all objects are deleted. A re-created object with a new UID counts as deleted.
 * @throws CommandError on timeout
 */
export async function waitForDeletion(
  call: Pick<Call, "env" | "server">,
  deleted: readonly { found: Omit<ResourceInfo, "object">; uid: string | undefined }[],
  timeoutMs: number,
): Promise<void> {
  const leftMs = deadline(call.env, timeoutMs);
  for (const { found, uid } of deleted) {
    const isDeleted = await until(call, found, leftMs(), (object) =>
      !object || (uid && object.metadata.uid !== uid) ? true : undefined,
    );
    if (!isDeleted) {
      throw new CommandError(
        `timed out waiting for the condition on ${found.kind.resource}/${found.name}`,
      );
    }
  }
}
