// Generates the license notices that must accompany the third-party code in Flotilla's bundles.
// esbuild's metafile says what a bundle contains, so a new dependency is covered as soon as
// something imports it.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type BuildOptions, build, type OutputFile } from "esbuild";
import { type Manifest, ROOT } from "../lib/repository.ts";

export const NOTICES_FILE = "THIRD_PARTY_NOTICES.txt";

export interface Notice {
  /** The name and version, such as "yaml 2.9.1". */
  title: string;
  /** An SPDX expression, if the package declares one. */
  license: string | undefined;
  text: string;
}

/** Runs esbuild, and records which source files end up in the output. */
export class Bundler {
  /** Absolute paths. Files that tree shaking has removed entirely are not included. */
  private readonly inputs = new Set<string>();

  /** Bundles in memory. Relative paths in the options are relative to the repository root. */
  async bundle(options: BuildOptions): Promise<OutputFile[]> {
    const { outputFiles, metafile } = await build({
      absWorkingDir: ROOT,
      logLevel: "warning",
      ...options,
      bundle: true,
      write: false,
      metafile: true,
    });
    for (const { inputs } of Object.values(metafile.outputs)) {
      for (const [path, { bytesInOutput }] of Object.entries(inputs)) {
        // Modules that a plugin or a `browser` field has replaced are listed as "namespace:path".
        if (bytesInOutput > 0 && !path.includes(":")) {
          this.inputs.add(resolve(options.absWorkingDir ?? ROOT, path));
        }
      }
    }
    return outputFiles;
  }

  /** Records a source file that another bundler has put into the output. */
  addInput(path: string): void {
    this.inputs.add(path);
  }

  /** Bundles an entry point that produces a single file. */
  async bundleFile(options: BuildOptions): Promise<Buffer> {
    const [file, ...others] = await this.bundle(options);
    if (!file || others.length > 0) {
      throw new Error(
        `expected exactly one output file for ${JSON.stringify(options.entryPoints)}`,
      );
    }
    return Buffer.from(file.contents);
  }

  /**
   * Returns a notice for each npm package in the bundles so far. Workspaces are symbolic links, so
   * they aren't below node_modules.
   */
  notices(): Notice[] {
    const byPackage = Map.groupBy(
      [...this.inputs].sort(),
      (path) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0],
    );
    return [...byPackage].flatMap(([directory, files]) =>
      directory ? [packageNotice(directory, files)] : [],
    );
  }
}

const LICENSE_FILE = /^((un)?licen[sc]e|copying|copyright|notice)([._-].*)?(?<!\.[cm]?[jt]s)$/i;
const LEADING_COMMENT = /^(?:\s*"use strict";)?\s*((?:\/\/.*\n)+|\/\*[\s\S]*?\*\/)/;

/** Returns the license and NOTICE files of a directory. */
function licenseTexts(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isFile() && LICENSE_FILE.test(entry.name))
    .map(({ name }) => name)
    .sort()
    .map((name) => readFileSync(join(directory, name), "utf8"));
}

/**
 * Returns the copyright headers of source files, and the README's license section. Some packages
 * ship nothing else.
 */
function embeddedLicenseTexts(directory: string, files: string[]): string[] {
  const headers = files.map((file) => LEADING_COMMENT.exec(readFileSync(file, "utf8"))?.[1] ?? "");
  const readme = join(directory, "README.md");
  const sections = existsSync(readme) ? readFileSync(readme, "utf8").split(/^#+ +/m) : [];
  return [
    ...new Set(headers.filter((text) => /copyright/i.test(text))),
    ...sections.filter((text) => /^licen[sc]e/i.test(text)),
  ];
}

/**
 * Returns the notice of an installed npm package.
 * @param files the package's files that are redistributed
 * @throws Error if the package states no license at all, which means that it may not be
 *   redistributed
 */
export function packageNotice(directory: string, files: string[] = []): Notice {
  const { name, version, license }: Manifest = JSON.parse(
    readFileSync(join(directory, "package.json"), "utf8"),
  );
  const texts = licenseTexts(directory);
  if (texts.length === 0) texts.push(...embeddedLicenseTexts(directory, files));
  if (texts.length === 0 && !license) {
    throw new Error(`${name} ${version} is bundled, but has no license`);
  }
  const text =
    texts.map((each) => each.trim()).join("\n\n") || "The package contains no license text.";
  return { title: `${name} ${version}`, license, text };
}

/**
 * Returns the notice of Node.js, which includes those of V8, OpenSSL and its other dependencies.
 * @param binary `bin/node` in a platform package or in an official distribution
 */
export function nodeNotice(binary: string): Notice {
  const directory = dirname(dirname(binary));
  const [text] = licenseTexts(directory);
  if (!text) {
    throw new Error(`the license of Node.js was not found in ${directory}; run npm install`);
  }
  return {
    title: "Node.js (in the container image; a dependency of the npm package)",
    license: "MIT",
    text: text.trim(),
  };
}

/** Formats notices as one text file, sorted and without duplicates. */
export function formatNotices(notices: Notice[]): Buffer {
  const separator = "=".repeat(80);
  const sections = notices.map(
    ({ title, license, text }) =>
      `${separator}\n${title}\nLicense: ${license ?? "see below"}\n${separator}\n\n${text}\n`,
  );
  const introduction =
    "Flotilla is licensed under the Apache License 2.0. It includes the following third-party software.\n";
  return Buffer.from([introduction, ...[...new Set(sections)].sort()].join("\n"));
}
