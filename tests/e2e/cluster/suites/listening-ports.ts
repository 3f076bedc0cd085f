import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Service } from "@flotilla/api";
import { readNamespaceId } from "@flotilla/process/proc.ts";
import { allPids, inspect, isLabeled } from "@flotilla/supervisor";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";
import { ok } from "../../../support/run.ts";

interface Listener {
  program: string;
  address: string;
  port: number;
  isOnHost: boolean;
}

/**
 * How far a port on the host may be from its default, because other clusters have the ones between.
 */
const MAX_PORT_SHIFT = 9;
const DEFAULT_REGISTRY_PORT = 5001;

/** Compares the cluster's TCP and UDP listeners with the table in SECURITY.md. Needs root. */
export function listeningPortsSuite(cluster: TestCluster): void {
  test("every listening port is in SECURITY.md, and those on the host are on its loopback address", async () => {
    const page = readFileSync(new URL("../../../../SECURITY.md", import.meta.url), "utf8");
    const rows = page
      .split("## Listening ports")[1]!
      .split("\n## ")[0]!
      .split("\n")
      .map((line) => line.split(" | "));

    // The ports of Services that were just deleted, and UDP sockets that wait for a response, close
    // by themselves.
    await eventually("only documented ports are open", async () => {
      const listeners = await findListeners(cluster);
      const services: Service[] = (await cluster.json("get", "services", "--all-namespaces")).items;
      const servicePorts = services.flatMap(({ spec }) => [
        spec?.healthCheckNodePort,
        ...(spec?.ports ?? []).flatMap(({ port, nodePort }) => [port, nodePort]),
      ]);
      const { forwards, spec } = JSON.parse(
        readFileSync(join(cluster.stateDir, cluster.name, "cluster.json"), "utf8"),
      );
      for (const { port } of forwards) servicePorts.push(port);
      for (const listener of listeners) {
        if (listener.isOnHost && listener.port === spec.registryPort) {
          listener.port = DEFAULT_REGISTRY_PORT;
        }
      }

      assert.deepEqual(
        listeners.filter((listener) => !rows.some((row) => describes(row, listener, servicePorts))),
        [],
      );
      for (const name of [
        "flotillad",
        "relay",
        "etcd",
        "apiserver",
        "kubelet",
        "container-runtime",
        "kube-proxy",
        "dns",
      ]) {
        assert.ok(
          listeners.some(({ program }) => program === name),
          `found no listener of ${name}`,
        );
      }
      return true;
    });
  });
}

function describes(
  [programs = "", ports = "", addresses = ""]: string[],
  listener: Listener,
  servicePorts: unknown[],
): boolean {
  const { program, address, port, isOnHost } = listener;
  if (!programs.includes(`\`${program}\``)) return false;
  if (isOnHost && !addresses.includes("host's loopback")) return false;
  if ((isOnHost || addresses === "node's loopback") && !["127.0.0.1", "[::1]"].includes(address)) {
    return false;
  }

  if (ports === "random") return true;
  if (ports === "Service ports") return servicePorts.includes(port);
  if (port >= Number(/from (\d+)/.exec(ports)?.[1])) return true;
  return (ports.match(/\d+/g) ?? [])
    .map(Number)
    .some((listed) => port >= listed && port <= listed + (isOnHost ? MAX_PORT_SHIFT : 0));
}

/**
 * Returns the listeners of the cluster's processes in all their network namespaces, except those of
 * the tests' own busybox pods.
 */
async function findListeners(cluster: TestCluster): Promise<Listener[]> {
  const state = join(cluster.stateDir, cluster.name);
  const programs = new Map<number, string>();
  const networks = new Map<unknown, number>();
  for (const pid of allPids()) {
    const read = (file: string) =>
      inspect(() => readFileSync(`/proc/${pid}/${file}`, "utf8")) ?? "";
    const program = /([\w-]+)\.mjs/.exec(read("cmdline"))?.[1];
    const isOurs =
      isLabeled(pid, state) ||
      read("cmdline").includes(state) ||
      (program && read("cgroup").includes(cluster.name));
    if (!isOurs) continue;
    programs.set(pid, program ?? read("comm").trim());
    networks.set(readNamespaceId(pid, "net"), pid);
  }

  const listeners: Listener[] = [];
  for (const [network, pid] of networks) {
    const sockets = await ok("nsenter", ["--target", String(pid), "--net", "ss", "-Hlntup"]);
    for (const [, address = "", port, owner] of sockets.matchAll(/(\S+):(\d+) .*pid=(\d+)/g)) {
      const program = programs.get(Number(owner));
      if (program) {
        listeners.push({
          program,
          address,
          port: Number(port),
          isOnHost: network === readNamespaceId("self", "net"),
        });
      }
    }
  }
  return listeners;
}
