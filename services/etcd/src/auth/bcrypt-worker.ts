/**
 * The thread that `BcryptThread` starts. It responds to each request with the hash, in order. A
 * request's `setting` is the prefix of a bcrypt hash: version, cost and salt.
 */
import { parentPort } from "node:worker_threads";
import { hashSync } from "bcryptjs";

parentPort?.on("message", ([password, setting]: [string, string]) =>
  parentPort?.postMessage(hashSync(password, setting)),
);
