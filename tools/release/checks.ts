// What must be true before a release. Each check returns what is wrong, or undefined.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../prepare.mjs";
import { unreleased } from "./changelog.mjs";
import { git } from "./git.mjs";
import { versionsFound } from "./versions.mjs";

const partsOf = (version) => version.split(/[.-]/).slice(0, 3).map(Number);

/** Compares major, minor and patch. */
function compare(a, b) {
  const [left, right] = [partsOf(a), partsOf(b)];
  const at = left.findIndex((part, i) => part !== right[i]);
  return at < 0 ? 0 : left[at] - right[at];
}

export const CHECKS = [
  {
    name: "the work tree has no changes",
    problem: () => git("status", "--porcelain") && "commit or undo them (git status)",
  },
  {
    name: "this is the branch main",
    problem: () => {
      const branch = git("branch", "--show-current");
      return branch === "main" ? undefined : `it is ${branch || "no branch"}`;
    },
  },
  {
    name: "all files agree about the present version",
    problem: () => {
      const found = versionsFound();
      return found.size === 1 ? undefined : [...found].map(([version, path]) => `${version} in ${path}`).join(", ");
    },
  },
  {
    name: "the version is new",
    problem: (version) => {
      if (git("tag", "--list", `v${version}`)) return `the tag v${version} exists`;
      const [present] = versionsFound().keys();
      return compare(version, present) < 0 ? `the present version is ${present}` : undefined;
    },
  },
  {
    name: "CHANGELOG.md says what has changed",
    problem: () => (unreleased(readFileSync(join(ROOT, "CHANGELOG.md"), "utf8")) ? undefined : 'nothing stands below "Unreleased"'),
  },
];
