import { after, before } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, busyboxRootfs } from "../../support/images.ts";
import { buildCluster, createShells, runOn } from "./blank-nodes.ts";

const cluster = new TestCluster("smoke-kubeadm");
const { flotilla } = createShells(runOn(cluster));

before(() => flotilla("up", "--blank", "--control-planes=1", "--workers=1", "--runtime=process"));
after(() => cluster.destroy());

buildCluster(runOn(cluster), () =>
  flotilla("image", "add", BUSYBOX, "--path", busyboxRootfs(cluster.home)),
);
