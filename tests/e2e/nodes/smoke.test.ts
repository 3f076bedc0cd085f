import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { adaptTestCluster, createCommands, filesContract, shellContract } from "./contract.ts";

const cluster = new TestCluster("smoke-nodes");

before(() => cluster.flotilla(["up", "--control-planes=1", "--workers=1", "--runtime=process"]));
after(() => cluster.destroy());

shellContract(adaptTestCluster(cluster));
filesContract(adaptTestCluster(cluster));

test("the administrator's permissions can be revoked, and super-admin.conf restores them", async () => {
  const group = "kubeadm:cluster-admins";
  const canListNodes = async () => {
    try {
      await cluster.fastKubectl("get", "nodes");
      return true;
    } catch (error) {
      assert.match(String(error), /User "kubernetes-admin" cannot list/);
      return false;
    }
  };

  await cluster.fastKubectl("delete", "clusterrolebinding", group, "--wait=false");
  await eventually("the revocation", async () => !(await canListNodes()));

  // flotillad doesn't need the binding, and doesn't undo the revocation.
  await cluster.flotilla(["up"]);
  assert.equal(await canListNodes(), false);

  const kubectl = "kubectl --kubeconfig=/etc/kubernetes/super-admin.conf";
  const repair = `create clusterrolebinding ${group} --clusterrole=cluster-admin --group=${group}`;
  await createCommands(adaptTestCluster(cluster)).flotilla("ssh", "cp1", `${kubectl} ${repair}`);
  await eventually("the new binding", canListNodes);
});
