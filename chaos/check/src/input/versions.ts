// Reads what `--from` adds to a check: the old version, and the new one as an upgrade applies it.
import { cpSync, existsSync, lstatSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { tryParseYaml } from "@flotilla/api/yaml-file.ts";
import { allCaptures, errorMessage, unlessErrorCode } from "@flotilla/base";
import type { Fact } from "@flotilla/chaos-runner";
import type { Environment } from "@flotilla/kubectl";
import { capture } from "@flotilla/process/command.ts";
import { readUserBytes } from "@flotilla/process/read-input.ts";
import * as z from "zod";
import { isChart, type Manifest, readManifests, type Source } from "./manifests.ts";
import { checkOutRevision, findCounterpart } from "./revision.ts";

const VALUES_FLAG = "--values=";
const SET_FLAG = "--set=";
/** A key in Helm's `a=1,b={x,y}`, with its value. A backslash escapes a comma. */
const SET_KEY = /([^=,]+)=(?:\{[^}]*\}|(?:\\.|[^,])*)/gs;
const MAX_UNPACKED_BYTES = 100 * 1024 * 1024;
const BUILD_TIMEOUT_MS = 120_000;
const MAX_ERROR_LENGTH = 200;

/** The part of Chart.yaml that says where its dependencies are from. */
const CHART = z.object({ dependencies: z.array(z.object({ repository: z.string().nullish() })) });

/** The options `--from` and `--from-set`. */
export interface OldVersion {
  /** A file, a directory, a chart, or a Git revision. */
  from: string;
  /** Pairs such as "image.tag=1.3". */
  set: readonly string[];
}

export interface UpgradeManifests {
  /** Where the old version is from, such as "main (51ad695e4271)". */
  origin: string;
  old: Manifest[];
  /** The values of the old version's placeholders, if it isn't a chart. */
  oldVariables: Record<string, string>;
  /** The new version as an upgrade applies it. */
  upgrade: Manifest[];
  isChart: boolean;
  /** Whether the new chart has the function `lookup` anywhere. */
  usesLookup: boolean;
  /** Whether it has .Release.Revision anywhere. */
  usesRevision: boolean;
  /** Why the chart couldn't be rendered as an upgrade, if it couldn't. */
  upgradeError?: string;
}

/** Returns whether a template of a chart or of its dependencies matches a pattern. */
function searchTemplates(chart: string, pattern: RegExp): boolean {
  const files = statSync(chart).isDirectory()
    ? readdirSync(chart, { recursive: true, encoding: "utf8" })
        .filter((name) => /^(templates|charts)\/.*\.(ya?ml|tpl|tgz)$/.test(name))
        .map((name) => join(chart, name))
    : [chart];
  return files.some((file) => {
    const bytes = readUserBytes(file);
    const options = { maxOutputLength: MAX_UNPACKED_BYTES };
    const text = (file.endsWith(".tgz") ? gunzipSync(bytes, options) : bytes).toString("latin1");
    return pattern.test(text);
  });
}

/**
 * Gives a revision's chart the dependencies that aren't committed. They are copied from the new
 * chart if they are certainly the same, and are otherwise built by Helm.
 */
async function provideDependencies(
  chart: string,
  oldChart: string,
  signal: AbortSignal | undefined,
) {
  const read = (path: string) => unlessErrorCode(["ENOENT", "ENOTDIR"], () => readUserBytes(path));
  const listArchives = (directory: string) =>
    (unlessErrorCode(["ENOENT"], () => readdirSync(join(directory, "charts"))) ?? []).filter(
      (name) => name.endsWith(".tgz"),
    );
  const manifest = read(join(oldChart, "Chart.yaml"))?.toString() ?? "";
  // A link in the revision could lead anywhere, and Helm deletes outdated archives.
  const isLinked = [oldChart, join(oldChart, "charts")].some((path) =>
    lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink(),
  );
  const { dependencies = [] } = CHART.safeParse(tryParseYaml(manifest)).data ?? {};
  const hasRemote = dependencies.some(({ repository }) => repository);
  if (!hasRemote || isLinked || listArchives(oldChart).length > 0) return;

  // The archive of a local chart has the new version's templates, whatever its version says.
  const lock = read(join(chart, "Chart.lock"));
  const isSame =
    lock && read(join(oldChart, "Chart.lock"))?.equals(lock) && !lock.includes("file://");
  if (isSame) {
    for (const name of listArchives(chart)) {
      cpSync(join(chart, "charts", name), join(oldChart, "charts", name));
    }
    return;
  }
  // If this fails, the dependencies may be unpacked in charts. Otherwise rendering names the missing ones.
  await capture(["helm", "dependency", "build", oldChart], { timeoutMs: BUILD_TIMEOUT_MS, signal });
}

async function readOld(source: Source, { from, set }: OldVersion, kubectl: Environment) {
  const { path, helmArgs, variables } = source;
  using checkout = existsSync(from)
    ? undefined
    : await checkOutRevision(path, from, { variables, signal: kubectl.signal });
  const oldPath = checkout ? checkout.locate(path) : from;
  if (!oldPath) throw new Error(`--from ${from}: that revision doesn't have ${path}`);
  if (isChart(oldPath) !== isChart(path)) {
    throw new Error(`--from ${from}: either both versions must be Helm charts, or neither`);
  }

  // The old version has its own values, if they are in the same place.
  const locate = (file: string) =>
    (checkout ? checkout.locate(file) : findCounterpart(file, path, oldPath)) ?? file;
  const oldArgs = [
    ...helmArgs.map((arg) =>
      arg.startsWith(VALUES_FLAG) ? VALUES_FLAG + locate(arg.slice(VALUES_FLAG.length)) : arg,
    ),
    ...(isChart(path) ? set.map((pair) => SET_FLAG + pair) : []),
  ];
  const origin =
    checkout && !from.startsWith(checkout.commit) ? `${from} (${checkout.commit})` : from;
  try {
    if (checkout && isChart(path)) await provideDependencies(path, oldPath, kubectl.signal);
    const manifests = await readManifests({ ...source, path: oldPath, helmArgs: oldArgs }, kubectl);
    const old = manifests.map((each) => ({
      ...each,
      source: `${each.source.replace(oldPath, path)} of the old version`,
    }));
    return { origin, old };
  } catch (error) {
    const reason = errorMessage(error).replaceAll(oldPath, checkout ? path : oldPath);
    throw new Error(`the old version, ${origin}: ${reason}`, { cause: error });
  }
}

/**
 * Names the values files and the keys that the command line has set, as facts for the report. It
 * leaves out the values, which may be passwords, because reports are shared.
 */
export function describeValues(helmArgs: readonly string[], oldVersion?: OldVersion): Fact[] {
  const listKeys = (pairs: string) => allCaptures(SET_KEY, pairs, 1).flat();
  const given = helmArgs.flatMap((arg) =>
    arg.startsWith(VALUES_FLAG)
      ? [arg.slice(VALUES_FLAG.length)]
      : listKeys(arg.slice(SET_FLAG.length)).map((key) => `--set ${key}`),
  );
  const old = (oldVersion?.set ?? []).flatMap(listKeys).map((key) => `--from-set ${key}`);
  const all = [...given, ...old];
  return all.length > 0 ? [["Values from", all.join(", ")]] : [];
}

function parsePairs(pairs: readonly string[]): Record<string, string> {
  const entries = pairs.map((pair) => {
    const [, name, value] = /^(\w+)=(.*)$/s.exec(pair) ?? [];
    if (name === undefined) throw new Error(`--from-set ${pair}: write it as NAME=VALUE`);
    return [name, value];
  });
  return Object.fromEntries(entries);
}

/**
 * Reads the manifests of an upgrade.
 * @param installation the new version, as `source` gives it
 * @throws Error with the reason for the user
 */
export async function readUpgrade(
  source: Source,
  installation: Manifest[],
  oldVersion: OldVersion,
  kubectl: Environment,
): Promise<UpgradeManifests> {
  const { origin, old } = await readOld(source, oldVersion, kubectl);
  if (!isChart(source.path)) {
    const oldVariables = parsePairs(oldVersion.set);
    return {
      origin,
      old,
      oldVariables,
      upgrade: installation,
      isChart: false,
      usesLookup: false,
      usesRevision: false,
    };
  }

  const chart = {
    origin,
    old,
    oldVariables: {},
    isChart: true,
    usesLookup: searchTemplates(source.path, /\blookup\s+["$.(]/),
    usesRevision: searchTemplates(source.path, /\.Release\.Revision\b/),
  };
  try {
    const upgrade = await readManifests({ ...source, isUpgrade: true }, kubectl);
    // Helm neither changes nor deletes the CRDs of the directory crds.
    const isUntouched = ({ object }: Manifest) =>
      object.kind === "CustomResourceDefinition" &&
      !upgrade.some((other) => other.object.metadata?.name === object.metadata?.name);
    return { ...chart, upgrade: [...old.filter(isUntouched), ...upgrade] };
  } catch (error) {
    // Many charts refuse an upgrade if they can't look up their passwords.
    if (!chart.usesLookup) throw error;
    const upgradeError = errorMessage(error).replace(/\s+/g, " ").slice(0, MAX_ERROR_LENGTH);
    return { ...chart, upgradeError, upgrade: await readManifests(source, kubectl) };
  }
}
