import { afterLast, beforeFirst } from "@flotilla/base";
import { NOT_FOUND, type Program, SIGNALS, type Signal } from "../process.ts";
import { parseOptions, UsageError } from "./options.ts";

const UNITS: Record<string, number> = { "": 1000, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

function parseSleepDuration(text: string): number {
  const [, number, unit = ""] = /^(\d*\.?\d+)([smhd]?)$/.exec(text) ?? [];
  if (text === "infinity" || text === "inf") return Number.POSITIVE_INFINITY;
  const unitMs = UNITS[unit];
  if (number === undefined || unitMs === undefined) {
    throw new UsageError(`invalid number '${text}'`);
  }
  return Number(number) * unitMs;
}

/** The maximum timer delay. */
const MAX_TIMER_MS = 2 ** 31 - 1;

const sleep: Program = {
  names: ["sleep"],
  async run(process) {
    if (process.args.length === 0) throw new UsageError("missing operand");
    for (
      let leftMs = process.args.reduce((sum, text) => sum + parseSleepDuration(text), 0);
      leftMs > 0;
      leftMs -= MAX_TIMER_MS
    ) {
      await process.sleep(Math.min(leftMs, MAX_TIMER_MS));
    }
    return 0;
  },
};

const timeout: Program = {
  names: ["timeout"],
  async run(process) {
    const args = process.args[0] === "-t" ? process.args.slice(1) : process.args;
    const limitMs = Math.min(parseSleepDuration(args[0] ?? ""), MAX_TIMER_MS);
    const child = process.child(args.slice(1));
    const timer = process.system.clock.setTimeout(() => child.kill(124), limitMs);
    return process.runChild(child).finally(() => timer.cancel());
  },
};

const env: Program = {
  names: ["env", "printenv"],
  async run(process) {
    const { variables, output, args } = process;
    if (process.words[0] === "printenv" && args[0]) {
      const value = variables.get(args[0]);
      if (value !== undefined) output.write(`${value}\n`);
      return value === undefined ? 1 : 0;
    }
    const first = args.findIndex((arg) => !arg.includes("="));
    const changed = new Map(variables);
    for (const arg of first < 0 ? args : args.slice(0, first)) {
      changed.set(beforeFirst(arg, "="), arg.slice(arg.indexOf("=") + 1));
    }
    if (first < 0) {
      for (const [name, value] of changed) output.write(`${name}=${value}\n`);
      return 0;
    }
    const child = process.child(args.slice(first));
    child.variables = changed;
    return process.runChild(child);
  },
};

const xargs: Program = {
  names: ["xargs"],
  async run(process) {
    const { args } = process;
    const one = args[0] === "-n1" || (args[0] === "-n" && args[1] === "1");
    const words = args.slice(one ? (args[0] === "-n" ? 2 : 1) : 0);
    const input = (await process.unlessKilled(process.input.all())).split(/\s+/).filter(Boolean);
    let code = 0;
    for (const more of one ? input.map((word) => [word]) : [input]) {
      const result = await process.runChild(
        process.child([...(words.length === 0 ? ["echo"] : words), ...more]),
      );
      if (result === NOT_FOUND) return result;
      if (result !== 0) code = 123;
    }
    return code;
  },
};

const date: Program = {
  names: ["date"],
  run(process) {
    const { given, rest } = parseOptions(process, "uIR");
    const now = new Date(process.system.clock.now());

    const named = (part: "weekday" | "month", length: "short" | "long") =>
      now.toLocaleString("en", { [part]: length, timeZone: "UTC" });
    const two = (number: number) => String(number).padStart(2, "0");
    const parts: Record<string, () => string> = {
      Y: () => String(now.getUTCFullYear()),
      m: () => two(now.getUTCMonth() + 1),
      d: () => two(now.getUTCDate()),
      e: () => String(now.getUTCDate()).padStart(2),
      H: () => two(now.getUTCHours()),
      M: () => two(now.getUTCMinutes()),
      S: () => two(now.getUTCSeconds()),
      N: () => `${String(now.getUTCMilliseconds()).padStart(3, "0")}000000`,
      s: () => String(Math.floor(now.getTime() / 1000)),
      a: () => named("weekday", "short"),
      A: () => named("weekday", "long"),
      b: () => named("month", "short"),
      B: () => named("month", "long"),
      T: () => now.toISOString().slice(11, 19),
      F: () => now.toISOString().slice(0, 10),
      Z: () => "UTC",
      z: () => "+0000",
      "%": () => "%",
    };

    const standard = given.has("I") ? "+%F" : "+%a %b %e %T %Z %Y";
    const format = rest.find((word) => word.startsWith("+")) ?? standard;
    process.output.write(
      `${format.slice(1).replace(/%(.)/g, (all, letter: string) => parts[letter]?.() ?? all)}\n`,
    );
    return 0;
  },
};

const ps: Program = {
  names: ["ps"],
  run({ system, output }) {
    output.write("PID   USER     TIME  COMMAND\n");
    for (const [number, { words }] of system.processes) {
      output.write(`${String(number).padStart(5)} root      0:00 ${words.join(" ")}\n`);
    }
    return 0;
  },
};

const kill: Program = {
  names: ["kill"],
  run({ args, system, errors }) {
    const [first = ""] = args;
    const isNamed = /^-\w/.test(first);
    const name = isNamed ? first.slice(1).replace(/^SIG/, "") : "TERM";
    const signal = Object.entries(SIGNALS).find(
      ([each, number]) => each === name || String(number) === name,
    )?.[0] as Signal | undefined;
    if (signal === undefined && name !== "0") throw new UsageError(`bad signal name '${name}'`);
    let code = 0;
    for (const number of isNamed ? args.slice(1) : args) {
      const process = system.processes.get(Number(number));
      if (process && signal) process.send(signal);
      if (process) continue;
      errors.write(`kill: can't kill pid ${number}: No such process\n`);
      code = 1;
    }
    return code;
  },
};

const constant = (name: string, text: string, code = 0): Program => ({
  names: [name],
  run({ output }) {
    output.write(text);
    return code;
  },
});

const uname: Program = {
  names: ["uname"],
  run(process) {
    const { given } = parseOptions(process, "asnrm");
    const parts = { s: "Linux", n: process.system.hostname, r: "6.1", m: "x86_64" };
    const requested = Object.entries(parts).filter(
      ([flag]) => given.has("a") || given.has(flag) || (given.size === 0 && flag === "s"),
    );
    process.output.write(`${requested.map(([, text]) => text).join(" ")}\n`);
    return 0;
  },
};

const which: Program = {
  names: ["which"],
  run({ args, system, output }) {
    const found = args.filter((name) => system.program(name));
    for (const name of found) output.write(`/bin/${name}\n`);
    return found.length === args.length ? 0 : 1;
  },
};

const names: Program = {
  names: ["basename", "dirname"],
  run({ words, args: [path = "", suffix = ""], output }) {
    const trimmed = path.replace(/\/+$/, "");
    const parts = trimmed.split("/").slice(0, -1);
    const last = afterLast(trimmed, "/");
    const dir = parts.join("/") || (path.startsWith("/") ? "/" : ".");
    const base = last.endsWith(suffix) ? last.slice(0, last.length - suffix.length) : last;
    output.write(`${words[0] === "dirname" ? dir : base}\n`);
    return 0;
  },
};

const yes: Program = {
  names: ["yes"],
  async run(process) {
    for (;;) {
      process.output.write(`${process.args.join(" ") || "y"}\n`);
      await process.sleep(1);
    }
  },
};

export const SYSTEM_PROGRAMS: readonly Program[] = [
  ...[sleep, timeout, env, xargs, date, ps, kill, uname, which, names, yes],
  constant("true", ""),
  constant("false", "", 1),
  constant("whoami", "root\n"),
  constant("id", "uid=0(root) gid=0(root) groups=0(root)\n"),
];
