import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runMain, setSessionPriority } from "@flotilla/process";
import { createNodeAgent } from "./app.ts";
import { lookUpReplicaNumber } from "./sandbox/replica-name.ts";

/**
 * The agent's scheduling priority. The agent uses little CPU, but must inject faults and restart
 * services promptly even on a loaded host.
 */
const NICE = -10;

await runMain(
  "flotilla-node-agent",
  "Runs the kubelet and the container runtime of one node, and serves flotilla.node.v1 on <socket-dir>/<name>.sock.",
  {
    name: { type: "string", default: "", help: "the node's name" },
    "socket-dir": {
      type: "string",
      default: "",
      help: "the directory with the sockets of all agents of the cluster",
    },
    "container-pid": {
      type: "int",
      default: 0,
      help: "this container is the node, and this is its main process, whose root file system is replaced by the node's. The node's name becomes the hostname. A name without a number gets the container's number in its Compose service",
    },
  },
  async (flags, deps) => {
    if (!flags.name || !flags["socket-dir"]) {
      throw new Error("--name and --socket-dir are required");
    }
    setSessionPriority(NICE);
    const containerPid = flags["container-pid"];
    const name =
      containerPid && !/\d$/.test(flags.name)
        ? flags.name + (await lookUpReplicaNumber(deps.clock))
        : flags.name;
    if (containerPid) {
      for (const file of ["/proc/sys/kernel/hostname", "/etc/hostname"]) {
        writeFileSync(file, `${name}\n`);
      }
      // flotillad writes it for the container's health check
      rmSync(join(flags["socket-dir"], name, "ready"), { force: true });
    }
    return createNodeAgent(
      { ...deps, containerPid, log: deps.log.with({ node: name }) },
      join(flags["socket-dir"], `${name}.sock`),
    );
  },
);
