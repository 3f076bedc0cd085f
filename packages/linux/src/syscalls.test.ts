import assert from "node:assert/strict";
import { closeSync, openSync, statSync } from "node:fs";
import { test } from "node:test";
import { ioctl, setns, socket } from "@flotilla/linux/syscalls.ts";

const skip = process.platform !== "linux" && "needs linux";
const FIONREAD = 0x541b;

test("ioctl passes a pointer to memory that the kernel writes to", { skip }, (t) => {
  const fd = openSync(import.meta.filename, "r");
  t.after(() => closeSync(fd));
  const memory = new Int32Array(3);
  assert.equal(ioctl(fd, FIONREAD, memory.subarray(1, 2)), 0);
  assert.deepEqual([...memory], [0, statSync(import.meta.filename).size, 0]);
});

test("a failed system call throws the same kind of error as node:fs", { skip }, (t) => {
  assert.throws(() => ioctl(-1, FIONREAD), {
    message: "EBADF: bad file descriptor, ioctl",
    code: "EBADF",
    errno: -9,
    syscall: "ioctl",
  });
  assert.throws(() => socket(-1, 1), { code: "EAFNOSUPPORT", syscall: "socket" });
  const fd = openSync(import.meta.filename, "r");
  t.after(() => closeSync(fd));
  assert.throws(() => ioctl(fd, FIONREAD, 0), { code: "EFAULT" });
  // Docker's seccomp profile denies setns
  assert.throws(() => setns(fd, 0), { code: /^(EINVAL|EPERM)$/, syscall: "setns" });
});
