import assert from "node:assert/strict";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { runInDocker } from "./docker-cluster.ts";

/**
 * Runs a command line against a fake Docker with these containers. Returns the exit code, stderr,
 * and the docker commands.
 */
async function flotilla(containers: string, ...argv: string[]) {
  const ran: string[] = [];
  let stderr = "";
  const code = await runInDocker(argv, {
    run: async ([, ...args]) => {
      ran.push(args.join(" "));
      if (args[0] === "inspect") return { code: 0, output: `/${args.at(-1)?.split("-")[0]}\n` };
      return {
        code: 0,
        output: args[0] === "ps" ? containers : "http://127.0.0.1:7069/?token=x\n",
      };
    },
    printErr: (text) => void (stderr += text),
    openBrowser: async (url) => void ran.push(`open ${url}`),
    isTerminal: false,
    root: "/house",
  });
  return { code, stderr, ran: ran.filter((line) => !line.startsWith("ps ")) };
}
const COMPOSE = "house-flotilla-1 running house\n";

test("commands run in the container that has the cluster", async () => {
  assert.deepEqual(await flotilla(COMPOSE, "kill", "etcd-leader"), {
    code: 0,
    stderr: "",
    ran: ["exec -i house-flotilla-1 flotilla kill etcd-leader"],
  });
  assert.deepEqual((await flotilla(COMPOSE, "ssh", "worker1", "cat", "/etc/passwd")).ran, [
    "exec -i house-flotilla-1 flotilla ssh worker1 cat /etc/passwd",
  ]);
});

test("paths are translated for the clone's own Compose cluster, and for no other", async () => {
  const own = await flotilla(COMPOSE, "check", "workspace/app");
  assert.equal(
    own.ran.at(-1),
    "COMPOSE_PROJECT_NAME=house /house/deploy/in-compose.sh check workspace/app",
  );

  const other = await flotilla("barn-flotilla-1 running barn\n", "check", "app");
  assert.equal(other.ran.at(-1), "exec -i barn-flotilla-1 flotilla check app");
  assert.match(other.stderr, /relative to its workspace/);
});

test("Docker's warning about an invalid config.json is not taken for a container", async () => {
  const warning = "WARNING: Error loading config file: /root/.docker/config.json: invalid\n";
  assert.equal((await flotilla(warning, "status")).code, undefined);
});

test("commands run locally if they apply to the host or there is no such container", async () => {
  for (const argv of [["up"], ["--help"], ["status", "--name", "b"], []]) {
    assert.deepEqual(await flotilla(COMPOSE, ...argv), { code: undefined, stderr: "", ran: [] });
  }
  assert.equal((await flotilla("", "status")).code, undefined);
});

test("host files are copied into the container first", async () => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-docker-"));
  const file = join(dir, "mine.yaml");
  writeFileSync(file, "");
  try {
    assert.deepEqual((await flotilla(COMPOSE, "chaos", "run", file, "--runs", "1")).ran, [
      `cp ${file} house-flotilla-1:/tmp/from-host-0-mine.yaml`,
      "exec -i house-flotilla-1 flotilla chaos run /tmp/from-host-0-mine.yaml --runs 1",
      "exec house-flotilla-1 rm -rf /tmp/from-host-0-mine.yaml",
    ]);
  } finally {
    rmSync(dir, { recursive: true });
  }
});

test("a workload's file that is a symbolic link is only followed with consent", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-docker-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const file = join(dir, "theirs.yaml");
  writeFileSync(file, "spec: {workloads: [{files: [client.py]}]}");
  symlinkSync("/etc/hosts", join(dir, "client.py"));

  await assert.rejects(flotilla(COMPOSE, "chaos", "run", file), /--allow-host-commands/);
  assert.equal((await flotilla(COMPOSE, "chaos", "run", file, "--allow-host-commands")).code, 0);
});

test("the files of an experiment's workloads are copied with it", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-docker-"));
  t.after(() => rmSync(dir, { recursive: true }));
  writeFileSync(
    join(dir, "mine.yaml"),
    "spec: {workloads: [{redis: {}}, {files: [lib/client.py]}]}",
  );
  const copy = `/tmp/from-host-0-mine.yaml${dir}`;
  assert.deepEqual((await flotilla(COMPOSE, "chaos", "run", join(dir, "mine.yaml"))).ran, [
    `exec house-flotilla-1 mkdir -p ${copy} ${copy}/lib`,
    `cp --follow-link ${dir}/mine.yaml house-flotilla-1:${copy}/mine.yaml`,
    `cp --follow-link ${dir}/lib/client.py house-flotilla-1:${copy}/lib/client.py`,
    `exec -i house-flotilla-1 flotilla chaos run ${copy}/mine.yaml`,
    "exec house-flotilla-1 rm -rf /tmp/from-host-0-mine.yaml",
  ]);
});

test("a command that writes a file prints how to copy it out of a container without a workspace", async () => {
  for (const argv of [
    ["timeline", "--save", "a.html"],
    ["lab", "results"],
  ]) {
    const { code, stderr, ran } = await flotilla("single running \n", ...argv);
    assert.deepEqual([code, ran], [2, []]);
    assert.match(stderr, /docker cp single:/);
    assert.equal(
      (await flotilla(COMPOSE, ...argv)).ran.at(-1),
      `COMPOSE_PROJECT_NAME=house /house/deploy/in-compose.sh ${argv.join(" ")}`,
    );
  }
  assert.equal((await flotilla(COMPOSE, "timeline")).ran.length, 1);
});

test("the browser opens on the host, and removal is left to Docker", async () => {
  const link = "http://127.0.0.1:7069/?token=x";
  const { ran, stderr } = await flotilla(COMPOSE, "open");
  assert.deepEqual([ran.at(-1), stderr], [`open ${link}`, `${link}\n`]);
  assert.match((await flotilla(COMPOSE, "down")).stderr, /docker compose down -v/);
  assert.match((await flotilla("mine running \n", "down")).stderr, /docker rm -fv mine/);
  await assert.rejects(
    flotilla("a running \nb running \n", "status"),
    /several containers have a cluster \(a, b\)/,
  );
});

test("a stopped container doesn't cause a second cluster to be created", async () => {
  const stderr = async (containers: string) => {
    const { code, stderr, ran } = await flotilla(containers, "status");
    assert.deepEqual([code, ran], [1, []]);
    return stderr;
  };
  assert.match(
    await stderr("house-flotilla-1 exited house\n"),
    /is not running \(exited\).* docker compose up -d/,
  );
  assert.match(await stderr("mine exited \n"), /docker start mine/);
  assert.match(await stderr("mine paused \n"), /docker unpause mine/);
  assert.match(
    await stderr("mine restarting \n"),
    /can't start its cluster.* docker logs --tail 9 mine/,
  );
  assert.equal(
    (await flotilla(`${COMPOSE}old exited \n`, "status")).ran.length,
    1,
    "the running container is selected",
  );
});
