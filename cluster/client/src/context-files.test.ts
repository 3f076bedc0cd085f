import assert from "node:assert/strict";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { systemClock } from "@flotilla/process";
import { stringify } from "yaml";
import { addContext, removeContexts, type Selection } from "./context-files.ts";
import { currentContextIn, namespaceIn, setNamespace } from "./kubeconfig-file.ts";
import { checkLearnerContext } from "./learner-context.ts";
import { type HostEnvironment, readSettings } from "./settings.ts";
import { KUBECONFIGS } from "./testing/kubeconfigs.ts";

const adminKubeconfig = (name: string, port = 6443, ca = btoa(name)) =>
  stringify({
    clusters: [
      { name, cluster: { server: `https://127.0.0.1:${port}`, "certificate-authority-data": ca } },
    ],
    users: [{ name, user: { token: "admin" } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    "current-context": name,
  });

/** Creates a home whose KUBECONFIG lists a file for each text. Undefined is a missing file. */
function createHome(t: TestContext, ...texts: (string | undefined)[]) {
  const home = realpathSync(mkdtempSync(join(tmpdir(), "flotilla-kubeconfig-")));
  t.after(() => rmSync(home, { recursive: true }));
  const files = texts.map((text, index) => {
    const file = join(home, `config-${index}`);
    if (text !== undefined) writeFileSync(file, text);
    return file;
  });

  const hostEnv = { home, kubeconfig: files.join(":") } as HostEnvironment;
  const messages: string[] = [];
  const deps = { clock: systemClock, hostEnv, printErr: (text: string) => messages.push(text) };
  const settingsFor = (name: string) => readSettings({ name }, hostEnv);

  return {
    file: files[0]!,
    files,
    backups: join(home, ".flotilla/.backups"),
    read: (index = 0) => readFileSync(files[index]!, "utf8"),
    current: () => currentContextIn(files),
    takeMessages: () => messages.splice(0).join(""),
    up(name: string, selection: Selection = "always", port?: number) {
      const settings = settingsFor(name);
      const yaml = adminKubeconfig(`flotilla-${name}`, port);
      mkdirSync(settings.stateDir, { recursive: true });
      writeFileSync(join(settings.stateDir, "admin.conf"), yaml);
      return addContext(deps, settings, yaml, selection);
    },
    down: (name: string) => removeContexts(deps, settingsFor(name)),
    useNamespace: (name: string, namespace: string) =>
      setNamespace(files[0]!, `flotilla-${name}`, namespace, { ...deps, ...settingsFor(name) }),
    lab: (subcommand: string, name: string, kubeconfig?: string) =>
      checkLearnerContext(
        deps,
        readSettings({ name, ...(kubeconfig && { kubeconfig }) }, hostEnv),
        subcommand,
      ),
  };
}

const select = (file: string, context: string) =>
  writeFileSync(file, readFileSync(file, "utf8").replace(/(?<=^current-context: ).*/m, context));

for (const [shape, text] of Object.entries(KUBECONFIGS)) {
  test(`two clusters and a lab leave a kubeconfig as it was: ${shape}`, async (t) => {
    const home = createHome(t, text);

    await home.up("a");
    await home.up("b");
    await home.useNamespace("a", "no");
    await home.up("a", "never", 6444);
    assert.equal(home.current(), "flotilla-b");
    assert.equal(namespaceIn(home.files, "flotilla-a"), "no");
    assert.match(home.read(), /namespace"?: ?"no"/);
    assert.match(home.read(), /:6444/);

    assert.deepEqual([await home.down("a"), await home.down("b")], [[], []]);
    assert.equal(home.read(), text);
    assert.equal(existsSync(home.backups), false);
  });
}

test("while a cluster exists, every line of the user's but the current context is unchanged", async (t) => {
  for (const shape of ["kubectl", "EKS", "GKE", "AKS", "AKS on Windows"] as const) {
    const home = createHome(t, KUBECONFIGS[shape]);
    await home.up("a");

    const others = home.read().replace(/^- name: flotilla-a\r?\n( .*\r?\n)+/gm, "");
    assert.equal(others, KUBECONFIGS[shape].replace(/(?<=current-context: ).*/, "flotilla-a"));
  }
});

test("a .gitignore of the user among the backups is neither replaced nor deleted", async (t) => {
  const home = createHome(t, KUBECONFIGS["kubectl"]);
  const file = join(home.backups, ".gitignore");
  mkdirSync(home.backups, { recursive: true });
  appendFileSync(file, "*.sql\n");

  await home.up("a");
  await home.down("a");
  assert.equal(readFileSync(file, "utf8"), "*.sql\n");
});

test("what the user has changed meanwhile stays, and the version before the edit is kept", async (t) => {
  const text = KUBECONFIGS["comments, anchors and flow style"];
  const home = createHome(t, text);
  await home.up("a");
  appendFileSync(home.file, "# New.\n");
  const beforeDown = home.read();

  await home.down("a");
  assert.equal(home.read(), `${text}# New.\n`);
  const backups = readdirSync(home.backups).map((name) => join(home.backups, name));
  assert.deepEqual(
    backups.map((file) => readFileSync(file, "utf8")),
    ["# Created by Flotilla.\n*\n", beforeDown],
  );
});

test("only a new cluster and its deletion switch the context, and they say so", async (t) => {
  const home = createHome(t, KUBECONFIGS.kubectl);
  await home.up("a");
  assert.equal(home.takeMessages(), 'Switched kubectl from the context "prod" to "flotilla-a".\n');
  await home.up("b");
  home.takeMessages();

  await home.up("a", "if-added");
  await home.up("a", "never");
  assert.deepEqual([home.current(), home.takeMessages()], ["flotilla-b", ""]);

  await home.down("b");
  assert.match(home.takeMessages(), /from the context "flotilla-b" to "flotilla-a"/);

  select(home.file, "staging");
  await home.down("a");
  assert.deepEqual([home.current(), home.takeMessages()], ["staging", ""]);
});

test("of several files, the first one that exists gets the context", async (t) => {
  const home = createHome(t, undefined, "kind: Config\n", KUBECONFIGS.kubectl);
  assert.equal(await home.up("a"), home.files[1]);
  assert.equal(home.current(), "flotilla-a");

  await home.down("a");
  assert.deepEqual([home.read(1), home.read(2)], ["kind: Config\n", KUBECONFIGS.kubectl]);
  assert.equal(home.current(), "prod");
});

test("concurrent commands share a new file, and the last one deletes it", async (t) => {
  const home = createHome(t, undefined);
  const names = ["a", "b", "c"];
  await Promise.all(names.map((name) => home.up(name)));
  assert.equal(home.read().match(/token: admin/g)?.length, 3);

  await Promise.all(names.map((name) => home.down(name)));
  assert.deepEqual([home.file, `${home.file}.lock`].filter(existsSync), []);
});

test("nothing is written while kubectl holds its lock", async (t) => {
  const home = createHome(t, "");
  writeFileSync(`${home.file}.lock`, "");
  const added = home.up("a");
  await new Promise(setImmediate);
  assert.equal(home.read(), "");

  rmSync(`${home.file}.lock`);
  await added;
  assert.equal(home.current(), "flotilla-a");
});

test("a file that can't be edited safely is refused, and neither up nor down changes it", async (t) => {
  const refusals: [string, RegExp][] = [
    ["- a\n", /is not a mapping/],
    ["kind: Deployment\n", /its kind is not "Config"/],
    ["users: secret: [\n", /not valid YAML: .* at line 1, column \d+\. Fix/],
    ["users: 5\n", /"users" is not a list/],
    ["users: &all [{name: a}]\ncopy: *all\n", /"users" can't be changed without affecting/],
    ["all: &all {users: []}\n<<: *all\n", /"users" is defined by an alias/],
    [adminKubeconfig("flotilla-a", 6443, "another"), /named "flotilla-a" for another cluster/],
  ];
  for (const [text, message] of refusals) {
    const home = createHome(t, text);
    await assert.rejects(home.up("a"), message);
    await home.down("a");
    assert.equal(home.read(), text);
  }
});

test("a lab doesn't begin while kubectl uses another cluster, and warns if it does so later", async (t) => {
  const home = createHome(t, KUBECONFIGS.kubectl);
  await home.up("a");
  home.takeMessages();
  home.lab("start", "a");

  const selected = `${home.file}-selected`;
  writeFileSync(selected, home.read());
  select(home.file, "prod");
  assert.throws(() => home.lab("start", "a"), /is "prod".*kubectl config use-context flotilla-a$/);
  assert.throws(() => home.lab("start", "a", selected), /is "prod"/);
  home.lab("stop", "a");
  assert.equal(home.takeMessages(), "");
  home.lab("check", "a");
  assert.match(home.takeMessages(), /^Warning: kubectl's current context is "prod"/);

  // The name of a context proves nothing.
  writeFileSync(home.file, adminKubeconfig("flotilla-a", 16443));
  assert.throws(() => home.lab("start", "a"), /run: flotilla up --name a$/);
});
