import {
  Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  KVService,
  type RequestOp,
  type ResponseOp,
} from "@flotilla/rpc/etcd";
import { Command } from "commander";
import type { Add } from "./command.ts";
import { keyCommands, parseLease } from "./keys.ts";
import { CtlError, json } from "./output.ts";

const BAD_INPUT = 3;
const RESULTS: Record<string, Compare_CompareResult> = {
  "=": Compare_CompareResult.EQUAL,
  "!=": Compare_CompareResult.NOT_EQUAL,
  ">": Compare_CompareResult.GREATER,
  "<": Compare_CompareResult.LESS,
};

/**
 * Reads a comparison such as `mod("key") > "5"`.
 * @throws CtlError
 */
export function comparison(line: string): Compare {
  const [, target, quoted, operator, other] =
    /^\s*(\w+)\(("(?:[^"\\]|\\.)*"|[^)]*)\)\s*(!=|[=<>])\s*(.*?)\s*$/.exec(line) ?? [];
  const value = other && unquote(other);
  if (!target || !quoted || value === undefined) {
    throw new CtlError(`malformed comparison: ${line}`, BAD_INPUT);
  }

  const result = RESULTS[operator!]!;
  const key = Buffer.from(unquote(quoted));

  const number = () => {
    if (!/^\d+$/.test(value)) throw new CtlError(`invalid txn compare request: ${line}`, BAD_INPUT);
    return Number(value);
  };

  const of = (name: keyof typeof Compare_CompareTarget, targetUnion: Compare["targetUnion"]) =>
    Compare.create({
      result,
      target: Compare_CompareTarget[name],
      key,
      ...(targetUnion && { targetUnion }),
    });

  switch (target) {
    case "ver":
    case "version":
      return of("VERSION", { $case: "version", value: number() });
    case "c":
    case "create":
      return of("CREATE", { $case: "createRevision", value: number() });
    case "m":
    case "mod":
      return of("MOD", { $case: "modRevision", value: number() });
    case "val":
    case "value":
      return of("VALUE", { $case: "value", value: Buffer.from(value) });
    case "lease":
      return of("LEASE", { $case: "lease", value: parseLease(value) });
    default:
      throw new CtlError(`malformed comparison: ${line} (unknown target "${target}")`, BAD_INPUT);
  }
}

function unquote(text: string): string {
  if (!text.startsWith('"')) return text;
  try {
    return JSON.parse(text);
  } catch (cause) {
    // Only a syntax error is possible, and its position adds nothing.
    throw new CtlError(`malformed text: ${text}`, BAD_INPUT, { cause });
  }
}

/** Splits a line into words, honoring quotes. */
const splitWords = (line: string): string[] =>
  [...line.matchAll(/"(?:[^"\\]|\\.)*"|'[^']*'|[^\s"']+/g)].map(([word]) =>
    word.startsWith("'") ? word.slice(1, -1) : unquote(word),
  );

/**
 * Reads a request such as `put key value`.
 * @throws CtlError
 */
export function operation(line: string): RequestOp {
  const [name = "", ...words] = splitWords(line);
  if (!(name in keyCommands)) throw new CtlError(`invalid txn request: ${line}`, BAD_INPUT);

  const command = new Command(name)
    .argument("[args...]")
    .exitOverride()
    .configureOutput({ writeErr: () => {} })
    .action(() => {});
  const parse = (kind: { options: (command: Command) => Command }) =>
    kind.options(command).parse(words, { from: "user" });
  const { get, put, del } = keyCommands;

  try {
    if (name === "get") {
      return {
        request: { $case: "requestRange", value: get.request(parse(get).args, command.opts()) },
      };
    }
    if (name === "put") {
      return {
        request: { $case: "requestPut", value: put.request(parse(put).args, command.opts()) },
      };
    }
    return {
      request: { $case: "requestDeleteRange", value: del.request(parse(del).args, command.opts()) },
    };
  } catch (error) {
    throw new CtlError(`invalid txn request: ${line} (${(error as Error).message})`, BAD_INPUT, {
      cause: error,
    });
  }
}

/**
 * Adds `txn`. It reads the comparisons, the success requests and the failure requests. A blank line
 * ends each section.
 */
export function addTxnCommand(program: Command, add: Add): void {
  add(
    program,
    "txn",
    "Txn processes all the requests in one transaction",
    async ({ client, print, format, input }) => {
      const lines = (await input()).toString().replace(/\n$/, "").split("\n");
      const section = () => {
        const end = lines.findIndex((line) => line.trim() === "");
        return lines
          .splice(0, end < 0 ? lines.length : end + 1)
          .filter((line) => line.trim() !== "");
      };

      const request = {
        compare: section().map(comparison),
        success: section().map(operation),
        failure: section().map(operation),
      };
      const response = await client.call(KVService.txn, request);

      if (format === "json") return print(`${json(response)}\n`);
      print(response.succeeded ? "SUCCESS\n" : "FAILURE\n");
      for (const each of response.responses) {
        print(Buffer.concat([Buffer.from("\n"), formatResponse(each)]));
      }
    },
  );
}

function formatResponse({ response }: ResponseOp): Buffer {
  const { get, put, del } = keyCommands;
  if (response?.$case === "responseRange") return get.text(response.value);
  if (response?.$case === "responsePut") return put.text(response.value);
  return response?.$case === "responseDeleteRange" ? del.text(response.value) : Buffer.alloc(0);
}
