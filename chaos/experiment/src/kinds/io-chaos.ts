import { posix } from "node:path";
import { randomInt } from "@flotilla/base";
import type { AttributeOverride, IoRule } from "@flotilla/rpc/control";
import { getPodId, type PodTarget, podTargets } from "./components.ts";
import { durationToMs } from "./duration.ts";
import { type FaultContext, type FaultKind, type Injection, NOTHING_HIT } from "./fault-kind.ts";
import { etcdDiskFault } from "./io/etcd-disk.ts";
import { getMethods, IO_CHAOS, type IoChaos } from "./io/schema.ts";
import { mountsAt, volumeFault } from "./io/volumes.ts";

const isInstant = ({ action }: IoChaos): boolean => action === "corrupt" || action === "truncate";

/** Disk faults in a pod's volume, or in the data directory of an etcd member. */
export const ioChaos: FaultKind<IoChaos> = {
  name: "IOChaos",
  field: "ioChaos",
  schema: IO_CHAOS,
  validate({ path, volumePath }, at, errors) {
    const volume = posix.resolve("/", volumePath);
    // Only the part before the first wildcard can be compared.
    const [literal = ""] = path?.split(/[*?]/) ?? [];
    const isPossible =
      literal === path
        ? `${path}/`.startsWith(posix.join(volume, "/"))
        : volume.startsWith(literal) || literal.startsWith(posix.join(volume, "/"));
    if (path && !isPossible) {
      errors.invalid(`${at}.path`, path, `matches nothing in the volume at ${volume}`);
    }
  },
  isInstant,
  injections: (spec, context) =>
    podTargets(spec, context, "Running").map((target) => inject(spec, target, context)),
  preparation: (spec, pod) =>
    isInstant(spec) || mountsAt(spec, pod).length === 0
      ? undefined
      : volumeFault(spec, pod, undefined),
};

function inject(spec: IoChaos, { pod, component }: PodTarget, context: FaultContext): Injection {
  if (component) return etcdDiskFault(spec, pod, component);
  const target = {
    id: getPodId(pod),
    what: `volume ${spec.volumePath} of ${getPodId(pod)}`,
    hits: NOTHING_HIT,
  };
  if (!isInstant(spec)) {
    return {
      ...target,
      kind: "sustained",
      fault: volumeFault(spec, pod, { $case: "io", value: toIoRule(spec) }),
    };
  }

  const { path = "", percent, bytes = 1 } = spec;
  const damage = {
    path,
    percent,
    bytes,
    truncate: spec.action === "truncate",
    seed: randomInt(context.random, 2 ** 32),
  };
  const fault = volumeFault(spec, pod, { $case: "damage", value: damage });

  const run = async () => {
    const { message, atMs } = await context.injectOnce(fault);
    return { message: `${getPodId(pod)}: ${message}`, atMs };
  };
  return {
    ...target,
    kind: "once",
    run,
    predicate: `had files ${damage.truncate ? "truncated" : "corrupted"}`,
  };
}

const toIoRule = (spec: IoChaos): IoRule => ({
  path: spec.path ?? "",
  methods: getMethods(spec),
  percent: spec.percent,
  action: toIoAction(spec),
});

function toIoAction({ delay, errno, attr, mistake }: IoChaos): IoRule["action"] {
  // The schema requires each of these fields for its action, and forbids it for the others.
  if (delay !== undefined) return { $case: "delayMs", value: Math.round(durationToMs(delay)) };
  if (errno !== undefined) return { $case: "errno", value: errno };
  if (attr) return { $case: "attributes", value: toAttributeOverride(attr) };
  if (!mistake) return { $case: "full", value: true };
  const { filling, maxOccurrences, maxLength } = mistake;
  return { $case: "mistake", value: { random: filling === "random", maxOccurrences, maxLength } };
}

function toAttributeOverride(attr: NonNullable<IoChaos["attr"]>): AttributeOverride {
  const override: AttributeOverride = { numbers: {}, times: {} };
  for (const [name, value] of Object.entries(attr)) {
    if (typeof value === "number") {
      override.numbers[name] = value;
    } else {
      override.times[name] = value;
    }
  }
  return override;
}
