import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { systemClock } from "@flotilla/process";
import { STATE_FORMAT } from "@flotilla/process/state-format.ts";
import { runProgram } from "./program.ts";

const home = mkdtempSync(join(tmpdir(), "flotilla-cli-"));
after(() => rmSync(home, { recursive: true }));

const cli = (...argv: string[]) => cliIn({}, ...argv);

async function cliIn(
  overrides: { removal?: string; dist?: string; daemonFlags?: Record<string, string> },
  ...argv: string[]
): Promise<{ code: number; text: string }> {
  let text = "";
  const write = (part: string) => void (text += part);
  const proxies = { HTTPS_PROXY: "", HTTP_PROXY: "", NO_PROXY: "" };
  const hostEnv = {
    home,
    proxies,
    variables: {},
    path: "",
    dist: join(home, "missing-dist"),
    isTerminal: false,
    command: "./flotilla",
    ...overrides,
  };
  return {
    code: await runProgram({ hostEnv, clock: systemClock, print: write, printErr: write }, argv),
    text,
  };
}

/** Command line, expected exit code and expected output. */
const CASES: [string, number, RegExp][] = [
  [
    "--help",
    0,
    /Run a cluster:\n +up +Create or update a cluster \(idempotent\)\n +\$ \.\/flotilla up --workers 2\n/,
  ],
  ["completion bash", 0, /complete -o default -F _flotilla flotilla/],
  ["completion zsh", 0, /compdef _flotilla flotilla/],
  ["completion fish", 0, /complete -c flotilla/],
  ["completion csh", 2, /Allowed choices are bash, zsh, fish/],
  ["__complete --", 0, /^status$/m],
  ["__complete -- image", 0, /^pull$/m],
  ["__complete -- up --name b", 0, /^--workers$/m],
  ["__complete -- up --runtime", 0, /^docker\nprocess\ncontainerd\n$/],
  ["--version", 0, /\d+\.\d+\.\d+/],
  ["up --help", 0, /--control-planes <n>/],
  ["up --help", 0, /\nSize:\n +--workers <n>/],
  ["help chaos run", 0, /^Usage: \.\/flotilla chaos run/],
  ["help nonsense", 2, /unknown command 'nonsense'/],
  ["kill --help", 0, /etcd-leader/],
  ["nonsense", 2, /unknown command 'nonsense'/],
  ["up --workers many", 2, /Use an integer from 0 to 179/],
  ["up --runtime podman", 2, /Allowed choices are docker, process, containerd/],
  ["up --name UPPER", 2, /--name "UPPER": use up to 32 lower-case letters/],
  ["status -o yaml", 2, /use text or json/],
  ["kill", 2, /missing required argument 'target'/],
  [`status --state-dir /${"long/".repeat(20)}`, 2, /too long a path for unix sockets/],
  ["status", 1, /there is no cluster "flotilla"; create it with: \.\/flotilla up\n/],
  ["status --name b", 1, /\.\/flotilla up --name b\n/],
  ["down", 0, /nothing to do/],
];
for (const [line, code, expected] of CASES) {
  test(`flotilla ${line.slice(0, 40)}`, async () => {
    const result = await cli(...line.split(" "));
    assert.match(result.text, expected);
    assert.equal(result.code, code);
  });
}

test("flotilla down: in a container, Docker removes the cluster", async () => {
  const { code, text } = await cliIn({ removal: "docker compose down -v" }, "down");
  assert.equal(code, 2);
  assert.match(text, /outside of it, with: docker compose down -v\n/);
});

test("flotilla down: doesn't guess which of several clusters it may remove", async () => {
  const dirs = ["a", "b"].map((name) => join(home, "several", name));
  for (const dir of dirs) {
    mkdirSync(dir, { recursive: true });
    writeFileSync(join(dir, "cluster.json"), "{}");
    writeFileSync(join(dir, ".flotilla-cluster"), "");
  }
  const { code, text } = await cli("down", "--state-dir", join(home, "several"));
  assert.equal(code, 2);
  assert.match(text, /several clusters \(a, b\)/);
  assert.match(
    (await cli("status", "--state-dir", join(home, "several"))).text,
    /choose another with --name \(a, b\)/,
  );
});

test("flotilla hosts: passes on all arguments and options, including --name, which has no effect there", async () => {
  const dir = join(home, "examples/hosts");
  mkdirSync(dir, { recursive: true });
  writeFileSync(join(dir, "hosts.sh"), `echo "$@" >'${dir}/asked'`);
  const requested = async (...args: string[]) => {
    await cliIn({ dist: join(home, "dist") }, ...args);
    return readFileSync(join(dir, "asked"), "utf8");
  };
  assert.equal(
    await requested("hosts", "enter", "berlin", "flotilla", "init", "--v", "5"),
    "enter berlin flotilla init --v 5\n",
  );
  assert.equal(
    await requested("--name", "labs", "hosts", "up", "berlin"),
    "--name labs up berlin\n",
  );
});

/** Options may be placed before and after a command's arguments. */
for (const line of [
  "status --name b",
  "--name b status",
  "--name b ssh worker1 ls --all",
  "-o json --name=b image ls",
  "start worker1 --name b",
  "stop --name b worker1",
  "logs etcd@cp1 --name b --tail 1",
  "kill etcd@cp1 --name b",
  "service web --name b --url",
  "image rm web:1 --name b",
  "ssh worker1 --name b",
  "ssh --name b worker1 ls -l",
  "ssh worker1 --name b ls -l",
  "ssh worker1 --name=b -- ls -l",
]) {
  test(`flotilla ${line}: applies to cluster b`, async () => {
    assert.match(
      (await cli(...line.split(" "))).text,
      /there is no cluster "b"; create it with: \.\/flotilla up --name b\n/,
    );
  });
}

test("flotilla ssh worker1 ls --name c: the option belongs to ls", async () => {
  assert.match(
    (await cli("ssh", "worker1", "ls", "--name", "c")).text,
    /there is no cluster "flotilla"; create it with: \.\/flotilla up\n/,
  );
});

for (const command of ["up", "down"]) {
  test(`flotilla ${command}: rejects a directory that isn't a cluster and leaves it unchanged`, async () => {
    const work = join(home, `work-${command}`);
    mkdirSync(join(work, "flotilla/logs"), { recursive: true });
    writeFileSync(join(work, "flotilla/cluster.json"), "{}");
    const { code, text } = await cli(command, "--state-dir", work);
    assert.match(text, /is not the state directory of a Flotilla cluster/);
    assert.equal(code, 1);
    assert.deepEqual(readdirSync(work, { recursive: true }).sort(), [
      "flotilla",
      "flotilla/cluster.json",
      "flotilla/logs",
    ]);
  });
}

test("flotilla up: rejects an unsupported path before creating anything, also behind a symbolic link", async () => {
  symlinkSync(join(home, "a:b"), join(home, "link"));
  for (const name of ["a,b", "a:b", "a\nb", "link", "ü".repeat(40)]) {
    const { code, text } = await cli("up", "--state-dir", join(home, name));
    assert.match(text, /the path contains|too long a path/);
    assert.equal(code, 2);
    assert.ok(!existsSync(join(home, name)));
    assert.equal((await cli("down", "--state-dir", join(home, name))).code, 0);
  }
});

test("flotilla up: without --name it selects the only cluster", async () => {
  const clusters = join(home, "one");
  mkdirSync(join(clusters, "mine"), { recursive: true });
  for (const name of ["cluster.json", ".flotilla-cluster"]) {
    writeFileSync(join(clusters, "mine", name), "");
  }
  assert.match(
    (await cli("up", "--state-dir", clusters)).text,
    /^flotilla: the cluster's copy of Flotilla in .*mine\/build is missing or damaged/,
  );
  assert.deepEqual(readdirSync(clusters), ["mine"]);
});

for (const format of [undefined, STATE_FORMAT - 1, STATE_FORMAT + 1]) {
  test(`a cluster with the format ${format} gets one message, and stays unchanged`, async () => {
    const clusters = join(home, `format-${format}`);
    const state = join(clusters, "old");
    mkdirSync(state, { recursive: true });
    writeFileSync(join(state, ".flotilla-cluster"), "");
    writeFileSync(join(state, "cluster.json"), JSON.stringify({ format, spec: {} }));

    for (const command of [["up"], ["up", "--update-build"], ["start"], ["status"]]) {
      const { code, text } = await cli(...command, "--state-dir", clusters);
      assert.match(
        text,
        /^flotilla: cluster "old" was created by another version .* \.\/flotilla down --name old --state-dir \S+\n$/,
      );
      assert.equal(code, 2);
    }

    const compose = {
      daemonFlags: { FLOTILLAD_COMPOSE_CLUSTER: "old" },
      removal: "docker compose -p shop down -v",
    };
    const { text } = await cliIn(compose, "start", "--state-dir", clusters);
    assert.match(text, /delete the cluster with: docker compose -p shop down -v\n$/);
    assert.deepEqual(readdirSync(state), [".flotilla-cluster", "cluster.json"]);
  });
}

test("flotilla down: the context of a cluster with the same name in another state directory stays", async () => {
  const file = join(home, "shared-kubeconfig");
  const extension = { stateDir: join(realpathSync(home), "first/a") };
  const context = { extensions: [{ name: "flotilla", extension }] };
  writeFileSync(file, JSON.stringify({ contexts: [{ name: "flotilla-a", context }] }));
  await cli("down", "--name", "a", "--kubeconfig", file, "--state-dir", join(home, "second"));
  assert.match(readFileSync(file, "utf8"), /flotilla-a/);
  await cli("down", "--name", "a", "--kubeconfig", file, "--state-dir", join(home, "first"));
  assert.doesNotMatch(readFileSync(file, "utf8"), /flotilla-a/);
});

test("flotilla --help: shows ten commands, and how to list the others", async () => {
  const { text } = await cli("--help");
  assert.equal(text.match(/\$ \.\/flotilla /g)?.length, 10);
  assert.match(text, /run: \.\/flotilla help all\n/);
});

test("flotilla up --help: only the options that all commands have are outside of a group", async () => {
  const [, ungrouped = ""] = (await cli("up", "--help")).text.split("\nOptions:\n");
  assert.deepEqual(ungrouped.match(/(?<=^ +(?:-\w, )?--)[\w-]+/gm), [
    "name",
    "state-dir",
    "kubeconfig",
    "output",
    "help",
  ]);
});

test("flotilla help all: every command has a group and an example", async () => {
  const { text } = await cli("help", "all");
  assert.doesNotMatch(text, /^Commands:/m);
  const commands = (await cli("__complete")).text.split("\n").filter((word) => /^[a-z]/.test(word));
  for (const name of commands) assert.ok(text.includes(`$ ./flotilla ${name} `), name);
});

test("under Compose, a second cluster is a second project", async () => {
  const { code, text } = await cliIn(
    { daemonFlags: { FLOTILLAD_COMPOSE_CLUSTER: "flotilla" } },
    "up",
    "--name",
    "drills",
  );

  assert.equal(code, 2);
  assert.match(text, /start a second project \(docs\/guides\/docker.md#several-clusters\)/);
});
