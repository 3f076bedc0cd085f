import type { Pod } from "@flotilla/api";
import type { Component } from "@flotilla/rpc/control";
import { describe, getHits, getPodId } from "../components.ts";
import { durationToMs } from "../duration.ts";
import { type Injection, NoTargetError } from "../fault-kind.ts";
import { getMethods, type IoChaos } from "./schema.ts";

const EIO = 5;
const ENOSPC = 28;

/**
 * Builds a disk fault for an etcd member. Flotilla's etcd injects disk faults itself, which works
 * on every host and needs no restart.
 * @throws NoTargetError
 */
export function etcdDiskFault(spec: IoChaos, pod: Pod, component: Component): Injection {
  const { action, delay, errno, percent } = spec;
  const unsupported = (why: string) => new NoTargetError(`${getPodId(pod)}: ${why}`);
  if (component.component !== "etcd") {
    throw unsupported("of the control plane's components, only etcd has a disk that can fail");
  }

  const full = action === "full" || errno === ENOSPC;
  if (!full && delay === undefined && errno !== EIO) {
    throw unsupported(
      `an etcd member only supports the actions latency, full, and fault with errno ${EIO} (EIO) or ${ENOSPC} (ENOSPC)`,
    );
  }
  const method = full ? "write" : "fsync";
  if (getMethods(spec).some((each) => each !== method)) {
    throw unsupported(`an etcd member only supports this fault in the method ${method}`);
  }
  if (spec.path) {
    throw unsupported("path is not supported, because the fault hits all files of an etcd member");
  }
  if (errno !== EIO && percent !== 100) {
    throw unsupported(
      `percent must be 100, because the fault hits every ${method} of an etcd member`,
    );
  }

  const syncDelayMs = delay === undefined ? 0 : Math.round(durationToMs(delay));
  const disk = {
    syncDelayMs,
    syncFailurePermille: errno === EIO ? percent * 10 : 0,
    full,
    fullAfterBytes: 0,
  };
  const faults = { disk, network: undefined, clock: undefined };
  const fault = { kind: { $case: "etcd" as const, value: { node: component.node, faults } } };

  return {
    id: getPodId(pod),
    what: `disk of ${describe(component)}`,
    hits: getHits(component),
    kind: "sustained",
    fault,
  };
}
