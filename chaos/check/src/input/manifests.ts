import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { KubeObject } from "@flotilla/api";
import { unlessErrorCode } from "@flotilla/base";
import type { Environment } from "@flotilla/kubectl";
import { parseObjects, readTexts } from "@flotilla/kubectl/objects/files.ts";
import { CommandError, run } from "@flotilla/process/command.ts";
import { readUserBytes } from "@flotilla/process/read-input.ts";

const MAX_OBJECTS = 1000;
const RENDER_TIMEOUT_MS = 120_000;
const MANIFEST_FILE = /\.(ya?ml|json)$/;
const KUSTOMIZATIONS = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/** An object as it is written. Only its `apiVersion` and `kind` have been checked. */
export interface Manifest {
  /** The file, chart or namespace that has it, for messages. */
  source: string;
  object: KubeObject;
}

export interface Source {
  /** A file, a directory of files, a kustomization, or a Helm chart. */
  path: string;
  /** Whether subdirectories are read too. They always are if the directory itself has no pods. */
  recursive?: boolean | undefined;
  /** The namespace of Helm's release. */
  namespace: string;
  /** Helm's release name, and its flags such as `--values`. */
  release: string;
  helmArgs: readonly string[];
  /** Whether a chart is rendered as for `helm upgrade`, which leaves out the directory crds. */
  isUpgrade?: boolean;
  /** The binary that builds a kustomization. Defaults to the kubectl on the PATH. */
  kubectlBinary?: string;
  /** The complete environment of the kubectl that builds a kustomization. */
  variables: Readonly<Record<string, string>>;
}

/**
 * Reads an application's objects without a cluster.
 * @throws Error with the reason for the user
 */
export async function readManifests(source: Source, kubectl: Environment): Promise<Manifest[]> {
  const { path } = source;
  const texts = await render(source, withLimit(kubectl));

  const chart = texts.find((text) => basename(text.source) === "Chart.yaml");
  if (chart) {
    throw new Error(`${dirname(chart.source)} is a Helm chart, so give that directory instead`);
  }

  const objects = texts.flatMap((text) =>
    parseObjects(text)
      .filter((object) => !isCheckFile(object))
      .map((object) => ({ source: text.source, object })),
  );
  if (objects.length === 0) throw new Error(`${path} has no objects`);
  if (objects.length > MAX_OBJECTS) {
    throw new Error(`${path} has ${objects.length} objects, and the limit is ${MAX_OBJECTS}`);
  }
  return objects;
}

export const isChart = (path: string): boolean =>
  existsSync(join(path, "Chart.yaml")) || path.endsWith(".tgz");

/** Returns the YAML of a chart, of a kustomization, or of each plain file. */
async function render(source: Source, kubectl: Environment) {
  const { path, helmArgs } = source;
  if (isChart(path)) return [{ source: path, text: await renderChart(source) }];
  if (helmArgs.length > 0) {
    if (!existsSync(path)) throw new Error(`the path "${path}" does not exist`);
    throw new Error(`--values and --set need a Helm chart, but ${path} has no Chart.yaml`);
  }

  if (KUSTOMIZATIONS.some((name) => existsSync(join(path, name)))) {
    return buildKustomization(source, kubectl);
  }
  const read = (recursive: boolean) => readTexts(kubectl, { filename: [path], recursive });
  const names = await kubectl.files.list(path);
  if (source.recursive || !names?.some((name) => MANIFEST_FILE.test(name))) return read(true);
  const texts = await read(false);
  return texts.some(({ text }) => text.includes("containers")) ? texts : read(true);
}

/** Runs `kubectl kustomize`. The built-in kubectl lacks some fields, so it is only the fallback. */
async function buildKustomization(
  { path, kubectlBinary = "kubectl", variables }: Source,
  builtIn: Environment,
) {
  // kubectl could mistake a relative path for a flag or a Git repository.
  const argv = [kubectlBinary, "kustomize", resolve(path)];
  // kustomize passes the `ref` of a remote base to git, which may read it as an option. With the
  // other transports, "?ref=--upload-pack=COMMAND" would run a command here or on an SSH server.
  const env = { ...variables, GIT_ALLOW_PROTOCOL: "https" };
  try {
    const text = await run(argv, { env, timeoutMs: RENDER_TIMEOUT_MS, signal: builtIn.signal });
    return [{ source: path, text }];
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    if (error.code === "ENOENT") {
      return readTexts(builtIn, { filename: [], kustomize: path, recursive: false });
    }
    const reason = error.printed || error.message;
    throw new Error(`could not build the kustomization ${path}: ${reason}`, { cause: error });
  }
}

/** Limits the size of the files that are read. */
function withLimit(kubectl: Environment): Environment {
  const read = async (path: string) =>
    unlessErrorCode(["ENOENT", "ENOTDIR", "EISDIR"], () => readUserBytes(resolve(path)));
  return { ...kubectl, files: { ...kubectl.files, read } };
}

function renderChart({ path, namespace, release, helmArgs, isUpgrade }: Source): Promise<string> {
  const mode = isUpgrade ? "--is-upgrade" : "--include-crds";
  const flags = [mode, "--skip-tests", `--namespace=${namespace}`, ...helmArgs];
  const argv = ["helm", "template", ...flags, "--", release, path];
  return run(argv, { timeoutMs: RENDER_TIMEOUT_MS }).catch((error) => {
    if (!(error instanceof CommandError)) throw error;
    const reason =
      error.code === "ENOENT"
        ? "helm is not installed. Install it, or check the output of `helm template`"
        : error.printed || error.message;
    throw new Error(`could not render the chart ${path}: ${reason}`, { cause: error });
  });
}

const isCheckFile = ({ apiVersion = "", kind }: KubeObject): boolean =>
  kind === "Check" && apiVersion.startsWith("flotilla.dev/");
