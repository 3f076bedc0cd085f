import { createHash } from "node:crypto";
import { lstatSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";

/**
 * The result of `put`: the manifest was up to date, was written, or was edited or removed by the
 * user.
 */
export type Outcome = "same" | "written" | "edited" | "removed";

const hashText = (text: string): string => createHash("sha256").update(text).digest("hex");

/**
 * Writes static pod manifests without overwriting the user's changes.
 *
 * Owns the file `record`, which holds a hash of each manifest as it was last written. Invariants:
 * 1. A manifest that doesn't match its hash was edited by the user and is left unchanged.
 * 2. The manifest is written before its hash. After a crash in between, the next start finds the
 *    desired text and adds the hash.
 */
export class ManifestWriter {
  private readonly dir: string;
  readonly record: string;

  constructor(dir: string, record: string) {
    this.dir = dir;
    this.record = record;
  }

  /**
   * Writes `text` to the manifest `name`, unless a user has edited it. A removed manifest is only
   * recreated with `restore`, because moving a manifest away is the standard way to stop a static
   * pod.
   */
  put(name: string, text: string, { restore }: { restore: boolean }): Outcome {
    const file = join(this.dir, name);
    const hashes = this.hashes();
    const known = hashes[name];
    const found = lstatSync(file, { throwIfNoEntry: false });
    if (!found) {
      if (known !== undefined && !restore) return "removed";
    } else {
      // A symlink's target is a path on the node, so it can't be read from here.
      if (!found.isFile()) return "edited";

      const current = readFileSync(file, "utf8");
      if (current === text) {
        if (known !== hashText(text)) this.remember(hashes, name, text);
        return "same";
      }
      if (known !== hashText(current)) return "edited";
    }
    replaceFile(file, text);
    this.remember(hashes, name, text);
    return "written";
  }

  /** Returns whether a user has changed the manifest since it was written. */
  isEdited(name: string): boolean {
    const file = join(this.dir, name);
    const found = lstatSync(file, { throwIfNoEntry: false });
    if (!found) return false;
    return !found.isFile() || this.hashes()[name] !== hashText(readFileSync(file, "utf8"));
  }

  /** Returns the paths of the named manifests that haven't been edited since they were written. */
  unedited(names: readonly string[]): string[] {
    const hashes = this.hashes();
    return names
      .filter((name) => Object.hasOwn(hashes, name) && !this.isEdited(name))
      .map((name) => join(this.dir, name));
  }

  private hashes(): Record<string, string> {
    // Without hashes, every manifest that differs counts as edited and is kept.
    return readOptionalJson<Record<string, string>>(this.record) ?? {};
  }

  private remember(hashes: Record<string, string>, name: string, text: string): void {
    replaceFile(this.record, `${JSON.stringify({ ...hashes, [name]: hashText(text) }, null, 2)}\n`);
  }
}
