// The entry point of the Web Worker that runs one jq command. In the cluster's worker, an endless
// filter would stop the cluster.
import { loadJq } from "jq-wasm";
import type { JqRequest } from "./terminal/jq.ts";

// This package uses Node's types, which don't include a Web Worker's global scope.
const scope = globalThis as unknown as {
  onmessage(event: { data: JqRequest }): void;
  postMessage(message: unknown): void;
};

scope.onmessage = ({ data: { input, filter, flags } }) =>
  loadJq({ wasmURL: new URL("jq.wasm", import.meta.url) })
    .then((jq) => scope.postMessage(jq.raw(input, filter, flags)))
    // The library's errors are about WebAssembly, so the terminal has its own message.
    .catch(() => scope.postMessage(undefined));
