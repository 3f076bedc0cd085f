import { SHOP_FILES } from "./shop-scripts.ts";

/**
 * An image that consists of BusyBox and shell scripts. Real clusters and the playground both build
 * it from this description.
 */
export interface ScriptImage {
  /** The name in a lab's `images`. The image is called `lab/NAME`. */
  readonly name: "web" | "shop";
  /** The versions differ only in the environment variable VERSION, which holds the tag. */
  readonly tags: readonly string[];
  /** Like CMD of a Dockerfile. */
  readonly cmd: readonly string[];
  /** File contents by absolute path. Files that start with "#!" are executable. */
  readonly files: Readonly<Record<string, string>>;
  readonly directories: readonly string[];
}

/**
 * A web server that responds with its version and the pod's name. After SIGTERM, it keeps serving
 * for DRAIN seconds.
 */
const WEB = `#!/bin/sh
echo "$VERSION $HOSTNAME" > /www/index.html
trap 'sleep "\${DRAIN:-0}"; exit 0' TERM
httpd -f -p 80 -h /www &
wait
`;

export const SCRIPT_IMAGES: readonly ScriptImage[] = [
  {
    name: "web",
    tags: ["v1", "v2"],
    cmd: ["/bin/web"],
    files: { "/bin/web": WEB },
    directories: ["/www", "/data"],
  },
  {
    name: "shop",
    tags: ["v1", "v2"],
    cmd: ["/bin/shop"],
    files: SHOP_FILES,
    directories: ["/var/lib/db"],
  },
];
