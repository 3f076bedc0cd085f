import { test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { checkFlaw, provideImage } from "./rebuilds.ts";

test("the check finds that a real nginx doesn't restart after a crash", async (t) => {
  const cluster = new TestCluster("smoke-reports");
  t.after(() => cluster.destroy());
  await provideImage(cluster, ["nginx"]);
  await checkFlaw(cluster, "stale-socket-blocks-restart");
});
