import { beforeFirst, shellQuote } from "@flotilla/base";
import { absolute, Directory } from "../files.ts";
import { SIGNALS, type Streams } from "../process.ts";
import { OPTIONS, takeOptions } from "./options.ts";
import { ExitError, JumpError, type Session } from "./session.ts";

type Builtin = (
  session: Session,
  args: readonly string[],
  streams: Streams,
) => number | Promise<number>;

const parseExitCode = (session: Session, text: string | undefined): number =>
  text === undefined ? session.status : Number(text) & 255;

/** Returns a signal's canonical name: "TERM" for "TERM", "SIGTERM" and "15". */
function parseSignal(text: string): string {
  const name = text.toUpperCase().replace(/^SIG/, "");
  if (name === "0") return "EXIT";
  return Object.entries(SIGNALS).find(([, number]) => String(number) === name)?.[0] ?? name;
}

/** The commands that change the shell's own state, and so can't be separate programs. */
export const BUILTINS: Readonly<Record<string, Builtin>> = {
  ":": () => 0,
  exit: (session, [code]) => {
    throw new ExitError(parseExitCode(session, code));
  },
  return: (session, [code]) => {
    throw new JumpError("return", parseExitCode(session, code));
  },
  break: (_, [levels = "1"]) => {
    throw new JumpError("break", Number(levels));
  },
  continue: (_, [levels = "1"]) => {
    throw new JumpError("continue", Number(levels));
  },
  cd({ process, name, variables }, [target = variables.get("HOME") ?? "/"], { errors }) {
    const path = absolute(target === "-" ? (variables.get("OLDPWD") ?? "/") : target, process.dir);
    if (!(process.system.files.find(path) instanceof Directory)) {
      errors.write(`${name}: cd: can't cd to ${target}: No such file or directory\n`);
      return 2;
    }
    variables.set("OLDPWD", process.dir).set("PWD", path);
    process.dir = path;
    return 0;
  },
  export(session, args) {
    for (const arg of args) {
      const [name = "", ...value] = arg.split("=");
      if (arg.includes("=")) session.set(name, value.join("="));
      session.exported.add(name);
    }
    return 0;
  },
  local(session, args) {
    for (const arg of args) {
      session.set(beforeFirst(arg, "="), arg.includes("=") ? arg.slice(arg.indexOf("=") + 1) : "");
    }
    return 0;
  },
  unset({ variables, exported }, args) {
    for (const name of args) {
      variables.delete(name);
      exported.delete(name);
    }
    return 0;
  },
  set(session, args, { output }) {
    const { options, variables } = session;
    if (args.length === 0) {
      for (const [name, value] of [...variables].sort()) {
        output.write(`${name}=${shellQuote(value)}\n`);
      }
    } else if (args.length === 1 && args[0] === "-o") {
      for (const option of OPTIONS) {
        output.write(`${option.padEnd(15)} ${options.has(option) ? "on" : "off"}\n`);
      }
    } else {
      session.args = takeOptions(options, args).rest ?? session.args;
    }
    return 0;
  },
  shift(session, [count = "1"]) {
    session.args = session.args.slice(Number(count));
    return 0;
  },
  async read(session, args, { input }) {
    const names = args.filter((arg) => !arg.startsWith("-"));
    const line = await session.process.unlessKilled(input.line());
    const words = (line ?? "").replace(/\n$/, "").trim();
    const parts = names.length <= 1 ? [words] : words.split(/\s+/);
    for (const [at, name] of (names.length === 0 ? ["REPLY"] : names).entries()) {
      session.set(name, at === names.length - 1 ? parts.slice(at).join(" ") : (parts[at] ?? ""));
    }
    return line === undefined ? 1 : 0;
  },
  trap(session, args, { output }) {
    const [command, ...signals] = args;
    if (command === undefined) {
      for (const [signal, text] of session.traps.commands) {
        output.write(`trap -- '${text}' ${signal}\n`);
      }
    } else {
      for (const signal of signals) {
        session.traps.set(parseSignal(signal), command === "-" ? undefined : command);
      }
    }
    return 0;
  },
  async wait(session, [number]) {
    const { jobs } = session;
    const requested =
      number === undefined
        ? [...jobs.values()]
        : [jobs.get(Number(number)) ?? Promise.resolve(127)];
    const code = await session.traps.waitFor(
      Promise.all(requested).then((codes) => codes.at(-1) ?? 0),
    );
    return number === undefined ? 0 : code;
  },
  eval: (session, args, streams) => session.runText(args.join(" "), streams),
  "."(session, [path = ""], streams) {
    return session.runText(
      session.process.system.files.read(absolute(path, session.process.dir)),
      streams,
    );
  },
  async exec(session, args, streams) {
    if (args.length === 0) {
      Object.assign(session.process, streams);
      return 0;
    }
    throw new ExitError(await session.runProgram(args, streams, undefined, { isExec: true }));
  },
};
