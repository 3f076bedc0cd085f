// The node contract for `flotilla init` and `join`.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { kubectl } from "@flotilla/testing/clients.ts";
import { FLOTILLA } from "../../support/run.ts";
import { type Host, Lan } from "../hosts/lan.ts";
import { success } from "../hosts/upstream-node.ts";
import { type ContractCluster, createCommands, nodeContract, terminalCommand } from "./contract.ts";

describe("nodes as hosts", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const lan = new Lan();
  let berlin: Host;
  const contract: ContractCluster = {
    worker: "madrid",
    controlPlane: "berlin",
    isMultiHost: true,
    flotilla: (args, stdin) => berlin.try(FLOTILLA, args, { stdin }),
    inTerminal: (args, stdin) =>
      berlin.try("script", terminalCommand([FLOTILLA, ...args]), { stdin }),
    kubectl: async (...args) =>
      success(await berlin.try(kubectl(), ["--kubeconfig=/etc/kubernetes/admin.conf", ...args])),
  };
  const { flotilla } = createCommands(contract);

  before(async () => {
    berlin = await lan.addHost("berlin");
    const madrid = await lan.addHost("madrid");
    await flotilla("init");
    const command = await flotilla("token", "create", "--print-join-command");
    success(await madrid.flotilla(...command.trim().split(" ").slice(1)));
    await contract.kubectl(
      "wait",
      "--for=condition=Ready",
      "node/berlin",
      "node/madrid",
      "--timeout=5m",
    );
  });
  after(() => lan.destroy());

  nodeContract(contract);

  test("a host isn't powered off", async () => {
    assert.match((await contract.flotilla(["kill", "madrid"])).stderr, /madrid is a separate host/);
  });
});
