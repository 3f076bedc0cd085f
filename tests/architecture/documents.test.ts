import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import { test } from "node:test";
import { anchors, missingPaths, parseReferences } from "./documents.ts";
import { allFiles, ROOT, sources } from "./sources.ts";

const files = allFiles();
const paths = new Set(
  files.flatMap((file) =>
    file.split("/").map((_, depth, names) => names.slice(0, depth + 1).join("/")),
  ),
);
const documents = new Map(
  files
    .filter((path) => path.endsWith(".md"))
    .map((path) => [path, readFileSync(join(ROOT, path), "utf8")]),
);

test("every path that a document names exists", () => {
  const missing = [...documents].flatMap(([document, text]) =>
    missingPaths(document, text, paths).map((path) => `${document}: ${path}`),
  );
  assert.deepEqual(
    missing,
    [],
    "give paths outside the repository their own root, such as `<state>/run`",
  );
});

test("every link of a document leads to a file, and to a heading in it", () => {
  const broken = [...documents].flatMap(([document, text]) =>
    parseReferences(text)
      .links.filter((link) => !/^[a-z]+:/.test(link))
      .filter((link) => {
        const [path = "", anchor] = link.split("#");
        const target = path === "" ? document : join(dirname(document), path).replace(/\/$/, "");
        return (
          !paths.has(target) ||
          (anchor !== undefined && !anchors(documents.get(target) ?? "").has(anchor))
        );
      })
      .map((link) => `${document}: ${link}`),
  );
  assert.deepEqual(broken, []);
});

test("each workspace has a README that is linked from ARCHITECTURE.md and links to its design decisions", () => {
  const workspaceDirs = new Set(sources().map(({ workspace }) => workspace));
  const overview = new Set(parseReferences(documents.get("ARCHITECTURE.md")!).links);
  const missing = [...workspaceDirs].filter((workspace) => {
    const links = parseReferences(documents.get(`${workspace}/README.md`) ?? "").links;
    return (
      !overview.has(`${workspace}/README.md`) ||
      !links.some((link) => link.includes("../docs/design/"))
    );
  });
  assert.deepEqual(missing, []);
});

test("docs/contents.md links to every page in docs/", () => {
  const listed = new Set(
    parseReferences(documents.get("docs/contents.md")!).links.map((link) => join("docs", link)),
  );
  const missing = [...documents.keys()].filter(
    (path) => path.startsWith("docs/") && path !== "docs/contents.md" && !listed.has(path),
  );
  assert.deepEqual(missing, []);
});

test("a guide whose commands need more than Docker Compose says what to do with only Docker", () => {
  const isForContributors = /\/(development|releasing|test-suites)\.md$/;
  const needsMore =
    /^(npx |npm (start|install|run build)|sudo \.\/flotilla)|\(npx |^(\.\/)?flotilla up .*--(cloud|federation|hollow-nodes|config)/m;
  const explanation =
    /#(following-the-guides-with-only-docker|clusters-that-compose-cant-run)\)|^## Following the guides with only Docker$/m;

  const unexplained = [...documents]
    .filter(([path]) => path.startsWith("docs/guides/") && !isForContributors.test(path))
    .filter(([, text]) => needsMore.test(text) && !explanation.test(text))
    .map(([path]) => path);
  assert.deepEqual(
    unexplained,
    [],
    "link to docs/guides/docker.md#following-the-guides-with-only-docker",
  );
});

test("full, abbreviated and wildcard paths are resolved, and missing ones are reported", () => {
  const known = new Set([
    "packages",
    "packages/a",
    "packages/a/src",
    "packages/a/src/x",
    "packages/a/src/x/one.ts",
    "packages/a/src/two.ts",
  ]);
  const check = (text: string): string[] => missingPaths("packages/a/README.md", text, known);
  assert.deepEqual(
    check(
      "`packages/a/src/x/one.ts`, `two.ts`, `x/`, `packages/*/src/{two,three}.ts`, `x/<name>.ts`",
    ),
    [],
  );
  assert.deepEqual(check("`/etc/x.md`, `<state>/run/`, `apps/v1`, `etc/kubernetes/*.conf`"), []);
  assert.deepEqual(check("`packages/a/one.ts`, `three.ts`, `y/`"), [
    "packages/a/one.ts",
    "three.ts",
    "y/",
  ]);
  assert.deepEqual(check("```\nnode packages/b/main.ts\n```"), ["packages/b/main.ts"]);
});
