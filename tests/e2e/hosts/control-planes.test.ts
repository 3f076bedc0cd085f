// Tests multiple control plane hosts, as described in docs/guides/multi-host.md.
// `npm test -- --suite hosts` runs it. It needs root.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { failure, type Result } from "../../support/run.ts";
import { type Host, Lan } from "./lan.ts";

const ENDPOINT = "cluster.test";

describe("multiple control plane hosts", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const lan = new Lan();
  let hosts: Host[] = [];
  /**
   * The arguments of the join commands that `init` printed: for control planes, and for workers.
   */
  let commands: string[][] = [];

  before(async () => {
    for (const name of ["berlin", "madrid", "paris"]) hosts.push(await lan.addHost(name));
    await point(hosts[0]!);
  });
  after(() => lan.destroy());

  /** Points the control plane endpoint at another host, as a load balancer would. */
  const point = async (to: Host) => {
    for (const host of hosts) {
      await host.sh(
        `sed -i '/${ENDPOINT}/d' /etc/hosts && echo ${to.address} ${ENDPOINT} >> /etc/hosts`,
      );
    }
  };
  const success = (result: Result): string => {
    if (result.code !== 0) throw failure("flotilla", [], result);
    return result.stdout;
  };
  const kube = async (host: Host, ...args: string[]): Promise<string> => {
    return success(
      await host.try(kubectl(), [
        "--kubeconfig=/etc/kubernetes/admin.conf",
        "--request-timeout=10s",
        ...args,
      ]),
    );
  };
  const members = async (host: Host): Promise<{ name: string; isLearner?: boolean }[]> => {
    const etcdctl = `--cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key`;
    return JSON.parse(
      await host.sh(`/var/lib/flotilla/tools/etcdctl ${etcdctl} member list -w json`),
    ).members;
  };

  test("init uploads the certificates, and prints a command for further control planes", async () => {
    const printed = success(
      await hosts[0]!.flotilla("init", "--control-plane-endpoint", ENDPOINT, "--upload-certs"),
    );
    commands = [...printed.matchAll(/^ *flotilla (join (?:.*\\\n)*.*)$/gm)].map((match) =>
      match[1]!.replaceAll("\\\n", "").split(/\s+/),
    );
    assert.equal(commands.length, 2, printed);
    assert.deepEqual(commands[0]!.slice(0, 2), ["join", `${ENDPOINT}:6443`]);
    assert.ok(commands[0]!.includes("--control-plane"));
  });

  test("a wrong certificate key is rejected before anything is changed", async () => {
    const wrong = await hosts[1]!.flotilla(...commands[0]!.slice(0, -1), "0".repeat(64));
    assert.equal(wrong.code, 1);
    assert.match(
      wrong.stderr,
      /error decoding secret data with provided key: cipher: message authentication failed$/m,
    );
  });

  test("two more hosts join as control planes, with voting etcd members", async () => {
    for (const host of hosts.slice(1)) success(await host.flotilla(...commands[0]!));
    const found = await members(hosts[0]!);
    assert.deepEqual(found.map(({ name, isLearner = false }) => [name, isLearner]).sort(), [
      ["berlin", false],
      ["madrid", false],
      ["paris", false],
    ]);
    await eventually(
      "all are Ready",
      async () =>
        (await kube(hosts[1]!, "get", "nodes")).match(/ Ready +control-plane /g)?.length === 3,
    );
  });

  test("reset removes a control plane's etcd member, and the host can rejoin", async () => {
    const [berlin, , paris] = hosts;
    success(await paris!.flotilla("reset", "--force"));
    assert.deepEqual((await members(berlin!)).map(({ name }) => name).sort(), ["berlin", "madrid"]);
    await kube(berlin!, "delete", "node", "paris");
    success(await paris!.flotilla(...commands[0]!));
    assert.equal((await members(berlin!)).length, 3);
  });

  test("the cluster survives the loss of its first host", async () => {
    await kube(hosts[0]!, "create", "configmap", "before");
    hosts[0]!.powerOff();
    hosts = hosts.slice(1);
    await point(hosts[0]!);
    await eventually("the others respond", () => kube(hosts[0]!, "get", "configmap", "before"));
    await eventually("they accept writes", () => kube(hosts[1]!, "create", "configmap", "after"));
  });
});
