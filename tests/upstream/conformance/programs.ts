// Locates the suite's binaries, which come from upstream's release.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { kubectl } from "@flotilla/testing/clients.ts";
import { ok } from "../../support/run.ts";
import { IMAGE_BINARIES } from "./images.ts";

export interface Programs {
  e2e: string;
  kubectl: string;
  /** The suite's version, such as "v1.36.2". */
  version: string;
  /** Whether images can be built from the binaries in this directory. Otherwise nodes pull them. */
  hasImages: boolean;
}

/** @throws Error with download instructions if the directory doesn't contain the suite */
export async function findBinaries(dir: string): Promise<Programs> {
  const e2e = join(dir, "e2e.test");
  if (!existsSync(e2e)) {
    const archive = `https://dl.k8s.io/v1.36.2/kubernetes-test-linux-${process.arch === "x64" ? "amd64" : process.arch}.tar.gz`;
    throw new Error(
      `${dir} has no e2e.test. Upstream's release contains it:
  mkdir -p ${dir} && curl -L ${archive} | tar -xz -C ${dir} --strip-components=3 kubernetes/test/bin/e2e.test
If you have it in another directory, set --programs or CONFORMANCE_PROGRAMS.`,
    );
  }
  const bundled = join(dir, "kubectl");
  const [, version = "of an unknown version"] =
    /"?\b(v1\.\d+\.\d+[^\s"]*)/.exec(await ok(e2e, ["-version"])) ?? [];
  return {
    e2e,
    kubectl: existsSync(bundled) ? bundled : kubectl(),
    version,
    hasImages: IMAGE_BINARIES.every((name) => existsSync(join(dir, name))),
  };
}

/** Returns the images that the suite names, with registry and tag. */
export async function listImages({ e2e }: Programs): Promise<string[]> {
  return [...new Set((await ok(e2e, ["-list-images"])).trim().split("\n"))].sort();
}
