import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { runInDocker } from "./docker-cluster.ts";

/** Runs a command line where Docker has these containers. Returns the exit code, what was told, and the commands for Docker. */
async function flotilla(containers: string, ...argv: string[]) {
  const ran: string[] = [];
  let told = "";
  const code = await runInDocker(argv, {
    run: async ([, ...words]) => {
      ran.push(words.join(" "));
      return { code: 0, output: words[0] === "ps" ? containers : "http://127.0.0.1:7069/?token=x\n" };
    },
    tell: (text) => void (told += text),
    openBrowser: async (url) => void ran.push(`open ${url}`),
    isTerminal: false,
  });
  return { code, told, ran: ran.filter((line) => !line.startsWith("ps ")) };
}
const COMPOSE = "house-flotilla-1 running house\n";

test("commands run in the container that has the cluster", async () => {
  assert.deepEqual(await flotilla(COMPOSE, "kill", "etcd-leader"), {
    ...{ code: 0, told: "" },
    ran: ["exec -i house-flotilla-1 flotilla kill etcd-leader"],
  });
  assert.deepEqual((await flotilla(COMPOSE, "ssh", "worker1", "cat", "/etc/passwd")).ran, [
    "exec -i house-flotilla-1 flotilla ssh worker1 cat /etc/passwd",
  ]);
});

test("commands for this machine, or without such a container, run here", async () => {
  for (const argv of [["up"], ["--help"], ["status", "--name", "b"], []]) {
    assert.deepEqual(await flotilla(COMPOSE, ...argv), { code: undefined, told: "", ran: [] });
  }
  assert.equal((await flotilla("", "status")).code, undefined);
});

test("files of this machine are copied into the container first", async () => {
  const folder = mkdtempSync(join(tmpdir(), "flotilla-docker-"));
  const file = join(folder, "mine.yaml");
  writeFileSync(file, "");
  try {
    assert.deepEqual((await flotilla(COMPOSE, "chaos", "run", file, "--runs", "1")).ran, [
      `cp ${file} house-flotilla-1:/tmp/from-host-0-mine.yaml`,
      "exec -i house-flotilla-1 flotilla chaos run /tmp/from-host-0-mine.yaml --runs 1",
      "exec house-flotilla-1 rm -rf /tmp/from-host-0-mine.yaml",
    ]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("a command that writes a file says how to get the file out of the container", async () => {
  for (const argv of [
    ["timeline", "--save", "a.html"],
    ["lab", "results"],
  ]) {
    const { code, told, ran } = await flotilla(COMPOSE, ...argv);
    assert.deepEqual([code, ran], [2, []]);
    assert.match(told, /docker cp house-flotilla-1:/);
  }
  assert.equal((await flotilla(COMPOSE, "timeline")).ran.length, 1);
});

test("the browser is opened on this machine, and Docker removes what it has made", async () => {
  const link = "http://127.0.0.1:7069/?token=x";
  const { ran, told } = await flotilla(COMPOSE, "open");
  assert.deepEqual([ran.at(-1), told], [`open ${link}`, `${link}\n`]);
  assert.match((await flotilla(COMPOSE, "down")).told, /docker compose down -v/);
  assert.match((await flotilla("mine running \n", "down")).told, /docker rm -fv mine/);
  await assert.rejects(flotilla("a running \nb running \n", "status"), /several containers have a cluster \(a, b\)/);
});

test("a container that doesn't run is no reason to make another cluster", async () => {
  const told = async (containers: string) => {
    const { code, told, ran } = await flotilla(containers, "status");
    assert.deepEqual([code, ran], [1, []]);
    return told;
  };
  assert.match(await told("house-flotilla-1 exited house\n"), /is not running \(exited\).* docker compose up -d/);
  assert.match(await told("mine exited \n"), /docker start mine/);
  assert.match(await told("mine paused \n"), /docker unpause mine/);
  assert.match(await told("mine restarting \n"), /can't start its cluster.* docker logs --tail 9 mine/);
  assert.equal((await flotilla(`${COMPOSE}old exited \n`, "status")).ran.length, 1, "the one that runs is meant");
});
