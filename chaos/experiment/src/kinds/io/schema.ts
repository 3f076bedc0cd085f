import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { forbids, requires } from "../rules.ts";
import { choice, duration, list, object, texts, withDescription } from "../schema.ts";
import { CHOICE_RULES, POD_TARGETS, type PodTargets } from "../selector.ts";

export interface IoChaos extends PodTargets {
  action: "latency" | "fault" | "attrOverride" | "mistake" | "full" | "corrupt" | "truncate";
  volumePath: string;
  containerNames?: string[];
  path?: string;
  methods?: string[];
  percent: number;
  delay?: string;
  errno?: number;
  attr?: Record<string, number | { sec: number; nsec: number }>;
  mistake?: { filling: "zero" | "random"; maxOccurrences: number; maxLength: number };
  bytes?: number;
}

/** The operations that return a file's attributes. */
const ATTRIBUTE_METHODS = [
  "lookup",
  "getattr",
  "setattr",
  "mknod",
  "mkdir",
  "symlink",
  "link",
  "create",
];
const DATA_METHODS = ["read", "write"];
/**
 * The operations that a fault can hit. Chaos Mesh also has forget, release, releasedir, access,
 * getlk, setlk and bmap, which no process of a pod would wait for here.
 */
const METHODS = [
  ...DATA_METHODS,
  ...[
    "fsync",
    "flush",
    "open",
    "readlink",
    "unlink",
    "rmdir",
    "rename",
    "opendir",
    "readdir",
    "fsyncdir",
    "statfs",
  ],
  ...ATTRIBUTE_METHODS,
  ...["setxattr", "getxattr", "listxattr", "removexattr"],
];

/**
 * Returns the methods as given and in upper case, because Chaos Mesh's examples have both
 * spellings.
 */
const inBothCases = (methods: readonly string[]): string[] => [
  ...methods,
  ...methods.map((method) => method.toUpperCase()),
];

/** Returns the affected methods in lower case, or [] for all of them. */
export const getMethods = ({ action, methods = [] }: IoChaos): string[] =>
  action === "full" ? ["write"] : methods.map((method) => method.toLowerCase());

/**
 * The API server only accepts rules with a bounded cost, so lists and strings with rules need a
 * limit.
 */
const MAX_METHODS = 50;
const PATH_MAX = 1024;
/** FUSE takes this error to mean that the file system never supports an operation. */
const ENOSYS = 38;
const MAX_ERRNO = 133;
const MAX_UINT32 = 2 ** 32 - 1;
/** The maximum number of bytes to corrupt. Each takes a separate write. */
const MAX_CORRUPTED_BYTES = 1000;

const integer = (minimum: number, maximum = Number.MAX_SAFE_INTEGER): JsonSchema => ({
  type: "integer",
  minimum,
  maximum,
});
const path: JsonSchema = { type: "string", minLength: 1, maxLength: PATH_MAX };
const time = (description: string) =>
  withDescription(
    description,
    object(
      {
        sec: withDescription("Unix time in seconds.", integer(0)),
        nsec: withDescription("Nanoseconds.", integer(0, 999_999_999)),
      },
      ["sec", "nsec"],
    ),
  );

const ATTRIBUTES = object({
  ino: withDescription("The inode number.", integer(0)),
  size: withDescription("The size in bytes.", integer(0)),
  blocks: withDescription("The number of 512-byte blocks.", integer(0)),
  atime: time("The time of the last access."),
  mtime: time("The time of the last modification."),
  ctime: time("The time of the last status change."),
  perm: withDescription("The permission bits, in decimal: 72 is `--x--x---`.", integer(0, 0o7777)),
  nlink: withDescription("The number of hard links.", integer(0, MAX_UINT32)),
  uid: withDescription("The owner's ID.", integer(0, MAX_UINT32 - 1)),
  gid: withDescription("The group's ID.", integer(0, MAX_UINT32 - 1)),
  rdev: withDescription("The number of a device file.", integer(0, MAX_UINT32)),
});

const MISTAKE = object(
  {
    filling: withDescription("What replaces the data.", choice("zero", "random")),
    maxOccurrences: withDescription(
      "The maximum number of ranges that are replaced in one operation.",
      integer(1, 1000),
    ),
    maxLength: withDescription("The maximum length of a range, in bytes.", integer(1, 65_536)),
  },
  ["filling", "maxOccurrences", "maxLength"],
);

const isAction = (...actions: string[]) => `self.action in ${JSON.stringify(actions)}`;
const onlyFor = (field: string, action: string) => [
  requires(field, isAction(action), `for the action ${action}`),
  forbids(field, `!(${isAction(action)})`, `only applies to the action ${action}`),
];
const limitMethods = (action: string, methods: readonly string[]) => ({
  rule: `self.action != '${action}' || !has(self.methods) || self.methods.all(m, m in ${JSON.stringify(inBothCases(methods))})`,
  message: `the action ${action} only applies to ${methods.join(", ")}`,
  fieldPath: ".methods",
});

export const IO_CHAOS: JsonSchema = withDescription(
  "Injects disk faults into a pod's volume, or into the data directory of an etcd member.",
  object(
    {
      ...POD_TARGETS,
      action: withDescription(
        "`latency` delays operations, `fault` makes them fail, `attrOverride` changes the attributes of files, and `mistake` the data that is read or written. Flotilla adds `full`, a disk without free space, and `corrupt` and `truncate`, which damage existing files once.",
        choice("latency", "fault", "attrOverride", "mistake", "full", "corrupt", "truncate"),
      ),
      volumePath: withDescription("The `mountPath` of the volume.", {
        ...path,
        pattern: "^/[^\\n]*$",
      }),
      containerNames: withDescription(
        "The containers to target. Defaults to the first one that mounts the volume.",
        {
          ...texts,
          minItems: 1,
        },
      ),
      path: withDescription(
        "The affected files, as a glob of paths in the container with `*`, `?` and `**`. Defaults to all.",
        path,
      ),
      methods: withDescription("The affected operations. Defaults to all.", {
        ...list(choice(...inBothCases(METHODS))),
        maxItems: MAX_METHODS,
      }),
      percent: withDescription(
        "The percentage of matching operations that are affected, or of files for `corrupt` and `truncate`.",
        {
          ...integer(1, 100),
          default: 100,
        },
      ),
      delay: withDescription("The delay of each operation, for `latency`.", {
        ...duration,
        maxLength: 64,
      }),
      errno: withDescription(
        "The error for `fault`, such as 5 (EIO), 28 (ENOSPC) or 30 (EROFS).",
        integer(1, MAX_ERRNO),
      ),
      attr: withDescription("The attributes for `attrOverride`.", {
        ...ATTRIBUTES,
        minProperties: 1,
      }),
      mistake: withDescription("How `mistake` changes the data.", MISTAKE),
      bytes: withDescription(
        "How many bytes of each file `corrupt` changes, or `truncate` removes from its end. Defaults to 1.",
        integer(1),
      ),
    },
    ["action", "volumePath", "mode", "selector"],
    [
      ...CHOICE_RULES,
      ...onlyFor("delay", "latency"),
      ...onlyFor("errno", "fault"),
      ...onlyFor("attr", "attrOverride"),
      ...onlyFor("mistake", "mistake"),
      limitMethods("attrOverride", ATTRIBUTE_METHODS),
      limitMethods("mistake", DATA_METHODS),
      requires("path", isAction("corrupt", "truncate"), "the files to damage"),
      forbids(
        "bytes",
        `!(${isAction("corrupt", "truncate")})`,
        "only applies to the actions corrupt and truncate",
      ),
      {
        rule: `!(${isAction("corrupt", "truncate")}) || !has(self.containerNames) || size(self.containerNames) == 1`,
        message: "may only name one container, because the damage is in the volume itself",
        fieldPath: ".containerNames",
      },
      forbids("methods", isAction("full", "corrupt", "truncate"), "does not apply to this action"),
      {
        rule: "!has(self.delay) || (duration(self.delay) >= duration('1ms') && duration(self.delay) <= duration('24h'))",
        message: "must be between 1ms and 24h",
        fieldPath: ".delay",
      },
      {
        rule: `!has(self.errno) || self.errno != ${ENOSYS}`,
        message: "the kernel would remember ENOSYS after the fault",
        fieldPath: ".errno",
      },
      {
        rule: `self.action != 'corrupt' || !has(self.bytes) || self.bytes <= ${MAX_CORRUPTED_BYTES}`,
        message: `must be at most ${MAX_CORRUPTED_BYTES} for the action corrupt`,
        fieldPath: ".bytes",
      },
      {
        rule: "!has(self.path) || ((self.path.startsWith('/') || self.path.startsWith('**/')) && !self.path.contains('['))",
        message: "must begin with / or **/, and may only have the wildcards *, ? and **",
        fieldPath: ".path",
      },
    ],
  ),
);
