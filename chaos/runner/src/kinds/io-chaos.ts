import { describe, hitsOf, idOf, podTargets } from "./components.ts";
import { durationToMs } from "./duration.ts";
import { type FaultKind, NoTargetError } from "./fault-kind.ts";
import { requires } from "./rules.ts";
import { choice, described, duration, object, text, texts } from "./schema.ts";
import { CHOICE_RULES, POD_TARGETS, type PodTargets } from "./selector.ts";

const anything = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
const EIO = 5;
const ENOSPC = 28;
/** More than FUSE has. The API server only accepts rules with a bounded cost, so the list needs a limit. */
const METHODS_MAX = 50;

/** etcd members inject disk faults themselves. */
const UNSUPPORTED_TARGET =
  "I/O faults can only target etcd members, because a process keeps its open files regardless of what is mounted over them";

interface IoChaos extends PodTargets {
  action: "latency" | "fault" | "attrOverride" | "mistake";
  volumePath: string;
  path?: string;
  attr?: object;
  mistake?: object;
  methods?: string[];
  percent: number;
  delay?: string;
  errno?: number;
}

/** Slow, failing and full disks for etcd members. */
export const ioChaos: FaultKind<IoChaos> = {
  name: "IOChaos",
  field: "ioChaos",
  schema: described(
    "Makes the disk of an etcd member slow, failing or full. Other pods can't be targeted.",
    object(
      {
        ...POD_TARGETS,
        action: described(
          "`latency` delays fsync, and `fault` returns an error. The other actions are rejected.",
          choice("latency", "fault", "attrOverride", "mistake"),
        ),
        volumePath: described("Required by Chaos Mesh. The fault always applies to the member's data directory.", text),
        path: described("Not supported: the fault affects all files of the member.", text),
        attr: described("For `attrOverride`, which is not supported.", anything),
        mistake: described("For `mistake`, which is not supported.", anything),
        methods: described("The affected operation: `write` if `errno` is 28, and `fsync` otherwise.", { ...texts, maxItems: METHODS_MAX }),
        percent: described("The percentage of fsync calls that fail with EIO. Must be 100 for `latency`.", {
          type: "integer",
          minimum: 1,
          maximum: 100,
          default: 100,
        }),
        delay: described("The delay of each fsync, for `latency`.", duration),
        errno: described("The error for `fault`: 5 (EIO) or 28 (ENOSPC).", { type: "integer" }),
      },
      ["action", "volumePath", "mode", "selector"],
      [
        ...CHOICE_RULES,
        {
          rule: "self.action in ['latency', 'fault']",
          message: "only slow, failing and full disks of etcd members are supported",
          fieldPath: ".action",
        },
        requires("delay", "self.action == 'latency'", "for the action latency"),
        {
          rule: `self.action != 'fault' || (has(self.errno) && self.errno in [${EIO}, ${ENOSPC}])`,
          message: `etcd supports only ${EIO} (EIO, for syncs) and ${ENOSPC} (ENOSPC, for writes)`,
          fieldPath: ".errno",
        },
        {
          rule: `!has(self.methods) || self.methods.all(m, m == (has(self.errno) && self.errno == ${ENOSPC} ? 'write' : 'fsync'))`,
          message: `etcd supports this fault only in "write" if errno is ${ENOSPC}, and otherwise in "fsync"`,
          fieldPath: ".methods",
        },
      ],
    ),
  ),
  isInstant: () => false,
  injections(spec, context) {
    const disk = { syncDelayMs: 0, syncFailurePermille: 0, full: false, fullAfterBytes: 0 };
    if (spec.action === "latency") disk.syncDelayMs = Math.round(durationToMs(spec.delay!));
    else if (spec.errno === ENOSPC) disk.full = true;
    else disk.syncFailurePermille = spec.percent * 10;
    return podTargets(spec, context).map(({ pod, component }) => {
      if (component?.component !== "etcd") throw new NoTargetError(`${idOf(pod)}: ${UNSUPPORTED_TARGET}`);
      if (spec.path) throw new NoTargetError(`${idOf(pod)}: path is not supported, because the fault hits all files of an etcd member`);
      if (spec.action === "latency" && spec.percent !== 100) {
        throw new NoTargetError(`${idOf(pod)}: percent must be 100, because latency hits every fsync of an etcd member`);
      }
      const faults = { disk, network: undefined, clock: undefined };
      const fault = { kind: { $case: "etcd" as const, value: { node: component.node, faults } } };
      return { id: idOf(pod), what: `disk of ${describe(component)}`, hits: hitsOf(component), kind: "sustained", fault };
    });
  },
};
