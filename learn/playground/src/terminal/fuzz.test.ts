// Types random command lines. FUZZ_SEED and FUZZ_COMMANDS select another or a longer run.
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomItem, seededRandom } from "@flotilla/base";
import { COMMANDS } from "@flotilla/kubectl";
import { PROGRAMS } from "@flotilla/shell";
import { StartedPlayground } from "../testing/started-playground.ts";
import { localJq, Typist } from "../testing/typist.ts";
import { BUG_LOG } from "../virtual/bugs.ts";

const SEED = Number(process.env["FUZZ_SEED"] ?? 1);
const COUNT = Number(process.env["FUZZ_COMMANDS"] ?? 300);
/** A command that takes longer is interrupted. */
const COMMAND_MS = 200;
const STEP_MS = 10;

/** Messages of JavaScript engines, and values that have leaked into a text. */
const JAVASCRIPT =
  /(Type|Range|Reference|Syntax|URI)Error|Cannot (read|set|convert|destructure)|is not (a function|iterable|defined|valid JSON)|Unexpected (token|end of JSON)|in JSON at|Invalid (regular expression|URL|array length|count value|time value)|\[object |native code|internal error\./;

const VALUES = [
  ...[
    "",
    "0",
    "1",
    "-1",
    "1.5",
    "99999999999999999999",
    "x",
    "ñ",
    "-",
    "--",
    ".",
    "/",
    "*",
    "%",
    "%zz",
    "\\",
    "=",
    "a=b",
    "a=",
    ":",
    "a:b",
    ",",
  ],
  ...[
    "constructor",
    "__proto__",
    "[",
    "[z-a]",
    "(",
    "{",
    "{}",
    "[]",
    "null",
    "{{.a.b}}",
    "{.a[9]}",
    "s/(/x/",
    "http://",
    "localhost:1/%",
  ],
  ...[
    "web",
    "pod/web",
    "deploy/app",
    "svc/web",
    "cm",
    "cs",
    "pods",
    "nginx",
    "json",
    "file",
    "list",
    "web.default.svc.localhost:7080/%",
  ],
];
const OPTIONS = [..."cdefinoqrstvwEFHX"].map((letter) => `-${letter}`);
const SYNTAX = [
  "|",
  "&&",
  ";",
  ">",
  "<",
  "2>&1",
  "$(",
  ")",
  "$((",
  "))",
  "${x",
  "%[}",
  "`",
  "{",
  "}",
  "do",
  "done",
  "if",
  "~",
];
const OTHER_PROGRAMS = [
  ...[
    "cd",
    "export",
    "set",
    "shift",
    "trap",
    "read",
    "eval",
    ".",
    "break",
    "return",
    "wait",
    "unset",
    "constructor",
  ],
  ...["curl", "wget", "ping", "jq", "vi", "open", "minikube", "minikube service", "docker"],
  ...["service", "why", "logs", "status", "ssh cp1", "etcdctl", "etcdctl get"].map(
    (name) => `flotilla ${name}`,
  ),
  ...["", "nc", "nslookup", "httpd", "curl"].map((name) => `kubectl exec web -- ${name}`),
];
/** These would take away the cluster or the objects that other commands need. */
const DESTRUCTIVE = /^(kubectl (config|delete|drain)|rm|rmdir|mv|kill)\b/;

const SETUP = `kubectl run web --image=nginx --port=80 --expose; kubectl create deployment app --image=nginx; echo 'a: [' > file
echo '{"apiVersion":"v1","kind":"List","items":[null,1,{"kind":"Pod","apiVersion":"v1"}]}' > list; kubectl wait --for=condition=Ready pod/web`;

function kubectlCommands(
  commands = COMMANDS,
  path = "kubectl",
): { name: string; flags: string[] }[] {
  return commands.flatMap(({ name, flags, subcommands = [] }) => [
    { name: `${path} ${name}`, flags: Object.keys(flags).map((flag) => `--${flag}`) },
    ...kubectlCommands(subcommands, `${path} ${name}`),
  ]);
}

test(`no command shows a JavaScript error or loses the prompt (seed ${SEED})`, async () => {
  const random = seededRandom(SEED);
  const pick = <T>(items: readonly T[]): T => randomItem(random, items);
  const value = () => `'${pick(VALUES)}'`;
  const some = (word: () => string, max: number) =>
    Array.from({ length: Math.floor(random.next() * (max + 1)) }, word);
  const kubectl = kubectlCommands();
  const programs = [...PROGRAMS.flatMap(({ names }) => names), ...OTHER_PROGRAMS];
  const commandLine = (): string[] => {
    if (random.next() < 0.5) {
      return [
        pick(programs),
        ...some(() => pick([value, value, value, () => pick(OPTIONS), () => pick(SYNTAX)])(), 4),
      ];
    }
    const { name, flags } = pick(kubectl);
    const target = pick([
      "web",
      "pod web",
      "deploy/app",
      "deploy/app",
      "svc/web",
      "-f list",
      "-f file",
      value(),
      "",
    ]);
    return [
      name,
      target,
      ...some(value, 1),
      ...some(() => `${pick([...flags, "--namespace"])}=${value()}`, 2),
    ];
  };

  const { playground } = await StartedPlayground.start(SEED);
  const { simulator } = playground;
  const jq = await localJq();
  /** Each line gets a new terminal, so that options such as `set -e` don't affect the next one. */
  const run = async (line: string, limitMs: number) => {
    const typist = new Typist(playground, jq);
    const waitForPrompt = async (maxMs: number) => {
      for (let waitedMs = 0; !typist.isAtPrompt && waitedMs < maxMs; waitedMs += STEP_MS) {
        await simulator.run(STEP_MS, () => {});
      }
    };
    typist.clear();
    typist.type(`${line}\n`);
    await waitForPrompt(limitMs);
    if (!typist.isAtPrompt) typist.type("\x03");
    await waitForPrompt(15_000);
    const result = { output: typist.output, hasPrompt: typist.isAtPrompt };
    typist.close();
    return result;
  };

  await run(SETUP.replace("\n", "; "), 30_000);
  const failures: string[] = [];
  simulator.follow(BUG_LOG, (stack) => failures.push(stack.split("\n").slice(0, 3).join("\n")));
  for (let count = 0; count < COUNT; count++) {
    const line = commandLine().join(" ");
    if (DESTRUCTIVE.test(line)) continue;
    const { output, hasPrompt } = await run(line, COMMAND_MS);
    if (!hasPrompt || JAVASCRIPT.test(output)) failures.push(`$ ${output.slice(0, 500)}`);
  }
  assert.equal(failures.length, 0, failures.join("\n"));
});
