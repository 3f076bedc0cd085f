// Replays the recorded sessions of the real kubectl with our own one, in this process and in
// virtual time.
// Requires: linux
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import { COMMANDS, type Files } from "@flotilla/kubectl";
import { normalize, readTranscript } from "../../support/transcript.ts";
import { MemoryCluster } from "./cluster.ts";
import { DIFFERENCES } from "./differences.ts";
import { parseCommand, runCommand } from "./shell.ts";

/** How much virtual time a command may take. */
const TIMEOUT_MS = 60_000;
const SESSIONS = join(import.meta.dirname, "../../e2e/cluster/sessions");

describe("recorded sessions with our own kubectl", () => {
  const cluster = new MemoryCluster();
  let address = "";
  before(async () => {
    await cluster.ready();
    await new Promise<void>((resolve) => cluster.http.listen(0, "127.0.0.1", resolve));
    address = `http://127.0.0.1:${(cluster.http.address() as AddressInfo).port}`;
  });
  after(() => {
    cluster.http.closeAllConnections();
    cluster.http.close();
  });

  for (const file of readdirSync(SESSIONS).sort(
    (a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10),
  )) {
    test(file, async (t) => {
      const namespace = `demo-${Number.parseInt(file, 10)}`;
      const run = terminal(cluster, address, namespace);
      await run(`kubectl create namespace ${namespace}`);
      await run("kubectl wait --for=create serviceaccount/default"); // pods can't be created before
      const steps = readTranscript(join(SESSIONS, file));
      let same = 0;
      for (const { command, outputs } of steps) {
        const output = (await run(command.replace(/\bdemo\b/g, namespace)))?.replaceAll(
          namespace,
          "demo",
        );
        if (output === outputs.get("")) {
          same++;
        } else if (
          output !== undefined &&
          !DIFFERENCES.some(([pattern]) => pattern.test(command))
        ) {
          assert.equal(output, outputs.get(""), `$ ${command}`);
        }
      }
      t.diagnostic(`${same} of ${steps.length} steps print the same`);
      await run(`kubectl delete deployments,replicasets,pods --all --force`);
    });
  }
});

/** Returns a function that runs a command, or returns undefined if that isn't possible here. */
function terminal(cluster: MemoryCluster, address: string, namespace: string) {
  const config = {
    clusters: [{ name: "memory", cluster: { server: address } }],
    users: [{ name: "admin", user: { token: "admin" } }],
    contexts: [{ name: "memory", context: { cluster: "memory", user: "admin", namespace } }],
    "current-context": "memory",
  };
  const files = new Map([["config", JSON.stringify(config)]]);
  const env = {
    clock: cluster.clock,
    random: seededRandom(1),
    files: createFakeFiles(files),
    kubeconfig: "config",
    cache: new Map(),
    connect: () => createNodeHttp(address, {}),
  };
  const names = COMMANDS.map(({ name }) => name);

  return async (command: string): Promise<string | undefined> => {
    const parsed = parseCommand(command);
    if (
      !parsed?.programs.every(
        ({ words: [program, name] }) => program !== "kubectl" || names.includes(name!),
      )
    ) {
      return undefined;
    }

    const stop = new AbortController();
    const timer = cluster.clock.setTimeout(() => stop.abort(), TIMEOUT_MS);
    const { output, code } = await cluster
      .until(runCommand(parsed, { ...env, signal: stop.signal }))
      .finally(() => timer.cancel());
    return normalize(code === 0 ? output : `${output.trimEnd()}\n(exit ${code})`);
  };
}

const createFakeFiles = (files: Map<string, string>): Files => ({
  async read(path) {
    const text = files.get(path);
    return text === undefined ? undefined : new TextEncoder().encode(text);
  },
  async write(path, content) {
    files.set(path, typeof content === "string" ? content : new TextDecoder().decode(content));
  },
  async mkdirAll() {},
  list: async () => undefined,
});
