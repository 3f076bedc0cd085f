/** Upstream's reasons for failed image pulls. */
import type { StartReason } from "../errors.ts";

export type PullReason = Extract<
  StartReason,
  "ErrImagePull" | "RegistryUnavailable" | "SignatureValidationFailed"
>;

/** Errors that a runtime names at the start of its message (`cri-api/pkg/errors`). */
const NAMED = [
  ["RegistryUnavailable", "the registry is unavailable"],
  ["SignatureValidationFailed", "the signature validation failed"],
] as const;

/** Returns the reason and message of a container whose image could not be pulled. */
export function pullFailure(
  image: string,
  runtimeMessage: string,
): { reason: PullReason; message: string } {
  for (const [reason, why] of NAMED) {
    if (runtimeMessage.startsWith(reason)) {
      return {
        reason,
        message: `image pull failed for ${image} because ${why}${runtimeMessage.slice(reason.length)}`,
      };
    }
  }
  return { reason: "ErrImagePull", message: runtimeMessage };
}

/** Returns why this is not a valid image reference. */
export function whyInvalid(name: string): string {
  const [first = "", ...rest] = name.split("/");
  const isHost = rest.length > 0 && (/[.:A-Z]/.test(first) || first === "localhost");
  const repository = (isHost ? rest.join("/") : name).split(":")[0]!;
  const isLowercase = repository === repository.toLowerCase();
  return `invalid reference format${isLowercase ? "" : `: repository name (${repository}) must be lowercase`}`;
}
