import { createHash } from "node:crypto";
import type { AuthConfig } from "@flotilla/rpc/cri";
import type { Checkpoint } from "../checkpoint.ts";

/** The values of upstream's imagePullCredentialsVerificationPolicy. */
export const VERIFICATION_POLICIES = [
  "NeverVerify",
  "NeverVerifyPreloadedImages",
  "NeverVerifyAllowlistedImages",
  "AlwaysVerify",
] as const;

export interface VerificationSettings {
  policy: (typeof VERIFICATION_POLICIES)[number];
  /**
   * The images of the policy NeverVerifyAllowlistedImages: names without a tag, or patterns such as
   * "registry.example/team/*".
   */
  allowlist: readonly string[];
}

/**
 * Hashes of the credentials with which an image was pulled, by the image's name without its tag.
 * "everyone" means that no credentials are needed.
 */
type Access = Record<string, string[] | "everyone">;

const hashCredentials = (auth: AuthConfig): string =>
  createHash("sha256").update(JSON.stringify(auth)).digest("hex");

/**
 * Records which images this kubelet has pulled, by image ID (KEP-2535). A pod may use a private
 * image on this node only if it could pull the image itself. Images without a record existed before
 * the kubelet.
 */
export class PullRecords {
  private readonly file: Pick<Checkpoint<Record<string, Access>>, "load" | "save">;
  private readonly settings: VerificationSettings;
  private readonly images: Map<string, Access>;

  constructor(file: PullRecords["file"], settings: VerificationSettings) {
    this.file = file;
    this.settings = settings;
    this.images = new Map(Object.entries(file.load() ?? {}));
  }

  /**
   * Returns whether a pod with these credentials may use an image without pulling it again.
   * @param repository the image's name without its tag
   */
  mayUse(id: string, repository: string, credentials: readonly AuthConfig[]): boolean {
    const access = this.images.get(id);
    if (!this.verifies(repository, access !== undefined)) return true;
    const known = access?.[repository];
    return (
      known === "everyone" || credentials.some((auth) => known?.includes(hashCredentials(auth)))
    );
  }

  /**
   * Records a successful pull.
   * @param existing the IDs of all images on this node; records of other images are removed. If
   *   they are unknown, all records stay, because any pod may use a private image that has none.
   */
  pulled(
    id: string,
    repository: string,
    auth: AuthConfig | undefined,
    existing: ReadonlySet<string> | undefined,
  ): void {
    for (const other of this.images.keys()) {
      if (existing && !existing.has(other)) this.images.delete(other);
    }
    const access = this.images.get(id) ?? {};
    const known = access[repository] ?? [];
    if (!auth) {
      access[repository] = "everyone";
    } else if (known !== "everyone") {
      access[repository] = [...new Set([...known, hashCredentials(auth)])];
    }
    this.images.set(id, access);
    this.file.save(Object.fromEntries(this.images));
  }

  private verifies(repository: string, wasPulled: boolean): boolean {
    switch (this.settings.policy) {
      case "NeverVerify":
        return false;
      case "NeverVerifyPreloadedImages":
        return wasPulled;
      case "NeverVerifyAllowlistedImages":
        return !this.settings.allowlist.some((name) =>
          name.endsWith("/*") ? repository.startsWith(name.slice(0, -1)) : name === repository,
        );
      case "AlwaysVerify":
        return true;
    }
  }
}
