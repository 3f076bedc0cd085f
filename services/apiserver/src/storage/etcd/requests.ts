import {
  Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  type TxnRequest,
  type TxnResponse,
} from "@flotilla/rpc/etcd";
import type { KeyValue } from "@flotilla/rpc/etcd/kv";

/**
 * Empty messages with all their fields. Copying them is faster than completing each new message.
 */
const RANGE = RangeRequest.create();
const PUT = PutRequest.create();
const COMPARE = Compare.create();

/**
 * A change of one key that is only made if the key still has this revision, where 0 means that it
 * doesn't exist.
 */
export interface Step {
  key: string;
  revision: number;
  /** The new value, or undefined to delete the key. */
  value: Buffer | undefined;
  lease?: string;
}

/**
 * Returns a transaction that makes all changes or, if one of the keys has another revision, none.
 * Then it reads the first key.
 */
export function buildGuardedTxn(steps: readonly [Step, ...Step[]]): TxnRequest {
  const firstKey = Buffer.from(steps[0].key);
  const keyed = steps.map((step, i) => ({ step, key: i === 0 ? firstKey : Buffer.from(step.key) }));
  return {
    compare: keyed.map(({ key, step }) => unchanged(key, step)),
    success: keyed.map(({ key, step }) => change(key, step)),
    failure: [{ request: { $case: "requestRange", value: { ...RANGE, key: firstKey } } }],
  };
}

const unchanged = (key: Buffer, { revision }: Step): Compare => ({
  ...COMPARE,
  result: Compare_CompareResult.EQUAL,
  target: Compare_CompareTarget.MOD,
  key,
  targetUnion: { $case: "modRevision", value: revision },
});

function change(key: Buffer, { value, lease }: Step): RequestOp {
  if (!value) {
    return { request: { $case: "requestDeleteRange", value: DeleteRangeRequest.create({ key }) } };
  }
  return {
    request: { $case: "requestPut", value: { ...PUT, key, value, lease: lease ?? PUT.lease } },
  };
}

/** Returns the value that a rejected `buildGuardedTxn` transaction has read. */
export function getCurrentValue(response: TxnResponse): KeyValue | undefined {
  const [first] = response.responses;
  return first?.response?.$case === "responseRange" ? first.response.value.kvs[0] : undefined;
}

/** Returns the revision in a response's header, which etcd always sets. */
export const getRevision = ({ header }: { header?: { revision: number } | undefined }): number =>
  header!.revision;

export function prefixEnd(prefix: string): Buffer {
  const end = Buffer.from(prefix);
  end[end.length - 1]!++;
  return end;
}
