import assert from "node:assert/strict";
import { test } from "node:test";
import { findMount, mountPoints, mountTable } from "./mount-table.ts";

const TABLE = `22 1 0:4 net:[1] /run/a\\040b/x.net rw - nsfs nsfs rw
23 1 8:1 / / rw,relatime - ext4 /dev/a rw
24 23 8:2 / /var rw shared:5 master:2 - ext4 /dev/b rw
25 24 8:3 / /var/lib rw - ext4 /dev/c rw
26 25 8:4 / /var/lib rw master:7 - ext4 /dev/d rw
`;

test("mount points are listed, including paths with spaces", () => {
  assert.deepEqual(mountPoints(TABLE), ["/run/a b/x.net", "/", "/var", "/var/lib", "/var/lib"]);
});

test("propagates reports whether later host mounts become visible in a directory", () => {
  const propagates = (path: string) => findMount(mountTable(TABLE), path)?.propagates;
  assert.equal(propagates("/"), false);
  assert.equal(propagates("/variety"), false);
  assert.equal(propagates("/run/a b/x.net"), false);
  assert.equal(propagates("/var"), true);
  assert.equal(propagates("/var/lib/docker"), true, "the mount on top counts");
});
