import type { Image } from "../image.ts";
import { ETCD } from "./etcd.ts";

/** A web server that answers with its version and the pod's name. When it has to end, it goes on answering for DRAIN seconds. */
const WEB = `#!/bin/sh
echo "$VERSION $HOSTNAME" > /www/index.html
trap 'sleep "\${DRAIN:-0}"; exit 0' TERM
httpd -f -p 80 -h /www &
wait
`;

/** The labs' web server, whose versions only differ in what they answer. */
export const LAB_WEB: readonly Image[] = ["v1", "v2"].map((version) => ({
  names: ["lab/web"],
  tags: new RegExp(`^${version}$`),
  size_mb: 2,
  args: ["/bin/web"],
  variables: { VERSION: version },
  files: { "/bin/web": WEB },
  folders: ["/www", "/data"],
}));

/** What labs with a store of their own use. */
export const LAB_STORE: Image = { ...ETCD, names: ["lab/store"], tags: /^v1$/ };
