import assert from "node:assert/strict";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import * as rpc from "@flotilla/rpc/etcd";
import { until } from "@flotilla/testing";
import { EtcdClient, waitForLeader } from "../testing/client.ts";
import { EtcdCluster } from "../testing/processes.ts";
import { within } from "./workload.ts";

/**
 * The worst case for a lost disk: all members are down, and the one without data starts first, so
 * that no peer can tell it that it was already bootstrapped. If its vote counted, a member without
 * the last write could become the leader, and the write would be lost.
 */
test("the vote of a member that lost its disk while all others were down cannot lose acknowledged writes", async () => {
  const cluster = await EtcdCluster.start("source", 3);
  const clients = cluster.members.map((m) => new EtcdClient(m.clientUrl));
  try {
    const leader = await waitForLeader(clients);
    const wiped = (leader + 1) % 3;
    const behind = (leader + 2) % 3;
    for (const c of clients) await until(() => within(c.put("before", "x"), 3000));
    // The members publish their data directory ids right after the first election. An earlier disk
    // loss cannot be detected.
    await until(() => within(published(clients[behind]!), 3000));
    await cluster.kill(cluster.members[behind]!);
    await until(() => within(clients[wiped]!.put("acknowledged", "yes"), 3000));
    await Promise.all(cluster.members.map((m) => cluster.kill(m)));
    for (const c of clients) c.close();

    rmSync(join(cluster.dir, cluster.members[wiped]!.name), { recursive: true });
    cluster.run(cluster.members[wiped]!);
    await until(() => within(clients[wiped]!.leads(), 3000).then(() => true));
    const ended = new Promise<number | null>((resolve) =>
      cluster.members[wiped]!.process!.once("exit", resolve),
    );
    cluster.run(cluster.members[behind]!);
    assert.equal(await within(ended, 180_000), 1);
    const log = readFileSync(join(cluster.dir, `${cluster.members[wiped]!.name}.log`), "utf8");
    assert.match(
      log,
      /another data directory than the one it took part with; remove it from the cluster and add it again/,
    );

    cluster.run(cluster.members[leader]!);
    await until(async () =>
      assert.equal(await within(clients[behind]!.value("acknowledged"), 3000), "yes"),
    );
  } finally {
    for (const c of clients) c.close();
    await cluster.destroy();
  }
});

async function published(client: EtcdClient): Promise<void> {
  const request = rpc.MemberListRequest.encode({ linearizable: true }).finish();
  const { members } = rpc.MemberListResponse.decode(
    await client.call("/etcdserverpb.Cluster/MemberList", request),
  );
  assert.equal(members.filter(({ clientURLs }) => clientURLs.length > 0).length, 3);
}
