import { createHash } from "node:crypto";
import { createReadStream, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { removeTree } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { getPlatform } from "./manifest.ts";

export interface DirectoryImage {
  name: string;
  entrypoint?: string[];
  cmd: string[];
  env: Record<string, string>;
}

const LAYER = "layer.tar";

/**
 * Writes an archive in the format of `docker save`, with an image made from a directory. All files
 * are owned by root.
 */
export const packDirectory = (
  dir: string,
  image: DirectoryImage,
  archive: string,
  arch: string,
): Promise<void> => packImages(dir, [image], archive, arch);

/**
 * Writes an archive with several images that share one layer, made from the directory, and differ
 * in their command.
 */
export async function packImages(
  dir: string,
  images: readonly DirectoryImage[],
  archive: string,
  arch: string,
): Promise<void> {
  const staging = mkdtempSync(`${archive}-`);
  const write = (file: string, content: unknown) =>
    writeFileSync(join(staging, file), JSON.stringify(content));

  try {
    const layer = join(staging, LAYER);
    await run(["tar", "-C", dir, "--numeric-owner", "--owner=0", "--group=0", "-cf", layer, "."]);

    const hash = createHash("sha256");
    await pipeline(createReadStream(layer), hash);
    const rootfs = { type: "layers", diff_ids: [`sha256:${hash.digest("hex")}`] };

    const entries = images.map(({ name, entrypoint, cmd, env }, i) => {
      const Config = `config-${i}.json`;
      const settings = {
        Entrypoint: entrypoint,
        Cmd: cmd,
        Env: Object.entries(env).map(([key, value]) => `${key}=${value}`),
      };
      write(Config, { ...getPlatform(arch), config: settings, rootfs });
      return { Config, RepoTags: [name], Layers: [LAYER] };
    });
    write("manifest.json", entries);

    await run([
      "tar",
      "-C",
      staging,
      "-cf",
      archive,
      "manifest.json",
      ...entries.map(({ Config }) => Config),
      LAYER,
    ]);
  } finally {
    await removeTree(staging);
  }
}
