// Images for the process runtime that stand in for those of the tutorials, so that no registry is
// needed.
import { cpSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bootcampSource } from "../../../learn/playground/src/containers/images/bootcamp-source.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { ok, ROOT } from "../../support/run.ts";

export interface StandIn {
  readonly name: string;
  readonly rootfs: string;
  readonly command: readonly string[];
}

/** Returns a script that serves one file with BusyBox's httpd. */
const serving = (port: number, body: string, greeting: string) =>
  `#!/bin/sh\nprintf '%s\\n' "${body}" > /tmp/index.html\necho '${greeting}'\ntrap exit TERM\nhttpd -f -p ${port} -h /tmp &\nwait\n`;

const SCRIPTS = {
  "bin/bash": '#!/bin/sh\nexec sh "$@"\n',
  "bin/curl": '#!/bin/sh\nexec wget -qO- "$@"\n',
  agnhost: serving(8080, "NOW: $(date '+%F %T')", "Started HTTP server on port 8080"),
  "bin/elasticsearch": serving(
    9200,
    '{ \\"name\\" : \\"$HOSTNAME\\", \\"cluster_name\\" : \\"elasticsearch\\" }',
    "started",
  ),
};

/** Builds the root file systems in a directory. DockerCoins is that of examples/dockercoins. */
export async function buildStandIns(dir: string): Promise<StandIn[]> {
  const coins = join(dir, "dockercoins");
  await ok(join(ROOT, "examples/dockercoins/build.sh"), ["--no-docker"], { env: { OUT: coins } });

  const busybox = () => {
    const rootfs = busyboxRootfs(dir);
    symlinkSync("busybox", join(rootfs, "bin/ping"));
    for (const [path, text] of Object.entries(SCRIPTS)) {
      writeFileSync(join(rootfs, path), text, { mode: 0o755 });
    }
    return rootfs;
  };

  const bootcamp = (name: string, version: number): StandIn => {
    const rootfs = busybox();
    cpSync(join(coins, "base/rootfs"), rootfs, { recursive: true });
    writeFileSync(join(rootfs, "server.js"), bootcampSource(version));
    return { name, rootfs, command: ["/bin/node", "/server.js"] };
  };

  const service = (name: string, tag = "latest"): StandIn => ({
    name: `dockercoins/${name}:${tag}`,
    rootfs: join(coins, "rootfs", name),
    command: ["/bin/node", `/app/${name}/${name}.ts`],
  });

  const rootfs = busybox();
  return [
    bootcamp("gcr.io/google-samples/kubernetes-bootcamp:v1", 1),
    bootcamp("docker.io/jocatalin/kubernetes-bootcamp:v2", 2),
    { name: "registry.k8s.io/e2e-test-images/agnhost:2.53", rootfs, command: ["/agnhost"] },
    { name: "alpine:latest", rootfs, command: ["/bin/sh"] },
    { name: "elasticsearch:2", rootfs, command: ["/bin/elasticsearch"] },
    {
      name: "redis:latest",
      rootfs: join(coins, "rootfs/redis"),
      command: ["/bin/redis-server", "/etc/redis.conf"],
    },
    ...["rng", "hasher", "webui", "worker"].map((name) => service(name)),
    service("worker", "v0.2"),
  ];
}
