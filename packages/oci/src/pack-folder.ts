import { createHash } from "node:crypto";
import { createReadStream, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { removeTree } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { platformOf } from "./manifest.ts";

export interface FolderImage {
  name: string;
  entrypoint?: string[];
  cmd: string[];
  env: Record<string, string>;
}

const LAYER = "layer.tar";

/** Writes an archive as `docker save` does, with an image that contains a folder. All files in it belong to root. */
export const packFolder = (folder: string, image: FolderImage, archive: string, arch: string): Promise<void> =>
  packImages(folder, [image], archive, arch);

/** Writes an archive with several images that contain the same folder, and differ in what they start. The folder is in it only once. */
export async function packImages(folder: string, images: readonly FolderImage[], archive: string, arch: string): Promise<void> {
  const parts = mkdtempSync(`${archive}-`);
  const write = (file: string, content: unknown) => writeFileSync(join(parts, file), JSON.stringify(content));
  try {
    const layer = join(parts, LAYER);
    await run(["tar", "-C", folder, "--numeric-owner", "--owner=0", "--group=0", "-cf", layer, "."]);
    const hash = createHash("sha256");
    await pipeline(createReadStream(layer), hash);
    const rootfs = { type: "layers", diff_ids: [`sha256:${hash.digest("hex")}`] };
    const entries = images.map(({ name, entrypoint, cmd, env }, i) => {
      const Config = `config-${i}.json`;
      const settings = { Entrypoint: entrypoint, Cmd: cmd, Env: Object.entries(env).map(([key, value]) => `${key}=${value}`) };
      write(Config, { ...platformOf(arch), config: settings, rootfs });
      return { Config, RepoTags: [name], Layers: [LAYER] };
    });
    write("manifest.json", entries);
    await run(["tar", "-C", parts, "-cf", archive, "manifest.json", ...entries.map(({ Config }) => Config), LAYER]);
  } finally {
    await removeTree(parts);
  }
}
