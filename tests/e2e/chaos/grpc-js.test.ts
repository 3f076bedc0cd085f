// Runs a cluster in which grpc-js also carries etcd's channels and flotilla.api.v1, and kills its
// etcd leader.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { systemClock } from "@flotilla/process";
import { Channel, Code } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import { HealthService } from "@flotilla/rpc/health";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";

const TIMEOUT_MS = 900_000;

describe("a cluster on grpc-js", () => {
  const cluster = new TestCluster("grpc-js");

  before(async () => {
    const size = ["--control-planes", "3", "--workers", "0"];
    const options = [
      "--runtime",
      "process",
      "--grpc-transport",
      "grpc-js",
      "--timeout",
      `${TIMEOUT_MS / 1000}`,
    ];
    await cluster.flotilla(["up", ...size, ...options], { timeoutMs: TIMEOUT_MS });
  });

  after(() => cluster.destroy());

  test("etcd and the API server serve with grpc-js, and all clients are configured to use it", async (t) => {
    const control = new Channel(
      `unix://${join(cluster.stateDir, cluster.name, "run/control.sock")}`,
      { clock: systemClock },
    );
    t.after(() => control.close());

    const { members, cert, key } = await control.call(ControlService.etcdAccess, {});
    const addresses = members.flatMap(({ address }) => [address, address.replace(/\d+$/, "6444")]);
    assert.equal(addresses.length, 6);

    for (const address of addresses) {
      const { socket } = await control.call(ControlService.openTunnel, { address });
      const server = new Channel(`unix://${socket}`, {
        clock: systemClock,
        tls: { cert, key, rejectUnauthorized: false },
      });
      // The built-in transport words this error as Go does.
      const error = {
        code: Code.UNIMPLEMENTED,
        message: "The server does not implement the method /no.Such/Method",
      };
      await assert.rejects(
        server.call({ ...HealthService.check, path: "/no.Such/Method" }, { service: "" }),
        error,
      );
      server.close();
    }

    const { components } = await cluster.status();
    const callers = components.filter(
      ({ name, pid }) => pid > 0 && /^(etcd|kube-|kubelet)/.test(name),
    );
    assert.ok(callers.length >= 15, `only ${callers.length} components run`);
    for (const { name, pid } of callers) {
      assert.match(
        readFileSync(`/proc/${pid}/environ`, "utf8"),
        /FLOTILLA_GRPC_TRANSPORT=grpc-js/,
        name,
      );
    }
  });

  test("after the etcd leader is killed, data survives, writes succeed and controllers keep working", async () => {
    await cluster.kubectl("create", "configmap", "before", "--from-literal=a=1");
    const leader = await cluster.waitForLeader("etcd");
    await cluster.flotilla(["kill", "etcd-leader"]);
    await eventually(
      "another process is the leader",
      async () => (await cluster.waitForLeader("etcd")).pid !== leader.pid,
    );

    const manifest = JSON.stringify({
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: "after" },
    });
    await eventually(
      "a write succeeds",
      async () => (await cluster.tryFastKubectl(["apply", "-f", "-"], manifest)).code === 0,
    );

    // The controller manager learns of the namespace by a watch, and creates its service account.
    await eventually(
      "the controller acts",
      async () =>
        (await cluster.tryFastKubectl(["-n", "after", "get", "serviceaccount", "default"])).code ===
        0,
    );
    assert.deepEqual((await cluster.json("get", "configmap", "before")).data, { a: "1" });
  });
});
