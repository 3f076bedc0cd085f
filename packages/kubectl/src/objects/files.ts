import { isObject, type KubeObject, parseLabelSelector } from "@flotilla/api";
import type { Environment } from "../environment.ts";
import { CommandError } from "../errors.ts";
import { bool, list, text } from "../flags/flag.ts";
import { build } from "../kustomize/build.ts";
import { compactJson } from "../print/json.ts";
import { yamlText } from "../print/yaml.ts";
import type { Kinds } from "../server/kinds.ts";
import { parse, splitDocuments } from "./documents.ts";
import { inNamespace, type ResourceInfo } from "./found.ts";

export const FILE_FLAGS = {
  filename: list("A file or directory with manifests, or - for stdin.", "f"),
  kustomize: text("A kustomization directory to build.", "k"),
  recursive: bool("Process the directory recursively.", "R"),
};

export interface FileOptions {
  readonly filename: readonly string[];
  readonly kustomize?: string;
  readonly recursive: boolean;
}

/** Returns whether -f or -k was given. */
export const hasFileArguments = ({
  filename,
  kustomize,
}: Pick<FileOptions, "filename" | "kustomize">): boolean =>
  filename.length > 0 || Boolean(kustomize);

const EXTENSIONS = [".json", ".yaml", ".yml"];

interface Text {
  readonly source: string;
  readonly text: string;
}

/**
 * Reads the objects in the files that -f names. Those that can be read are returned even if others
 * can't.
 */
export async function readFiles(
  env: Environment,
  kinds: Kinds,
  options: FileOptions,
  { namespace, explicitNamespace }: { namespace: string; explicitNamespace: boolean },
  selector = "",
): Promise<{ found: ResourceInfo[]; errors: unknown[] }> {
  const found: ResourceInfo[] = [];
  const errors: unknown[] = [];
  for (const { source, text } of await readTexts(env, options)) {
    for (const document of splitDocuments(text)) {
      try {
        for (const object of parseDocumentObjects(document, source)) {
          found.push(
            inNamespace(await recognized(kinds, object, source), namespace, explicitNamespace),
          );
        }
      } catch (error) {
        errors.push(error);
      }
    }
  }
  if (selector.trim() === "") return { found, errors };
  const matcher = parseLabelSelector(selector);
  return { found: found.filter(({ object }) => matcher.matches(object.metadata.labels)), errors };
}

/**
 * Reads the manifests that -f names, or builds those of the kustomization that -k names.
 * @throws CommandError if a file doesn't exist
 */
export async function readTexts(
  env: Environment,
  { filename, kustomize, recursive }: FileOptions,
): Promise<Text[]> {
  const { files, input } = env;
  if (kustomize) {
    if (filename.length > 0) throw new CommandError("only one of -f or -k can be specified");
    if (recursive) throw new CommandError("the -k flag can't be used with -f or -R");
    return [{ source: kustomize, text: (await build(env, kustomize)).map(yamlText).join("---\n") }];
  }

  const read = async (path: string): Promise<Text[] | undefined> => {
    const bytes = await files.read(path);
    return bytes && [{ source: path, text: new TextDecoder().decode(bytes) }];
  };

  const readDirectory = async (path: string): Promise<Text[] | undefined> => {
    const names = await files.list(path);
    if (!names) return undefined;
    const texts: Text[] = [];
    for (const name of names.sort()) {
      const inner = `${path.replace(/\/$/, "")}/${name}`;
      const requested = EXTENSIONS.some((extension) => name.endsWith(extension));
      texts.push(
        ...((requested ? await read(inner) : undefined) ??
          (recursive ? await readDirectory(inner) : undefined) ??
          []),
      );
    }
    return texts;
  };

  const texts: Text[] = [];
  if (filename.filter((path) => path === "-").length > 1) {
    throw new CommandError("standard input cannot be used for multiple arguments");
  }
  for (const path of filename) {
    if (/^https?:\/\//.test(path)) {
      throw new CommandError(
        `unable to read URL ${JSON.stringify(path)}: this kubectl can't download files`,
      );
    }

    const found =
      path === "-"
        ? [{ source: "STDIN", text: await input() }]
        : ((await readDirectory(path)) ?? (await read(path)));
    if (!found) throw new CommandError(`the path ${JSON.stringify(path)} does not exist`);
    if (found.length === 0) {
      throw new CommandError(
        `error reading [${path}]: recognized file extensions are [${EXTENSIONS.join(" ")}]`,
      );
    }
    texts.push(...found);
  }
  return texts;
}

/**
 * Returns the objects in YAML or JSON documents, without looking up their kinds.
 * @throws CommandError
 */
export const parseObjects = ({ source, text }: Text): KubeObject[] =>
  splitDocuments(text).flatMap((document) => parseDocumentObjects(document, source));

function parseDocumentObjects(document: string, source: string): KubeObject[] {
  const tree = parse(document, source);
  return tree === null ? [] : objectsIn(tree, source);
}

/**
 * Returns an object, or the items of a list.
 * @throws CommandError
 */
function objectsIn(tree: unknown, source: string): KubeObject[] {
  if (!isObject(tree)) {
    throw new CommandError(
      `unable to decode ${JSON.stringify(source)}: json: cannot unmarshal into Go value`,
    );
  }
  const problem = (what: string) =>
    new CommandError(
      `unable to decode ${JSON.stringify(source)}: Object '${what}' is missing in '${compactJson(tree)}'`,
    );
  if (!tree["kind"]) throw problem("Kind");
  if (!tree["apiVersion"]) throw problem("apiVersion");
  const { items, kind } = tree;
  if (typeof kind !== "string" || typeof tree["apiVersion"] !== "string") {
    throw new CommandError(
      `unable to decode ${JSON.stringify(source)}: kind and apiVersion must be strings`,
    );
  }
  // Its fields were checked above.
  if (!kind.endsWith("List") || !Array.isArray(items)) return [tree as unknown as KubeObject];
  // The items of a typed list, such as a PodList, may leave out their type.
  const type = { apiVersion: tree["apiVersion"], kind: kind.slice(0, -"List".length) };
  return items.flatMap((item) =>
    objectsIn(isObject(item) && !item["kind"] ? { ...item, ...type } : item, source),
  );
}

async function recognized(kinds: Kinds, object: KubeObject, source: string): Promise<ResourceInfo> {
  const { apiVersion = "", kind: name = "", metadata } = object;
  const kind = await kinds.ofObject(apiVersion, name);
  const quoted = JSON.stringify;
  if (!kind) {
    const where = `name: ${quoted(metadata?.name ?? "")} namespace: ${quoted(metadata?.namespace ?? "")} from ${quoted(source)}`;
    throw new CommandError(
      `resource mapping not found for ${where}: no matches for kind ${quoted(name)} in version ${quoted(apiVersion)}\nensure CRDs are installed first`,
    );
  }
  return {
    kind,
    namespace: metadata?.namespace,
    name: metadata?.name ?? "",
    object: { ...object, metadata: { ...metadata } },
    source,
  };
}
