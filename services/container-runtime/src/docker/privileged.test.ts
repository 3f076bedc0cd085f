import assert from "node:assert/strict";
import { test } from "node:test";
import { reducedPrivileges, withPrivileges } from "./privileged.ts";

const status = (capabilities: string) =>
  `Name:\tdockerd\nCapEff:\t${capabilities}\nCapBnd:\t${capabilities}\n`;
const fuse = { containerPath: "/dev/fuse", hostPath: "/dev/fuse" };

test("a daemon without SYS_RESOURCE gives privileged containers everything else", () => {
  const privileges = reducedPrivileges(status("000001fffeffffff"), [fuse])!;
  assert.equal(privileges.CapAdd.length, 37);
  assert.ok(!privileges.CapAdd.includes("SYS_RESOURCE") && privileges.CapAdd.includes("SYS_ADMIN"));
  const request = { Image: "a", HostConfig: { Privileged: true, Binds: ["/a:/b"], Memory: 1 } };
  const { HostConfig } = withPrivileges(request, privileges);
  assert.deepEqual(
    [HostConfig?.Privileged, HostConfig?.Binds, HostConfig?.Memory],
    [undefined, ["/a:/b", "/sys:/sys"], 1],
  );
  assert.deepEqual(HostConfig?.Devices, [
    { PathOnHost: "/dev/fuse", PathInContainer: "/dev/fuse", CgroupPermissions: "rwm" },
  ]);
});

test("other containers only get the requested capabilities that the daemon has", () => {
  const privileges = reducedPrivileges(status("000001fffeffffff"), [fuse])!;
  const adapt = (CapAdd: string[]) => withPrivileges({ HostConfig: { CapAdd } }, privileges);
  assert.deepEqual(adapt(["SYS_RESOURCE", "cap_net_admin"]), {
    HostConfig: { CapAdd: ["NET_ADMIN"] },
  });
  assert.deepEqual(adapt(["ALL"]), { HostConfig: { CapAdd: privileges.CapAdd } });

  const allButOne = { HostConfig: { CapAdd: ["ALL"], CapDrop: ["SYS_ADMIN"] } };
  const added = withPrivileges(allButOne, privileges).HostConfig?.CapAdd;
  assert.ok(added.includes("NET_ADMIN") && !added.includes("SYS_ADMIN"));
});

test("a daemon with all capabilities needs no reduced privileges", () => {
  assert.equal(reducedPrivileges(status("000001ffffffffff"), []), undefined);
});
