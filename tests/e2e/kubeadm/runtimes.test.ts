// Blank nodes without root, and with the other container runtimes.
// Requires: root, docker
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, buildBusybox } from "../../support/images.ts";
import { ok } from "../../support/run.ts";
import { USERS } from "../../support/users.ts";
import { buildCluster, createShells, runOn } from "./blank-nodes.ts";

const VARIANTS = [
  ...USERS.slice(1).map((user) => ({ ...user, runtime: "process" })),
  ...["docker", "containerd"].map((runtime) => ({ ...USERS[0]!, runtime })),
];

for (const { who, uid, skip, runtime } of VARIANTS) {
  describe(`with the runtime ${runtime}, by ${who}`, { concurrency: 1, skip }, () => {
    const cluster = new TestCluster(`blank-${runtime}`, uid);
    const { flotilla, on, becomes } = createShells(runOn(cluster));
    before(() =>
      flotilla("up", "--blank", "--control-planes=1", "--workers=1", `--runtime=${runtime}`),
    );
    after(() => cluster.destroy());

    buildCluster(runOn(cluster), async () => {
      const archive = join(cluster.home, "busybox.tar");
      await buildBusybox();
      await ok("sh", ["-c", `docker save ${BUSYBOX} >"$0"`, archive]);
      await flotilla("image", "load", archive);
    });

    test("reset removes the pods", async () => {
      await on("worker1", 'kubeadm reset --force && [ -z "$(crictl pods -q)" ]');
      await becomes("worker1", "blank");
    });
  });
}
