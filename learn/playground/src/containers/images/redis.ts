import { compileGlob, File } from "@flotilla/shell";
import { NetworkError } from "../../network/pod-network.ts";
import type { ContainerProgram, Image } from "../image.ts";
import { timeParts, untilStopped } from "./servers.ts";

const PORT = 6379;
const DUMP_FILE = "/data/dump.rdb";

type Value = string | string[] | Record<string, string>;
type Reply = string | number | null | readonly string[];
type Command = (data: Map<string, Value>, key: string, ...rest: string[]) => Reply;

const WRONG_TYPE = "(error) WRONGTYPE Operation against a key holding the wrong kind of value";

const getHash = (data: Map<string, Value>, key: string): Record<string, string> => {
  const value = data.get(key);
  return typeof value === "object" && !Array.isArray(value) ? value : {};
};
const getList = (data: Map<string, Value>, key: string): string[] => {
  const value = data.get(key);
  return Array.isArray(value) ? value : [];
};
function add(data: Map<string, Value>, key: string, by: string): Reply {
  const sum = Number(data.get(key) ?? 0) + Number(by);
  if (!Number.isInteger(sum)) return "(error) ERR value is not an integer or out of range";
  data.set(key, String(sum));
  return sum;
}

const COMMANDS: Readonly<Record<string, Command>> = {
  PING: (_, text) => text ?? "PONG",
  ECHO: (_, text) => [text],
  SET: (data, key, value = "") => {
    data.set(key, value);
    return "OK";
  },
  GET: (data, key) => {
    const value = data.get(key);
    return value === undefined ? null : typeof value === "string" ? [value] : WRONG_TYPE;
  },
  DEL: (data, ...keys) => keys.filter((key) => data.delete(key)).length,
  EXISTS: (data, ...keys) => keys.filter((key) => data.has(key)).length,
  INCR: (data, key) => add(data, key, "1"),
  DECR: (data, key) => add(data, key, "-1"),
  INCRBY: (data, key, by = "") => add(data, key, by),
  KEYS: (data, pattern) => {
    const glob = compileGlob(pattern);
    return [...data.keys()].filter((key) => glob.test(key));
  },
  DBSIZE: (data) => data.size,
  FLUSHALL: (data) => {
    data.clear();
    return "OK";
  },
  HSET: (data, key, ...pairs) => {
    const hash = { ...getHash(data, key) };
    const before = Object.keys(hash).length;
    for (const [at, field] of pairs.entries()) if (at % 2 === 0) hash[field] = pairs[at + 1] ?? "";
    data.set(key, hash);
    return Object.keys(hash).length - before;
  },
  HGET: (data, key, field = "") => {
    const value = getHash(data, key)[field];
    return value === undefined ? null : [value];
  },
  HGETALL: (data, key) => Object.entries(getHash(data, key)).flat(),
  HLEN: (data, key) => Object.keys(getHash(data, key)).length,
  RPUSH: (data, key, ...values) => {
    const list = [...getList(data, key), ...values];
    data.set(key, list);
    return list.length;
  },
  LLEN: (data, key) => getList(data, key).length,
  LPOP: (data, key) => {
    const [first, ...rest] = getList(data, key);
    data.set(key, rest);
    return first === undefined ? null : [first];
  },
  LRANGE: (data, key, from = "0", to = "-1") =>
    getList(data, key).slice(Number(from), to === "-1" ? undefined : Number(to) + 1),
};

/**
 * Formats a reply as redis-cli does in a terminal. Unless `isList` is set, a one-element array is a
 * bulk string.
 */
function formatReply(reply: Reply, isList: boolean): string {
  if (reply === null) return "(nil)";
  if (typeof reply === "number") return `(integer) ${reply}`;
  if (typeof reply === "string") return reply;
  if (reply.length === 0) return "(empty array)";
  return isList
    ? reply.map((text, at) => `${at + 1}) ${JSON.stringify(text)}`).join("\n")
    : JSON.stringify(reply[0]);
}

const LISTS = ["KEYS", "HGETALL", "LRANGE"];

const server: ContainerProgram = {
  names: ["redis-server"],
  async run(process, api) {
    const { files, clock } = process.system;

    const log = (text: string) => {
      const { day, month, year, time, ms } = timeParts(clock.now());
      process.output.write(`${process.pid}:M ${day} ${month} ${year} ${time}.${ms} * ${text}\n`);
    };

    const saved = files.find(DUMP_FILE);
    const data = new Map<string, Value>(
      saved instanceof File && saved.text !== "" ? JSON.parse(saved.text) : [],
    );
    const port = Number(/--port (\d+)/.exec(process.args.join(" "))?.[1] ?? PORT);

    await process.sleep(100);
    api.listen(process, port, {
      command([name = "", ...rest]) {
        const command = COMMANDS[name.toUpperCase()];
        if (!command) return `(error) ERR unknown command '${name}'`;
        // A command that has a parameter without a default value needs at least one argument. PING
        // is the exception.
        if (rest.length === 0 && command.length > 1 && command !== COMMANDS["PING"]) {
          return `(error) ERR wrong number of arguments for '${name.toLowerCase()}' command`;
        }
        return formatReply(
          command(data, ...(rest as [string])),
          LISTS.includes(name.toUpperCase()),
        );
      },
    });

    log("Ready to accept connections tcp");
    return untilStopped(process, () => {
      log("User requested shutdown...");
      files.write(DUMP_FILE, JSON.stringify([...data]));
      log("DB saved on disk");
    });
  },
};

const client: ContainerProgram = {
  names: ["redis-cli"],
  async run(process, api) {
    const args = [...process.args];

    const option = (name: string, fallback: string) => {
      const at = args.indexOf(name);
      return at < 0 ? fallback : (args.splice(at, 2)[1] ?? fallback);
    };
    const host = option("-h", "127.0.0.1");
    const port = Number(option("-p", String(PORT)));

    const send = async (argv: readonly string[]) => {
      try {
        process.output.write(`${await process.unlessKilled(api.command(host, port, argv))}\n`);
        return 0;
      } catch (error) {
        if (!(error instanceof NetworkError)) throw error;
        process.errors.write(`Could not connect to Redis at ${host}:${port}: ${error.message}\n`);
        return 1;
      }
    };

    if (args.length > 0) return send(args);
    for (
      let line = await process.unlessKilled(process.input.line());
      line !== undefined;
      line = await process.unlessKilled(process.input.line())
    ) {
      const argv = line.trim().split(/\s+/);
      if (argv[0] === "exit" || argv[0] === "quit") break;
      if (argv[0] !== "") await send(argv);
    }
    return 0;
  },
};

export const REDIS: Image = {
  names: ["redis", "valkey/valkey"],
  tags: /^(latest|alpine|[5-9](\.\d+){0,2})(-(alpine|bookworm))?$/,
  sizeMb: 45,
  args: ["redis-server"],
  directories: ["/data"],
  programs: [server, client],
};
