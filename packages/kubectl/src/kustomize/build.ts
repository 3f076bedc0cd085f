/**
 * Builds a kustomization with its bases. The steps and their order are the same as in kustomize 5.
 */

import { isObject, type KubeObject } from "@flotilla/api";
import { isNonEmpty } from "@flotilla/base";
import type { Environment } from "../environment.ts";
import { CommandError, formatError } from "../errors.ts";
import { decodeDocument, readDocuments } from "./documents.ts";
import { addGenerated, computeHash, generate } from "./generate.ts";
import {
  deprecationWarnings,
  type Kustomization,
  type Patch,
  REPLACEMENT,
  type Replacement,
  readKustomization,
} from "./kustomization.ts";
import { addAnnotations, addLabels } from "./labels.ts";
import { applyPatch } from "./patches.ts";
import { fixReferences } from "./references.ts";
import { replaceValues } from "./replace-values.ts";
import { decodeHeader, Resource } from "./resource.ts";
import { byKind } from "./sort.ts";
import { addAffixes, setImage, setNamespace, setReplicas } from "./transform.ts";

const FILES = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/**
 * Returns the objects of a kustomization.
 * @param dir the kustomization root.
 * @throws CommandError
 */
export async function build(env: Environment, dir: string): Promise<KubeObject[]> {
  const target = new Target(env, dir.replace(/(?<=.)\/+$/, ""));
  const kustomization = await target.read();
  const resources = await target.build(kustomization, []);
  for (const one of resources) if (one.needsHash) one.rename(`${one.now.name}-${computeHash(one)}`);
  fixReferences(resources);
  const sorted = kustomization.sortOptions?.order === "fifo" ? resources : byKind(resources);
  return sorted.map(({ object }) => object);
}

/** Removes "." and ".." from a path, as far as possible. */
function normalizePath(path: string): string {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "." || (part === "" && parts.length > 0)) continue;
    if (part === ".." && parts.length > 0 && parts.at(-1) !== ".." && parts.at(-1) !== "") {
      parts.pop();
    } else {
      parts.push(part);
    }
  }
  return parts.join("/") || ".";
}

/**
 * Returns the error for a resource that can't be loaded. Upstream tries to load a resource as a
 * file and then as a directory, and reports both errors.
 */
function notLoaded(why: string, path: string, what: "file" | "nothing"): CommandError {
  const nothing = `not a valid directory: evalsymlink failure on '${path}' : lstat ${path}: no such file or directory`;
  const reason = what === "file" ? `'${path}': file is not directory` : nothing;
  return new CommandError(
    `accumulating resources: accumulation err='${why}': must build at directory: ${reason}`,
  );
}

/** A kustomization root, like upstream's KustTarget. */
class Target {
  private readonly env: Environment;
  private readonly dir: string;
  /** The roots that include this one, for cycle detection. */
  private readonly ancestors: readonly string[];

  constructor(env: Environment, dir: string, ancestors: readonly string[] = []) {
    this.env = env;
    this.dir = normalizePath(dir);
    this.ancestors = ancestors;
  }

  async read(): Promise<Kustomization> {
    const { dir, env } = this;
    const found: { path: string; text: string }[] = [];
    for (const name of FILES) {
      const path = `${dir}/${name}`;
      const bytes = await env.files.read(path);
      if (bytes) found.push({ path, text: new TextDecoder().decode(bytes) });
    }
    if (found.length > 1) {
      throw new CommandError(`Found multiple kustomization files under: ${dir}\n`);
    }
    if (found.length === 0 && !(await env.files.list(dir))) {
      throw new CommandError(
        `must build at directory: not a valid directory: evalsymlink failure on '${dir}' : lstat ${dir}: no such file or directory`,
      );
    }
    if (!isNonEmpty(found)) {
      throw new CommandError(
        `unable to find one of 'kustomization.yaml', 'kustomization.yml' or 'Kustomization' in directory '${dir}'`,
      );
    }
    const kustomization = readKustomization(found[0].text, found[0].path);
    for (const warning of deprecationWarnings(kustomization)) env.printErr(warning);
    return kustomization;
  }

  /**
   * Loads and generates the objects of a kustomization, and returns them with its changes applied.
   * @param resources those accumulated so far. A component modifies the objects of the
   *   kustomization that includes it
   */
  async build(kustomization: Kustomization, resources: readonly Resource[]): Promise<Resource[]> {
    const all = [...resources];
    for (const path of [...(kustomization.resources ?? []), ...(kustomization.bases ?? [])]) {
      for (const one of await this.load(path)) {
        if (all.some((other) => other.isNamed(one.object) && other.now.name === one.now.name)) {
          throw notLoaded(
            `merging resources from '${path}': may not add resource with an already registered id: ${one.id}`,
            normalizePath(`${this.dir}/${path}`),
            "file",
          );
        }
        all.push(one);
      }
    }

    const common = kustomization.generatorOptions ?? {};
    const deps = { env: this.env, at: (path: string) => this.resolveInRoot(path) };
    for (const one of kustomization.configMapGenerator ?? []) {
      addGenerated(all, await generate("ConfigMap", one, common, deps), one.behavior);
    }
    for (const one of kustomization.secretGenerator ?? []) {
      addGenerated(all, await generate("Secret", one, common, deps), one.behavior);
    }

    let now = all;
    for (const path of kustomization.components ?? []) {
      const component = this.subTarget(path);
      const read = await component.read();
      if (read.kind !== "Component") {
        throw new CommandError(
          `accumulating components: accumulateDirectory: "expected kind 'Component' for path '${component.dir}' but got '${read.kind ?? "Kustomization"}'"`,
        );
      }
      now = await component.build(read, now);
    }
    return this.transform(kustomization, now);
  }

  private async transform(kustomization: Kustomization, given: Resource[]): Promise<Resource[]> {
    const {
      namespace,
      labels = [],
      commonLabels,
      commonAnnotations,
      images = [],
      replicas = [],
    } = kustomization;

    let all = given;
    for (const entry of kustomization.patchesStrategicMerge ?? []) {
      const bytes = entry.includes("\n")
        ? undefined
        : await this.env.files.read(this.resolveInRoot(entry));
      all = applyPatch(all, bytes ? new TextDecoder().decode(bytes) : entry, {}, entry);
    }
    for (const patch of kustomization.patches ?? []) all = await this.patch(all, patch);

    if (namespace) for (const one of all) setNamespace(one, namespace);
    for (const one of all) {
      addAffixes(one, kustomization);
      for (const each of labels) addLabels(one, each);
      if (commonLabels) addLabels(one, { pairs: commonLabels, includeSelectors: true });
      if (commonAnnotations) addAnnotations(one, commonAnnotations);
    }

    for (const patch of kustomization.patchesJson6902 ?? []) all = await this.patch(all, patch);
    for (const one of replicas) setReplicas(all, one);
    for (const image of images) for (const { object } of all) setImage(object, image);
    for (const one of kustomization.replacements ?? []) {
      for (const each of await this.replacements(one)) replaceValues(all, each);
    }
    return all;
  }

  private async patch(resources: readonly Resource[], patch: Patch): Promise<Resource[]> {
    const { path, patch: text } = patch;
    if (path && text) {
      throw new CommandError(
        `patch and path can't be set at the same time\npatch: ${text}\npath: ${path}\n`,
      );
    }
    if (path) {
      return applyPatch(resources, await this.text(path), patch, `[path: ${JSON.stringify(path)}]`);
    }
    if (text) return applyPatch(resources, text, patch, `[patch: ${JSON.stringify(text.trim())}]`);
    throw new CommandError("must specify one of patch and path in\n{}\n");
  }

  /**
   * Returns the replacements of an entry, which is either a replacement itself or the path of a
   * file with replacements.
   */
  private async replacements(one: Replacement): Promise<readonly Replacement[]> {
    if (!one.path) return [one];
    const documents = readDocuments(await this.text(one.path), one.path).flat();
    return decodeDocument(`invalid replacements in ${one.path}`, documents, [REPLACEMENT]);
  }

  /** Loads a manifest file or a kustomization directory. */
  private async load(path: string): Promise<Resource[]> {
    if (/^[a-z+]+:\/\/|^git@|^github\.com/.test(path)) {
      throw new CommandError(
        `accumulating resources from '${path}': this kubectl only reads files and directories, not remote resources`,
      );
    }

    const { env, dir } = this;
    const fullPath = normalizePath(path.startsWith("/") ? path : `${dir}/${path}`);
    if (await env.files.list(fullPath)) {
      const target = this.subTarget(path);
      const kustomization = await target.read().catch((error) => {
        throw new CommandError(
          `accumulating resources: accumulation err='accumulating resources from '${path}'': ${formatError(error)}`,
          1,
          {
            cause: error,
          },
        );
      });
      if (kustomization.kind === "Component") {
        throw new CommandError(
          `accumulating resources: expected kind != 'Component' for path '${target.dir}'`,
        );
      }
      return target.build(kustomization, []);
    }

    const text = await this.text(path).catch(async (error) => {
      throw notLoaded(
        `accumulating resources from '${path}': ${formatError(error)}`,
        fullPath,
        (await env.files.read(fullPath)) ? "file" : "nothing",
      );
    });

    return readDocuments(text, path).flatMap((tree) => {
      if (!isObject(tree)) {
        throw new CommandError(
          `accumulating resources from '${path}': missing metadata.name in object`,
        );
      }
      const { kind, items } = tree;
      const isList = typeof kind === "string" && kind.endsWith("List") && Array.isArray(items);
      return (isList ? items : [tree]).map((object) => {
        if (!object?.kind) {
          throw new CommandError(
            `accumulating resources: accumulating resources from '${path}': missing Resource metadata`,
          );
        }
        return new Resource(decodeHeader(object, path));
      });
    });
  }

  private subTarget(path: string): Target {
    const target = new Target(this.env, path.startsWith("/") ? path : `${this.dir}/${path}`, [
      ...this.ancestors,
      this.dir,
    ]);
    if (target.ancestors.includes(target.dir)) {
      throw new CommandError(
        `accumulating resources: cycle detected: candidate root '${target.dir}' contains visited root '${this.dir}'`,
      );
    }
    return target;
  }

  /**
   * Resolves a file's path. A kustomization may only read files in or below its root.
   * @throws CommandError
   */
  private resolveInRoot(path: string): string {
    const fullPath = normalizePath(path.startsWith("/") ? path : `${this.dir}/${path}`);
    if (this.dir !== "." && !fullPath.startsWith(`${this.dir}/`)) {
      throw new CommandError(`security; file '${fullPath}' is not in or below '${this.dir}'`);
    }
    if (fullPath.startsWith("../") && this.dir === ".") {
      throw new CommandError(`security; file '${fullPath}' is not in or below '.'`);
    }
    return fullPath;
  }

  private async text(path: string): Promise<string> {
    const fullPath = this.resolveInRoot(path);
    const bytes = await this.env.files.read(fullPath);
    if (!bytes) {
      throw new CommandError(
        `evalsymlink failure on '${fullPath}' : lstat ${fullPath}: no such file or directory`,
      );
    }
    return new TextDecoder().decode(bytes);
  }
}
