// A test file declares what it needs in a comment, such as "// Requires: root, docker", and is
// skipped without it. "// Uses: etcd" names what only some of its tests need; those skip
// themselves. They are comments because a file may not even load on a host that lacks something.
import { readText } from "../lib/repository.ts";
import { isInstallable, REQUIREMENT_NAMES, type RequirementName } from "./requirements.ts";
import type { Result } from "./results.ts";

export interface Declaration {
  requires: RequirementName[];
  uses: RequirementName[];
}

/** What all test files in some directories need, in addition to what they declare. */
const DIRECTORIES: [RegExp, Partial<Declaration>][] = [
  [
    /^tests\/(e2e|packaging)\/(?!browsers\/|drills\/(?!real)|getting-started\/smoke)/,
    {
      requires: ["linux", "namespaces", "cluster-tools", "busybox", "kubectl"],
      uses: ["node-tools"],
    },
  ],
  [
    /^tests\/(e2e|packaging)\/(?!cluster\/basics|drills\/(?!real)|getting-started\/smoke)/,
    { uses: ["tun-for-nobody", "docker", "image-tools", "registry", "etcd", "chromium"] },
  ],
  [/^tests\/e2e\/browsers\//, { requires: ["chromium"], uses: ["firefox"] }],
  [/^tests\/e2e\/(compose|engine|volumes)\//, { requires: ["docker", "image-tools"] }],
  [/^tests\/e2e\/(bug-reports|databases)\//, { requires: ["root", "mmdebstrap"] }],
  [/^tests\/e2e\/vm\//, { requires: ["root", "mmdebstrap", "qemu"] }],
  [/^tests\/packaging\/helm\//, { requires: ["docker", "image-tools", "pinned-clients"] }],
  [/^services\/apiserver\/src\/integration\//, { requires: ["pinned-clients"] }],
  [/^services\/(apiserver|etcd)\/src\/integration\//, { requires: ["linux"], uses: ["etcd"] }],
  [
    /^(services\/(container-runtime|kube-proxy|kubelet)|cluster\/(flotillad|bootstrap|node-agent|overlay|supervisor)|chaos\/fault-agent|packages\/(cri|linux))\//,
    { uses: ["cluster-tools", "busybox", "node-tools"] },
  ],
];

/**
 * Returns what a test file needs.
 * @throws Error if it names an unknown requirement
 */
export function readDeclaration(file: string, text = readText(file)): Declaration {
  const parse = (line: RegExp) =>
    (line.exec(text)?.[1]?.split(",") ?? []).map((word) => {
      const name = REQUIREMENT_NAMES.find((each) => each === word.trim());
      if (name) return name;
      throw new Error(`${file}: "${word.trim()}" is not one of ${REQUIREMENT_NAMES.join(", ")}`);
    });

  const parts = DIRECTORIES.filter(([pattern]) => pattern.test(file)).map(([, part]) => part);
  parts.push({ requires: parse(/^\/\/ Requires: (.*)/m), uses: parse(/^\/\/ Uses: (.*)/m) });
  return {
    requires: parts.flatMap(({ requires = [] }) => requires),
    uses: parts.flatMap(({ uses = [] }) => uses),
  };
}

/** Returns everything that these test files require or use. */
export const listRequirements = (files: string[]): RequirementName[] => [
  ...new Set(files.flatMap((file) => Object.values(readDeclaration(file)).flat())),
];

/**
 * Returns a result for each file that can't run on this host.
 * @param isStrict whether a file fails if it lacks something that could be installed
 */
export function findUnrunnable(
  files: string[],
  missing: RequirementName[],
  isStrict: boolean,
): Result[] {
  return files.flatMap((file): Result[] => {
    const { requires, uses } = readDeclaration(file);
    const name = missing.find(
      (each) => requires.includes(each) || (isStrict && uses.includes(each)),
    );
    if (!name) return [];

    const reason = `needs ${name}`;
    return isStrict && isInstallable(name)
      ? [{ file, outcome: "failed", reason, error: "--strict doesn't skip what can be installed" }]
      : [{ file, outcome: "skipped", reason, isWholeFile: true }];
  });
}
