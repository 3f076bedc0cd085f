import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { digest } from "../record/signature.ts";
import { writeRootfs } from "./rootfs.ts";

/** A web server that responds with its version and the pod's name. After SIGTERM it keeps serving for DRAIN seconds. */
const WEB = `#!/bin/sh
echo "$VERSION $HOSTNAME" > /www/index.html
trap 'sleep "\${DRAIN:-0}"; exit 0' TERM
httpd -f -p 80 -h /www &
wait
`;
/** Changes with the image's contents, so that images of older versions are replaced. */
export const WEB_DIGEST = digest(WEB);

/** Writes the rootfs of the image `lab/web`: busybox and the script above. @throws LabError */
export async function writeWebFiles(root: string, path: string): Promise<void> {
  await writeRootfs(root, ["www", "data"], path);
  writeFileSync(join(root, "bin/web"), WEB, { mode: 0o755 });
}
