import assert from "node:assert/strict";
import { dirname, join } from "node:path/posix";
import { test } from "node:test";
import { imports, type Source, sources, WORKSPACES } from "./sources.ts";

/**
 * The layers of the API server, from top to bottom. A file may only import from lower layers. docs/design/api-server.md follows a request
 * through them. New directories must be added here.
 */
const API_SERVER: readonly string[][] = [
  ["main.ts", "index.ts", "embedded.ts"],
  ["assemble.ts"],
  ["core.ts"],
  ["controllers.ts", "definitions.ts"],
  ["config.ts"],
  ["flags.ts"],
  ["flags", "grpc"],
  ["http"],
  ["chain.ts"],
  ["documents", "special"],
  ["aggregation", "proxy", "usage"],
  ["bootstrap", "extensions", "fairness", "streams", "validation"],
  ["registry"],
  ["admission", "audit", "authn"],
  ["authz", "network"],
  ["storage", "tls"],
  ["file-reload.ts", "request"],
];

/** The layers of flotillad. Each directory's index documents its purpose and defines its public API. */
const FLOTILLAD: readonly string[][] = [
  ["main.ts", "index.ts", "relay", "watchdog"],
  ["assemble.ts"],
  ["switches"],
  ["control"],
  ["dashboard"],
  ["daemon"],
  ["faults"],
  ["cluster"],
  ["egress", "service-proxy"],
  ["access"],
  ["nodes"],
  ["certificates"],
  ["config"],
  ["errors.ts"],
];

interface Arrow {
  /** The closest common parent directory. */
  within: string;
  /** The importing and the imported entry of that directory. */
  from: string;
  to: string;
  /** An example for error messages, as "file imports file". */
  example: string;
}

/**
 * Converts a file's imports to edges between directories. If `src/http/handler.ts` imports `src/request/call.ts`, there is an edge from
 * `http` to `request` within `src`. Type imports count, too, since readers must know the other file to understand this one.
 */
function arrowsOf({ path, room, text }: Source): Arrow[] {
  const name = WORKSPACES.find(({ directory }) => directory === room)?.manifest.name;
  return imports(text).flatMap((specifier) => {
    const own = specifier.startsWith(`${name}/`);
    if (!own && !specifier.startsWith(".")) return [];
    const target = own ? join(room, "src", specifier.slice(`${name}/`.length)) : join(dirname(path), specifier);
    const [a, b] = [path.split("/"), target.split("/")];
    const fork = a.findIndex((part, at) => part !== b[at]);
    if (fork < 0) return [];
    return [{ within: a.slice(0, fork).join("/"), from: a[fork]!, to: b[fork]!, example: `${path} imports ${target}` }];
  });
}

const shipped = () => sources().filter(({ isTest }) => !isTest);

/** Returns the shortest cycle through `start`, or undefined if there is none. */
function circleAt(start: string, arrows: readonly Arrow[]): Arrow[] | undefined {
  const ways: Arrow[][] = arrows.filter(({ from }) => from === start).map((arrow) => [arrow]);
  const seen = new Set<string>();
  for (const way of ways) {
    const { to } = way.at(-1)!;
    if (to === start) return way;
    if (seen.has(to)) continue;
    seen.add(to);
    ways.push(...arrows.filter(({ from }) => from === to).map((arrow) => [...way, arrow]));
  }
  return undefined;
}

test("no workspace has import cycles between directories", () => {
  const circles = new Set<string>();
  for (const arrows of Map.groupBy(shipped().flatMap(arrowsOf), ({ within }) => within).values()) {
    // One edge per pair is enough. Cycles between files of the same directory are allowed, because these may belong together.
    const pairs = [...new Map(arrows.map((arrow) => [`${arrow.from} ${arrow.to}`, arrow])).values()];
    for (const folder of new Set(pairs.map(({ from }) => from).filter((name) => !name.includes(".")))) {
      const circle = circleAt(folder, pairs);
      if (circle) circles.add(circle.map(({ example }) => example).join(", "));
    }
  }
  assert.deepEqual([...circles], [], "a circle of folders: put what both need below them, or hand it in from above");
});

/** Returns the imports in a workspace that don't go from a higher layer to a lower one. */
function climbing(room: string, layers: readonly string[][]): string[] {
  const floors = new Map(layers.flatMap((names, depth) => names.map((name) => [name, depth] as const)));
  return shipped()
    .filter((source) => source.room === room)
    .flatMap(arrowsOf)
    .filter((arrow) => arrow.within === `${room}/src`)
    .filter(({ from, to }) => !(floors.get(from)! < floors.get(to)!))
    .map(({ example }) => example);
}

test("each layer of the API server imports only lower layers", () => {
  assert.deepEqual(climbing("services/apiserver", API_SERVER), []);
});

test("each layer of flotillad imports only lower layers, and only what their index names", () => {
  assert.deepEqual(climbing("cluster/flotillad", FLOTILLAD), []);
  const src = "cluster/flotillad/src";
  const past = shipped()
    .filter(({ room }) => room === "cluster/flotillad")
    .flatMap(arrowsOf)
    .filter(({ within, to, example }) => within === src && !to.endsWith(".ts") && !example.endsWith(` ${src}/${to}/index.ts`))
    .map(({ example }) => example);
  assert.deepEqual(past, [], `import from the folder's index.ts`);
});
