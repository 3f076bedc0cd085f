// npm installs all packages into one node_modules, so an import works whether or not its workspace
// declares it. It only fails later: in a published library, or in the image's build.
import assert from "node:assert/strict";
import { isBuiltin } from "node:module";
import { test } from "node:test";
import { type Manifest, readManifest, readText } from "../../tools/lib/repository.ts";
import { allFiles, WORKSPACES } from "./sources.ts";

/** The root comes last, since it owns the files that no workspace has. */
const DIRECTORIES = [...WORKSPACES.map(({ directory }) => directory), "tests", "."];

/** npm doesn't install optional peer dependencies, so the root provides them for the bundles. */
const OPTIONAL_PEERS = WORKSPACES.flatMap(({ manifest }) =>
  Object.keys(manifest.peerDependenciesMeta ?? {}),
);

/** Packages that a directory runs or reads files from, without importing them. */
const USED_BY_PATH: Record<string, string[]> = {
  ".": [
    "@biomejs/biome",
    "@bufbuild/buf",
    "@grpc/grpc-js",
    "@kubernetes/client-node",
    "@types/node",
    "koffi",
    "ts-proto",
    "typescript",
    ...OPTIONAL_PEERS,
  ],
  "learn/dashboard": ["@fontsource/dejavu-mono", "@fontsource/dejavu-sans"],
};

/** Only types are imported, and tools/package/kubernetes-types.ts copies them for npm. */
const COPIED_TYPES = "@kubernetes/client-node";

const FOR_DEVELOPMENT =
  /^(docs|tests|tools)\/|\.test\.tsx?$|\/(test|testing|simulation|integration)\//;
const IMPORT =
  /(?:^(?:import|export) [\w\s{},*$]+ from |^import |\b(?:import|import\.meta\.resolve)\(\s*)"((?:@[\w-]+\/)?\w[\w.-]*)(?:\/[^"]*)?"/gm;

/** A benchmark contains a script for k6, which has its own built-in modules. */
const isProvided = (name: string) => isBuiltin(name) || name === "k6";

interface Import {
  directory: string;
  path: string;
  name: string;
  isShipped: boolean;
}

/** Returns all imports of packages. Examples are left out, because they are projects of users. */
function findImports(): Import[] {
  const paths = allFiles().filter((path) => /^(?!examples\/).*\.(tsx?|mjs)$/.test(path));

  return paths.flatMap((path) => {
    const directory = DIRECTORIES.find((each) => path.startsWith(`${each}/`)) ?? ".";
    return [...readText(path).matchAll(IMPORT)].map(([, name = ""]) => ({
      directory,
      path,
      name,
      isShipped: !FOR_DEVELOPMENT.test(path) && name !== COPIED_TYPES,
    }));
  });
}

const getRanges = ({ dependencies, devDependencies }: Manifest) => ({
  ...dependencies,
  ...devDependencies,
});

test("each workspace declares what it imports, and nothing else", () => {
  const byDirectory = Map.groupBy(findImports(), ({ directory }) => directory);
  const problems: string[] = [];

  for (const directory of DIRECTORIES) {
    const manifest = readManifest(directory);
    const imports = byDirectory.get(directory) ?? [];
    const all = getRanges(manifest);
    const shipped = { ...manifest.dependencies, ...manifest.peerDependencies };

    for (const { path, name, isShipped } of imports) {
      if (isProvided(name) || name === manifest.name || name in (isShipped ? shipped : all)) {
        continue;
      }
      const field = isShipped ? "dependencies" : "devDependencies";
      problems.push(`${directory}: add ${name} to ${field}, for ${path}`);
    }

    const used = new Set([...imports.map(({ name }) => name), ...(USED_BY_PATH[directory] ?? [])]);
    for (const name of Object.keys(all)) {
      if (!used.has(name) && !used.has(name.replace("@types/", ""))) {
        problems.push(`${directory}: remove ${name}`);
      }
    }
  }

  assert.deepEqual(problems, []);
});

test("each dependency has a real version, which is the same everywhere", () => {
  const expected = new Map(WORKSPACES.map(({ manifest }) => [manifest.name, manifest.version]));

  for (const directory of DIRECTORIES) {
    for (const [name, range] of Object.entries(getRanges(readManifest(directory)))) {
      if (!expected.has(name)) expected.set(name, range);
      const found = `${directory} has ${name} ${range}`;
      assert.equal(range, expected.get(name), `${found} instead of ${expected.get(name)}`);
      assert.match(range, /^[~^]?\d+\.\d+\.\d+/, `${found}, which is not a version`);
    }
  }
});

test("an installation without devDependencies has the optional peer dependencies", () => {
  const { dependencies = {} } = readManifest(".");
  assert.deepEqual(
    OPTIONAL_PEERS.filter((name) => !(name in dependencies)),
    [],
  );
});

test("published libraries depend only on workspaces that are published too", () => {
  const manifests = WORKSPACES.map(({ manifest }) => manifest);
  const unpublished = manifests.filter(({ publishConfig }) => !publishConfig);

  for (const { name, dependencies = {} } of manifests.filter(
    ({ publishConfig }) => publishConfig,
  )) {
    for (const other of unpublished) {
      assert.ok(!(other.name in dependencies), `${name} depends on ${other.name}`);
    }
  }
});

test("the lock file has the dependencies of each workspace", () => {
  const { packages } = JSON.parse(readText("package-lock.json"));

  for (const directory of DIRECTORIES) {
    const locked = packages[directory === "." ? "" : directory] ?? {};
    assert.deepEqual(
      getRanges(locked),
      getRanges(readManifest(directory)),
      `${directory} has changed: run npm install`,
    );
  }
});
