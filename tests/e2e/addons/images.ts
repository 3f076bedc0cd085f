// Programs from conda-forge and Debian, for the images that the addons' own manifests name.
import type { TestEntry } from "@flotilla/oci/testing/images.ts";
import { debianRootfs } from "../../support/debian.ts";
import { readProgram } from "../../support/mirror.ts";
import { fetchPrograms } from "../../support/releases.ts";

/** Resolves to a root file system with all programs that come from Debian. */
export const fetchDebian = (): Promise<string> =>
  debianRootfs(["git", "tini", "redis-server", "prometheus-node-exporter"]);

/** Returns a program of a conda-forge package, as a file in /usr/local/bin. */
export async function fetchProgram(spec: string, name: string): Promise<TestEntry> {
  return readProgram(await fetchPrograms(spec, [spec], [name]), name);
}
