// Restricts which devices the processes of a cgroup can open. The kernel checks device numbers, so
// it doesn't matter where a device file comes from. Creating device files stays allowed.
// See the kernel's Documentation/admin-guide/cgroup-v1/devices.rst, and "Device controller" in
// cgroup-v2.rst.

import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { ffi, syscall } from "./syscalls.ts";

export interface DeviceRule {
  /** Block or character devices. */
  type: "b" | "c";
  major: number;
  /** The first and the last minor number. Undefined means all. */
  minors?: readonly [first: number, last: number];
  readOnly?: boolean;
}

/**
 * Allows the processes in a cgroup and its descendants to open only these devices, and only if the
 * parent cgroup allows it too. It replaces the rules of an earlier call.
 * @param directory a cgroup of v2, or of the v1 controller `devices`
 * @throws Node's system error if the kernel lacks the feature, or refuses
 */
export function restrictDevices(directory: string, rules: readonly DeviceRule[]): void {
  if (existsSync(join(directory, "devices.list"))) {
    writeAllowList(directory, rules);
  } else {
    replaceFilter(directory, rules);
  }
}

function writeAllowList(directory: string, rules: readonly DeviceRule[]): void {
  const write = (file: string, entry: string) => writeFileSync(join(directory, file), entry);
  const readEntries = () =>
    readFileSync(join(directory, "devices.list"), "utf8").split("\n").filter(Boolean);
  const wanted = new Set(["b *:* m", "c *:* m", ...rules.flatMap(formatEntries)]);

  if (readEntries().includes("a *:* rwm")) write("devices.deny", "a");
  for (const entry of readEntries()) {
    if (!wanted.has(entry)) write("devices.deny", entry);
  }
  // The kernel refuses the devices that the parent cgroup doesn't allow.
  for (const entry of wanted) unlessErrorCode(["EPERM"], () => write("devices.allow", entry));
}

function formatEntries({ type, major, minors, readOnly }: DeviceRule): string[] {
  const access = readOnly ? "rm" : "rwm";
  if (!minors) return [`${type} ${major}:* ${access}`];
  const [first, last] = minors;
  return Array.from(
    { length: last - first + 1 },
    (_, i) => `${type} ${major}:${first + i} ${access}`,
  );
}

/** The commands of bpf(2), from linux/bpf.h. */
const COMMAND = { load: 5, attach: 8, detach: 9, openById: 13, getInfo: 15, query: 16 };
const PROG_TYPE_CGROUP_DEVICE = 15;
const ATTACH_CGROUP_DEVICE = 6;
/** With this flag, the filters of descendants run in addition to this one, and not in its place. */
const ALLOW_MULTI = 2;
const MAX_FILTERS = 64;
const DEVICE_TYPES = { b: 1, c: 2 };
const ACCESS_MKNOD = 1;
const ACCESS_WRITE = 4;
const MAX_MINOR = 2 ** 20 - 1;
const NAME = { sizeBytes: 16, offsetInLoad: 48, offsetInInfo: 64 };
const ATTRIBUTES_BYTES = 128;

/** Distinguishes our filters from the filters of container engines and systemd. */
const FILTER_NAME = "flotilla_node";

function replaceFilter(directory: string, rules: readonly DeviceRule[]): void {
  using descriptors = new DisposableStack();
  const cgroup = descriptors.adopt(openSync(directory, "r"), closeSync);
  const previous = listFilterIds(cgroup)
    .map((id) => descriptors.adopt(bpf(COMMAND.openById, attributes(id)), closeSync))
    .filter((filter) => readFilterName(filter) === FILTER_NAME);

  const filter = descriptors.adopt(loadFilter(rules), closeSync);
  bpf(COMMAND.attach, attributes(cgroup, filter, ATTACH_CGROUP_DEVICE, ALLOW_MULTI));
  for (const old of previous) bpf(COMMAND.detach, attributes(cgroup, old, ATTACH_CGROUP_DEVICE));
}

function loadFilter(rules: readonly DeviceRule[]): number {
  const instructions = compileFilter(rules);
  const code = Buffer.concat(instructions);
  const license = Buffer.from("Apache-2.0\0");
  const request = attributes(PROG_TYPE_CGROUP_DEVICE, instructions.length, code, license);
  request.bytes.write(FILTER_NAME, NAME.offsetInLoad);
  return bpf(COMMAND.load, request);
}

function listFilterIds(cgroup: number): number[] {
  const ids = Buffer.alloc(4 * MAX_FILTERS);
  const request = attributes(cgroup, ATTACH_CGROUP_DEVICE, 0, 0, ids, MAX_FILTERS);
  bpf(COMMAND.query, request);
  const all = Array.from({ length: MAX_FILTERS }, (_, i) => ids.readUInt32LE(4 * i));
  return all.filter((id) => id !== 0);
}

function readFilterName(filter: number): string {
  const info = Buffer.alloc(NAME.offsetInInfo + NAME.sizeBytes);
  bpf(COMMAND.getInfo, attributes(filter, info.length, info));
  return info.toString("latin1", NAME.offsetInInfo).replaceAll("\0", "");
}

interface Attributes {
  bytes: Buffer;
  /** The memory that `bytes` points to, which must not be collected before the call. */
  buffers: Buffer[];
}

/** Encodes a `union bpf_attr`. A number takes 32 bits, and a buffer is passed by its address. */
function attributes(...fields: (number | Buffer)[]): Attributes {
  const bytes = Buffer.alloc(ATTRIBUTES_BYTES);
  let offset = 0;
  for (const field of fields) {
    offset =
      typeof field === "number"
        ? bytes.writeUInt32LE(field, offset)
        : bytes.writeBigUInt64LE(ffi().koffi.address(field), offset);
  }
  return { bytes, buffers: fields.filter((field) => typeof field !== "number") };
}

const bpf = (command: number, { bytes }: Attributes): number =>
  syscall("bpf", command, bytes, bytes.length);

/** See the kernel's Documentation/bpf/standardization/instruction-set.rst. */
const OPCODE = {
  load32: 0x61,
  set: 0xb7,
  and: 0x57,
  shiftRight: 0x77,
  skipIfGreater: 0x25,
  skipIfAnyBit: 0x45,
  skipIfNotEqual: 0x55,
  skipIfLess: 0xa5,
  exit: 0x95,
};
const REGISTER = { result: 0, context: 1, access: 2, type: 3, major: 4, minor: 5 };

/** Returns a program that gets a `struct bpf_cgroup_dev_ctx`, and returns 1 to allow the access. */
function compileFilter(rules: readonly DeviceRule[]): Buffer[] {
  const { result, context, access, type, major, minor } = REGISTER;
  const load = (register: number, offset: number) =>
    instruction(OPCODE.load32, { register, source: context, offset });
  const finish = (value: number) => [
    instruction(OPCODE.set, { register: result, value }),
    instruction(OPCODE.exit, {}),
  ];

  // The offset of a jump is the number of instructions that it skips, here to the next rule.
  const allow = (rule: DeviceRule) => {
    const [first, last] = rule.minors ?? [0, MAX_MINOR];
    const forbidden = rule.readOnly ? ACCESS_WRITE : 0;
    return [
      instruction(OPCODE.skipIfAnyBit, { register: access, value: forbidden, offset: 6 }),
      instruction(OPCODE.skipIfNotEqual, {
        register: type,
        value: DEVICE_TYPES[rule.type],
        offset: 5,
      }),
      instruction(OPCODE.skipIfNotEqual, { register: major, value: rule.major, offset: 4 }),
      instruction(OPCODE.skipIfLess, { register: minor, value: first, offset: 3 }),
      instruction(OPCODE.skipIfGreater, { register: minor, value: last, offset: 2 }),
      ...finish(1),
    ];
  };

  return [
    load(access, 0),
    instruction(OPCODE.shiftRight, { register: access, value: 16 }),
    instruction(OPCODE.skipIfGreater, { register: access, value: ACCESS_MKNOD, offset: 2 }),
    ...finish(1),
    load(type, 0),
    instruction(OPCODE.and, { register: type, value: 0xffff }),
    load(major, 4),
    load(minor, 8),
    ...rules.flatMap(allow),
    ...finish(0),
  ];
}

function instruction(opcode: number, { register = 0, source = 0, offset = 0, value = 0 }): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeUInt8(opcode, 0);
  bytes.writeUInt8((source << 4) | register, 1);
  bytes.writeInt16LE(offset, 2);
  bytes.writeInt32LE(value, 4);
  return bytes;
}
