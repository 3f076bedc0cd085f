import assert from "node:assert/strict";
import { test } from "node:test";
import { Code } from "@flotilla/rpc";
import type { MemberListResponse } from "@flotilla/rpc/etcd";
import * as rpc from "@flotilla/rpc/etcd";
import { until } from "@flotilla/testing";
import { EtcdClient, waitForLeader } from "./testing/client.ts";
import { EtcdCluster } from "./testing/processes.ts";

const CLUSTER = "/etcdserverpb.Cluster";

test("a learner joins and is promoted, and the leader is removed, without losing anything", async () => {
  // The members keep only a short log, so the new member needs a snapshot.
  const cluster = await EtcdCluster.start("source", 3, ["--snapshot-count", "50"]);
  const clients = cluster.members.map((m) => new EtcdClient(m.clientUrl));
  try {
    const leader = await waitForLeader(clients);
    const follower = clients[(leader + 1) % 3]!;
    await until(() => follower.put("first", "x").then(() => true));
    for (let i = 0; i < 120; i++) await follower.put(`k${i}`, `v${i}`);
    const newcomer = await cluster.newMember();
    const added = await follower.call(
      `${CLUSTER}/MemberAdd`,
      rpc.MemberAddRequest.encode({ peerURLs: [newcomer.peerUrl], isLearner: true }).finish(),
    );
    const { member } = rpc.MemberAddResponse.decode(added);
    await assert.rejects(
      promote(follower, member!.ID),
      /can only promote a learner member which is in sync with leader/,
    );
    cluster.run(newcomer, ["--initial-cluster-state", "existing"]);
    const fourth = new EtcdClient(newcomer.clientUrl);
    clients.push(fourth);
    await until(async () => (await fourth.value("k119", true)) === "v119");
    await until(() => promote(follower, member!.ID).then(() => true));

    const removed = cluster.members[leader]!;
    const exited = new Promise<number | null>((resolve) => removed.process!.once("exit", resolve));
    const { members } = await list(follower);
    assert.deepEqual(
      members.map((m) => m.isLearner),
      [false, false, false, false],
    );
    const id = members.find((m) => m.clientURLs.includes(removed.clientUrl))!.ID;
    // This call goes through the leader that is being removed, so its response may be lost, as in
    // etcd.
    await follower
      .call(`${CLUSTER}/MemberRemove`, rpc.MemberRemoveRequest.encode({ ID: id }).finish())
      .catch(lostWithLeader);
    assert.equal(await exited, 1, "a removed member exits");
    await until(() => fourth.put("after", "x").then(() => true));
    await until(async () => (await list(fourth)).members.length === 3);
    const rest = clients.filter((_, i) => i !== leader);
    await until(async () => new Set(await Promise.all(rest.map((c) => c.hash()))).size === 1);
  } finally {
    for (const c of clients) c.close();
    await cluster.destroy();
  }
});

test("--force-new-cluster recovers from the loss of the quorum, and the cluster can grow again", async () => {
  const cluster = await EtcdCluster.start("source", 3);
  const clients = cluster.members.map((m) => new EtcdClient(m.clientUrl));
  try {
    const index = ((await waitForLeader(clients)) + 1) % 3;
    const [survivor, client] = [cluster.members[index]!, clients[index]!];
    await until(() => client.put("last", "x").then(() => true));

    // The flag may stay in the manifest for a restart, and the change lasts without it.
    for (const flags of [["--force-new-cluster"], ["--force-new-cluster"], []]) {
      await Promise.all(cluster.members.map((m) => cluster.kill(m)));
      cluster.run(survivor, flags);
      await until(() => client.put("after", "y").then(() => true));
      assert.equal(await client.value("last"), "x");
      assert.deepEqual(
        (await list(client)).members.map(({ name }) => name),
        [survivor.name],
      );
    }

    const newcomer = await cluster.newMember();
    const request = rpc.MemberAddRequest.encode({ peerURLs: [newcomer.peerUrl], isLearner: true });
    await client.call(`${CLUSTER}/MemberAdd`, request.finish());
    cluster.run(newcomer, ["--initial-cluster-state", "existing"]);
    const second = new EtcdClient(newcomer.clientUrl);
    clients.push(second);
    await until(async () => (await second.value("last", true)) === "x");
  } finally {
    for (const c of clients) c.close();
    await cluster.destroy();
  }
});

function lostWithLeader(error: { code?: number }): void {
  if (error.code !== Code.UNAVAILABLE) throw error;
}

const promote = (c: EtcdClient, id: string) =>
  c.call(`${CLUSTER}/MemberPromote`, rpc.MemberPromoteRequest.encode({ ID: id }).finish());

async function list(c: EtcdClient): Promise<MemberListResponse> {
  return rpc.MemberListResponse.decode(
    await c.call(
      `${CLUSTER}/MemberList`,
      rpc.MemberListRequest.encode({ linearizable: true }).finish(),
    ),
  );
}
