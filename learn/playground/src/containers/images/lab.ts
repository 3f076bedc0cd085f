import type { Image } from "../image.ts";
import { ETCD } from "./etcd.ts";

/** A web server that responds with its version and the pod's name. After SIGTERM, it keeps serving for DRAIN seconds. */
const WEB = `#!/bin/sh
echo "$VERSION $HOSTNAME" > /www/index.html
trap 'sleep "\${DRAIN:-0}"; exit 0' TERM
httpd -f -p 80 -h /www &
wait
`;

/** The labs' web server. Its versions differ only in their response. */
export const LAB_WEB: readonly Image[] = ["v1", "v2"].map((version) => ({
  names: ["lab/web"],
  tags: new RegExp(`^${version}$`),
  size_mb: 2,
  args: ["/bin/web"],
  variables: { VERSION: version },
  files: { "/bin/web": WEB },
  directories: ["/www", "/data"],
}));

/** The image for labs that run their own etcd. */
export const LAB_ETCD: Image = { ...ETCD, names: ["lab/etcd"], tags: /^v1$/ };
