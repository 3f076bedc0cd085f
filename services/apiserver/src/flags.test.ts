import assert from "node:assert/strict";
import { test } from "node:test";
import { parseFlags } from "@flotilla/process";
import { FLAGS } from "./flags.ts";

/**
 * `flotilla up` parses the API server's flags before anything starts, so that an invalid one fails
 * fast.
 */
for (const [flag, why] of [
  ["authorization-mode=Node,Everything", /authorization-mode "Everything" is not a valid mode$/],
  ["authorization-mode=Node,Node", /authorization-mode "Node" has mode specified more than once$/],
  ["encryption-provider-config=/no/such/file", /open \/no\/such\/file: no such file or directory$/],
  ["audit-policy-file=/no/such/file", /no such file/],
  ["authentication-config=/no/such/file", /no such file/],
  ["admission-control-config-file=/no/such/file", /no such file/],
] as const) {
  test(`--${flag} is rejected during flag parsing`, () =>
    assert.throws(() => parseFlags(FLAGS, [`--${flag}`]), why));
}
