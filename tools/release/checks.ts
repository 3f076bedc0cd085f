import { git, readManifest, readText } from "../lib/repository.ts";
import { unreleasedChanges } from "./changelog.ts";
import { currentVersions } from "./versions.ts";

interface Precondition {
  name: string;
  /** Returns the problem, or undefined if the precondition holds. */
  check(version: string): string | undefined;
}

/** Compares major, minor and patch. */
const compareVersions = (a: string, b: string) => a.localeCompare(b, "en", { numeric: true });

/** What must be true before a release. */
export const PRECONDITIONS: Precondition[] = [
  {
    name: "the working tree is clean",
    check: () =>
      git("status", "--porcelain") ? "commit or revert your changes (git status)" : undefined,
  },
  {
    name: "the current branch is main",
    check: () => {
      const branch = git("branch", "--show-current");
      return branch === "main" ? undefined : `it is ${branch || "a detached HEAD"}`;
    },
  },
  {
    name: "all files have the same version",
    check: () => {
      const versions = currentVersions();
      return versions.size === 1
        ? undefined
        : [...versions].map(([version, path]) => `${version} in ${path}`).join(", ");
    },
  },
  {
    name: "the version is new",
    check: (version) => {
      if (git("tag", "--list", `v${version}`)) return `the tag v${version} exists`;
      const current = readManifest(".").version;
      return compareVersions(version, current) < 0
        ? `the current version is ${current}`
        : undefined;
    },
  },
  {
    name: "CHANGELOG.md lists the changes",
    check: () =>
      unreleasedChanges(readText("CHANGELOG.md"))
        ? undefined
        : 'there is nothing under "Unreleased"',
  },
];
