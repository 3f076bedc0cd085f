import assert from "node:assert/strict";
import { test } from "node:test";
import {
  NodeServiceRequest_Action as Action,
  NodeService,
  PowerRequest_Action as Power,
  NodeService_State as State,
} from "@flotilla/rpc/node";
import { Journal } from "./journal.ts";
import { parseTimestamp } from "./journalctl.ts";
import { runNodeTool } from "./program.ts";
import type { NodeToolDeps } from "./units.ts";

const NOW_MS = Date.UTC(2026, 0, 2, 12);
const line = (ageSeconds: number, msg: string) =>
  `${JSON.stringify({ level: "info", time: new Date(NOW_MS - ageSeconds * 1000).toISOString(), msg, pod: "web" })}\n`;
const LOGS: Record<string, string> = {
  "kubelet.log": `${line(900, "old")}${line(10, "new")}Error: unknown field\n`,
  "runtime.log": line(60, "between"),
};
const KUBELET = NodeService.create({
  name: "kubelet",
  state: State.RUNNING,
  pid: 7,
  sinceMs: NOW_MS - 184_000,
  logFile: "kubelet.log",
});
const RUNTIME = NodeService.create({
  name: "container-runtime",
  state: State.RESTARTING,
  disabled: true,
  logFile: "runtime.log",
});

const reader = (text: (file: string) => string): NodeToolDeps["readLog"] => {
  return (file, start) => ({
    data: Buffer.from(text(file)).subarray(start),
    start,
    modifiedMs: NOW_MS,
  });
};

async function run(tool: string, ...argv: string[]) {
  const result = { text: "", actions: [] as [Action, string][], power: [] as Power[] };
  const print = (text: string) => {
    result.text += text;
  };
  const deps: NodeToolDeps = {
    hostname: "cp1",
    nowMs: () => NOW_MS,
    print,
    printErr: print,
    power: async (action) => void result.power.push(action),
    async services(action, name) {
      if (action !== Action.LIST) result.actions.push([action, name]);
      return [RUNTIME, KUBELET];
    },
    pingDocker: async () => assert.fail("the node has no engine"),
    readLog: reader((file) => LOGS[file] ?? ""),
    writeFile() {},
    sleep: async () => {},
  };
  return { code: await runNodeTool(deps, tool, argv), ...result };
}

test("systemctl status shows the state, the pid and the end of the log", async () => {
  const { code, text } = await run("systemctl", "status", "kubelet", "-n", "1");
  assert.equal(code, 0);
  assert.match(text, /^● kubelet.service - kubelet: The Kubernetes Node Agent\n/);
  assert.match(
    text,
    /Active: active \(running\) since Fri 2026-01-02 11:56:56 UTC; 3min 4s ago\n {3}Main PID: 7 \(kubelet\)\n\n/,
  );
  assert.match(text, /\n\nJan \d\d [\d:]{8} cp1 kubelet: Error: unknown field\n$/);
});

test("systemctl has systemd's exit codes", async () => {
  const cases: [string[], number, RegExp][] = [
    [["status", "container-runtime"], 3, /Active: activating \(auto-restart\)\n/],
    [["status", "sshd"], 4, /^Unit sshd.service could not be found.\n$/],
    [["restart", "sshd"], 5, /^Failed to restart sshd.service: Unit sshd.service not found.\n$/],
    [["is-active", "sshd"], 3, /^inactive\n$/],
    [["is-active", "sshd", "kubelet"], 0, /^inactive\nactive\n$/],
    [["is-enabled", "kubelet"], 0, /^enabled\n$/],
    [["is-enabled", "container-runtime"], 1, /^disabled\n$/],
    [["mask", "kubelet"], 1, /^Unknown command verb 'mask'/],
  ];
  for (const [argv, code, text] of cases) {
    const result = await run("systemctl", ...argv);
    assert.equal(result.code, code, argv.join(" "));
    assert.match(result.text, text);
  }
});

test("systemctl passes its action to flotillad", async () => {
  assert.deepEqual((await run("systemctl", "stop", "kubelet.service")).actions, [
    [Action.STOP, "kubelet"],
  ]);
  assert.deepEqual((await run("systemctl", "enable", "kubelet")).actions, [
    [Action.ENABLE, "kubelet"],
  ]);
  const actions = async (verb: string) =>
    (await run("systemctl", verb, "--now", "kubelet")).actions.map(([action]) => action);
  assert.deepEqual(await actions("enable"), [Action.ENABLE, Action.START]);
  assert.deepEqual(await actions("disable"), [Action.DISABLE, Action.STOP]);
});

test("journalctl merges the units' logs by time, in klog's format", async () => {
  const messages = async (...argv: string[]) =>
    (await run("journalctl", "-o", "cat", ...argv)).text.replace(/^I\d{4} [\d:.]+\] /gm, "");
  assert.equal(
    await messages(),
    '"old" pod="web"\n"between" pod="web"\n"new" pod="web"\nError: unknown field\n',
  );
  assert.equal(
    await messages("-u", "kubelet", "--since", "5 min ago"),
    '"new" pod="web"\nError: unknown field\n',
  );
  assert.equal(await messages("-xeu", "sshd"), "-- No entries --\n");
});

test("a journal returns each line once, when it is complete", () => {
  let text = "one\ntw";
  const journal = new Journal({ readLog: reader(() => text) }, [KUBELET]);
  const read = () => journal.read().map(({ message }) => message);
  assert.deepEqual(read(), ["one"]);
  text += "o\n";
  assert.deepEqual([read(), read()], [["two"], []]);
});

test("timestamps are parsed as in systemd.time(7)", () => {
  assert.equal(parseTimestamp("-1h 30min", NOW_MS), NOW_MS - 5_400_000);
  assert.equal(parseTimestamp("2026-01-02 15:04", NOW_MS), new Date(2026, 0, 2, 15, 4).getTime());
  assert.throws(() => parseTimestamp("3 moons ago", NOW_MS), /Failed to parse timestamp/);
});

test("reboot, poweroff, shutdown and systemctl switch the node's power", async () => {
  const commands = {
    reboot: [Power.REBOOT],
    "systemctl reboot": [Power.REBOOT],
    "shutdown -r now": [Power.REBOOT],
    poweroff: [Power.SHUT_DOWN],
    "shutdown -h now": [Power.SHUT_DOWN],
    "shutdown -h +5": [],
    "reboot --unknown": [],
  };
  for (const [command, expected] of Object.entries(commands)) {
    const [tool = "", ...argv] = command.split(" ");
    const { code, power } = await run(tool, ...argv);
    assert.deepEqual([code, power], [expected.length > 0 ? 0 : 1, expected], command);
  }
});
