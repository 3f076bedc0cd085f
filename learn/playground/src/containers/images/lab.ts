import type { Image } from "../image.ts";
import { ETCD } from "./etcd.ts";
import { SCRIPT_IMAGES } from "./script-images.ts";

/** The images of labs and drills that consist of shell scripts. */
export const LAB_SCRIPTS: readonly Image[] = SCRIPT_IMAGES.flatMap(
  ({ name, tags, cmd, files, directories }) =>
    tags.map((tag) => ({
      names: [`lab/${name}`],
      tags: new RegExp(`^${tag}$`),
      sizeMb: 2,
      args: cmd,
      variables: { VERSION: tag },
      files,
      directories,
    })),
);

/** The image for labs that run their own etcd. */
export const LAB_ETCD: Image = { ...ETCD, names: ["lab/etcd"], tags: /^v1$/ };
