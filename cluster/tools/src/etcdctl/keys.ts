import {
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  KVService,
  type PutRequest,
  type PutResponse,
  RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  type RangeResponse,
} from "@flotilla/rpc/etcd";
import type { Command, OptionValues } from "commander";
import type { Add } from "./command.ts";
import { BAD_ARGS, CtlError, idFromHex, json, pairs } from "./output.ts";

const BAD_FEATURE = 4;
const EMPTY = Buffer.alloc(0);
/** As a key or range end, this byte means unbounded. */
const ZERO = Buffer.from([0]);

/** Returns the end of the range that has all keys with this prefix. */
export function prefixRangeEnd(prefix: Buffer): Buffer {
  const end = Buffer.from(prefix);
  for (let i = end.length - 1; i >= 0; i--) {
    const byte = end.readUInt8(i);
    if (byte === 0xff) continue;
    end[i] = byte + 1;
    return end.subarray(0, i + 1);
  }
  return ZERO;
}

export interface RangeOptions {
  prefix?: boolean;
  fromKey?: boolean;
}

/**
 * Returns the key range that a command's arguments and options select.
 * @throws CtlError
 */
export function parseKeyRange(
  args: readonly string[],
  { prefix, fromKey }: RangeOptions,
  command: string,
): { key: Buffer; rangeEnd: Buffer } {
  const [first, end] = args;
  if (first === undefined || args.length > 2) {
    throw new CtlError(
      `${command} command needs one argument as key and an optional argument as range_end`,
      BAD_ARGS,
    );
  }
  if (prefix && fromKey) {
    throw new CtlError(
      "`--prefix` and `--from-key` cannot be set at the same time, choose one",
      BAD_ARGS,
    );
  }
  if (end !== undefined && (prefix || fromKey)) {
    throw new CtlError(
      `too many arguments, only accept one argument when \`--${prefix ? "prefix" : "from-key"}\` is set`,
      BAD_ARGS,
    );
  }

  const key = Buffer.from(first);
  const allKeys = first === "" && (prefix || fromKey);
  return {
    key: allKeys ? ZERO : key,
    rangeEnd:
      end !== undefined
        ? Buffer.from(end)
        : allKeys || fromKey
          ? ZERO
          : prefix
            ? prefixRangeEnd(key)
            : EMPTY,
  };
}

export const parseLease = (text: string | undefined): string =>
  text ? idFromHex(text, (why) => `bad lease ID (${why}), expecting ID in Hex`) : "0";

/** The options and arguments of `get`, `put` and `del`, which transactions have as well. */
export const keyCommands = {
  get: {
    usage: "get [key] [range_end]",
    options: (command: Command) =>
      command
        .option("--prefix", "get keys with matching prefix")
        .option(
          "--from-key",
          "get keys that are greater than or equal to the given key using byte compare",
        )
        .option("--keys-only", "get only the keys")
        .option("--count-only", "get only the count")
        .option("--print-value-only", 'only write values when using the "simple" output format')
        .option("--limit <n>", "maximum number of results", "0")
        .option("--rev <revision>", "specify the kv revision", "0")
        .option("--order <order>", "order of results; ASCEND or DESCEND (ASCEND by default)", "")
        .option("--sort-by <target>", "sort target; CREATE, KEY, MODIFY, VALUE, or VERSION", "")
        .option("--consistency <level>", "Linearizable(l) or Serializable(s)", "l"),
    request(args: readonly string[], options: OptionValues): RangeRequest {
      const order = options["order"].toUpperCase();
      const target = (options["sortBy"].toUpperCase() || "KEY").replace("MODIFY", "MOD");
      if (order && !["ASCEND", "DESCEND"].includes(order)) {
        throw new CtlError(`bad sort order ${options["order"]}`, BAD_FEATURE);
      }
      if (!(target in RangeRequest_SortTarget)) {
        throw new CtlError(`bad sort target ${options["sortBy"]}`, BAD_FEATURE);
      }
      if (!["l", "s"].includes(options["consistency"])) {
        throw new CtlError(`unknown consistency flag "${options["consistency"]}"`, BAD_FEATURE);
      }
      return RangeRequest.create({
        ...parseKeyRange(args, options, "get"),
        limit: Number(options["limit"]),
        revision: Number(options["rev"]),
        sortOrder:
          RangeRequest_SortOrder[(order || (options["sortBy"] ? "ASCEND" : "NONE")) as "NONE"],
        sortTarget: RangeRequest_SortTarget[target as "KEY"],
        serializable: options["consistency"] === "s",
        keysOnly: options["keysOnly"] === true,
        countOnly: options["countOnly"] === true,
      });
    },
    text: ({ kvs }: RangeResponse, valueOnly = false) => pairs(kvs, valueOnly),
  },
  put: {
    usage: "put <key> [value]",
    options: (command: Command) =>
      command
        .option("--lease <id>", "lease ID (in hexadecimal) to attach to the key")
        .option("--prev-kv", "return the previous key-value pair before modification")
        .option("--ignore-value", "updates the key using its current value")
        .option("--ignore-lease", "updates the key using its current lease"),
    request([key = "", value = ""]: readonly string[], options: OptionValues): PutRequest {
      return {
        key: Buffer.from(key),
        value: Buffer.from(value),
        lease: parseLease(options["lease"]),
        prevKv: options["prevKv"] === true,
        ignoreValue: options["ignoreValue"] === true,
        ignoreLease: options["ignoreLease"] === true,
      };
    },
    text: ({ prevKv }: PutResponse) =>
      Buffer.concat([Buffer.from("OK\n"), pairs(prevKv ? [prevKv] : [])]),
  },
  del: {
    usage: "del [key] [range_end]",
    options: (command: Command) =>
      command
        .option("--prefix", "delete keys with matching prefix")
        .option(
          "--from-key",
          "delete keys that are greater than or equal to the given key using byte compare",
        )
        .option("--prev-kv", "return deleted key-value pairs"),
    request: (args: readonly string[], options: OptionValues): DeleteRangeRequest => ({
      ...parseKeyRange(args, options, "del"),
      prevKv: options["prevKv"] === true,
    }),
    text: ({ deleted, prevKvs }: DeleteRangeResponse) =>
      Buffer.concat([Buffer.from(`${deleted}\n`), pairs(prevKvs)]),
  },
};

/** Adds get, put, del and compaction. */
export function addKeyCommands(program: Command, add: Add): void {
  const { get, put, del } = keyCommands;

  get.options(
    add(
      program,
      get.usage,
      "Gets the key or a range of keys",
      async ({ client, print, format }, args, options) => {
        const response = await client.call(KVService.range, get.request(args, options));
        print(
          format === "json"
            ? `${json(response)}\n`
            : options["countOnly"]
              ? `${response.count}\n`
              : get.text(response, options["printValueOnly"]),
        );
      },
    ),
  );

  put.options(
    add(
      program,
      put.usage,
      "Puts the given key into the store",
      async ({ client, print, format, input }, args, options) => {
        const request = put.request(args, options);
        if (args.length === 1 && !options["ignoreValue"]) request.value = await input();
        const response = await client.call(KVService.put, request);
        print(format === "json" ? `${json(response)}\n` : put.text(response));
      },
    ),
  );

  del.options(
    add(
      program,
      del.usage,
      "Removes the specified key or range of keys [key, range_end)",
      async ({ client, print, format }, args, options) => {
        const response = await client.call(KVService.deleteRange, del.request(args, options));
        print(format === "json" ? `${json(response)}\n` : del.text(response));
      },
    ),
  );

  add(
    program,
    "compaction <revision>",
    "Compacts the event history in etcd",
    async ({ client, print }, [text = ""], { physical }) => {
      if (!/^\d+$/.test(text)) {
        throw new CtlError(`strconv.ParseInt: parsing "${text}": invalid syntax`, BAD_ARGS);
      }
      await client.call(KVService.compact, { revision: Number(text), physical: physical === true });
      print(`compacted revision ${text}\n`);
    },
  )
    // etcd's maintenance guide uses this prefix.
    .alias("compact")
    .option("--physical", "wait for compaction to physically remove all old revisions");
}
