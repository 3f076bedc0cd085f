/** Promise wrappers for calling etcd through grpc-js. */

import assert from "node:assert/strict";
import type { Service } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import { type GrpcJsClient, grpcJsClient } from "@flotilla/rpc/testing";
import type { ServiceError } from "@grpc/grpc-js";
import { ERRORS } from "../errors.ts";

export const b = (text: string) => Buffer.from(text);
export type Method<Q, R> = (
  request: Q,
  callback: (error: ServiceError | null, response: R) => void,
) => { cancel(): void };
export function callUnary<Q, R>(
  self: object,
  method: Method<Q, R>,
  request: Q,
): Promise<R> & { cancel: () => void } {
  let cancel = () => {};
  const promise = new Promise<R>((resolve, reject) => {
    const call = method.call(self, request, (error, response) =>
      error ? reject(error) : resolve(response),
    );
    cancel = () => call.cancel();
  });
  return Object.assign(promise, { cancel });
}
export const assertRejected = (run: Promise<unknown>, name: keyof typeof ERRORS) =>
  assert.rejects(run, (e: ServiceError) => {
    assert.deepEqual([e.code, e.details], [...ERRORS[name]]);
    return true;
  });
export const put = async (
  kv: GrpcJsClient<typeof rpc.KVService>,
  key: string,
  value: string,
  lease = "0",
) =>
  (
    await callUnary(
      kv,
      kv.put as Method<rpc.PutRequest, rpc.PutResponse>,
      rpc.PutRequest.create({ key: b(key), value: b(value), lease }),
    )
  ).header!.revision;
export const range = (
  kv: GrpcJsClient<typeof rpc.KVService>,
  overrides: Partial<rpc.RangeRequest>,
) =>
  callUnary(
    kv,
    kv.range as Method<rpc.RangeRequest, rpc.RangeResponse>,
    rpc.RangeRequest.create(overrides),
  );
export const getKeys = (r: rpc.RangeResponse) => r.kvs.map((kv) => kv.key.toString());

/** Opens clients of one member and closes them all together. */
export class Clients {
  readonly address: string;
  private readonly open: { close(): void }[] = [];

  constructor(url: string) {
    this.address = new URL(url).host;
  }

  of<S extends Service>(service: S): GrpcJsClient<S> {
    const c = grpcJsClient(service, this.address);
    this.open.push(c);
    return c;
  }

  close(): void {
    for (const c of this.open) c.close();
  }
}
