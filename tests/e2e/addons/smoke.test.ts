// Requires: micromamba
import { after, test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { mirrorImages } from "../../support/mirror.ts";
import { upSingleNode } from "../../support/single-node.ts";
import { deployClient, getClientImages } from "./client.ts";
import { COREDNS_IMAGE, coredns } from "./coredns.ts";

/** Its chart would need a connection to GitHub. */
const MANIFEST = `
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: real-coredns}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: default, namespace: coredns}]
---
apiVersion: v1
kind: Pod
metadata: {name: coredns, labels: {app: coredns}}
spec:
  containers:
    - name: coredns
      image: ${COREDNS_IMAGE}
      args: [-conf, /etc/coredns/Corefile]
      volumeMounts: [{name: config, mountPath: /etc/coredns}]
  volumes: [{name: config, configMap: {name: coredns}}]
---
apiVersion: v1
kind: Service
metadata: {name: coredns}
spec: {selector: {app: coredns}, ports: [{port: 53, protocol: UDP}]}
`;

const cluster = new TestCluster("e2e-addons-smoke");
after(() => cluster.destroy());

test("the real CoreDNS resolves a Service with the cluster's own Corefile", async (t) => {
  const images = { ...getClientImages(cluster), ...(await coredns.getImages()) };
  const registry = await mirrorImages(cluster, images);
  t.after(() => registry.close());
  await upSingleNode(cluster);
  await deployClient(cluster);

  const scoped = cluster.within(coredns.namespace);
  await scoped.createNamespace();
  const { data } = await cluster.json("get", "configmap/coredns", "--namespace=kube-system");
  await scoped.kubectl(
    "create",
    "configmap",
    "coredns",
    `--from-literal=Corefile=${data.Corefile}`,
  );
  await scoped.apply(MANIFEST);

  await coredns.use(scoped, "web");
});
