import { closeSync, existsSync, fstatSync, mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { errorMessage } from "@flotilla/base";
import { attachTree, cloneTree, kernelAtLeast, remountReadOnly } from "@flotilla/linux/mounts.ts";

/** A copy of mounts that isn't attached yet, so it can be carried into another mount namespace. */
export interface Tree {
  descriptor: number;
  target: string;
  readOnly: boolean;
}

/**
 * Whether the kernel can make a cloned tree read-only. Older kernels can only make a mount
 * read-only once it is attached, and not those below it.
 */
export const CLONES_READ_ONLY = kernelAtLeast(5, 12);

/** Owns the descriptors of trees. */
export class Trees implements Disposable {
  private readonly descriptors: number[] = [];

  clone(source: string, target: string, { readOnly = false, recursive = true } = {}): Tree {
    const descriptor = describeFailure(`could not mount ${source} at ${target}`, () =>
      cloneTree(source, { recursive, readonly: readOnly && CLONES_READ_ONLY }),
    );
    this.descriptors.push(descriptor);
    return { descriptor, target, readOnly };
  }

  [Symbol.dispose](): void {
    for (const descriptor of this.descriptors) closeSync(descriptor);
  }
}

/** Attaches a tree, and creates its mount point if it is missing. */
export function attach({ descriptor, target, readOnly }: Tree): void {
  describeFailure(`could not mount ${target}`, () => {
    if (!existsSync(target)) {
      const isDirectory = fstatSync(descriptor).isDirectory();
      mkdirSync(isDirectory ? target : dirname(target), { recursive: true });
      if (!isDirectory) writeFileSync(target, "");
    }

    attachTree(descriptor, realpathSync(target));
    if (readOnly && !CLONES_READ_ONLY) remountReadOnly(target);
  });
}

function describeFailure<T>(what: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw new Error(`${what}: ${errorMessage(error)}`, { cause: error });
  }
}
