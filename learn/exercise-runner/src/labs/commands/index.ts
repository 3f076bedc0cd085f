import type { Command } from "./command.ts";
import { follow } from "./follow.ts";
import { answer, hint, status } from "./learn.ts";
import { ls, reset, start, stop } from "./lifecycle.ts";
import { observe } from "./observe.ts";
import { results, verify } from "./results.ts";
import { test } from "./test.ts";

/** The subcommands of `flotilla lab`. */
export const COMMANDS = {
  ls,
  start,
  status,
  answer,
  hint,
  reset,
  stop,
  follow,
  observe,
  results,
  verify,
  test,
} satisfies Record<string, Command>;
