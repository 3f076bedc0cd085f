import assert from "node:assert/strict";
import { test } from "node:test";
import { componentImage } from "./manifests/component-images.ts";
import { requireAllowedUpgrade, requireSupportedVersion, resolveSource } from "./releases.ts";

const OLD = { version: "1.33.4", etcdVersion: "3.4.16", directory: "/old" };

test("a source is a version or a directory", () => {
  assert.equal(resolveSource("v1.34.3", "/a"), "1.34.3");
  assert.equal(resolveSource("./1.34.3", "/a"), "/a/1.34.3");
  assert.throws(
    () => requireSupportedVersion(resolveSource("1.34", "/a")),
    /not a complete version/,
  );
});

test("an upgrade neither skips nor undoes a minor version", () => {
  requireAllowedUpgrade(OLD, { version: "1.33.1" });
  requireAllowedUpgrade(OLD, { version: "1.34.0", etcdVersion: "3.5.30" });
  assert.throws(() => requireAllowedUpgrade(OLD, { version: "1.35.0" }), /to 1.34 first/);
  assert.throws(() => requireAllowedUpgrade(OLD, { version: "1.32.9" }), /can't be downgraded/);
  assert.throws(() => requireAllowedUpgrade(OLD, { etcdVersion: "3.6.5" }), /etcd .* to 3.5 first/);
});

test("etcd 3.6 needs a recent 3.5, and API servers stay within three versions of the kubelets", () => {
  const upgradeEtcd = (etcdVersion: string) =>
    requireAllowedUpgrade({ ...OLD, etcdVersion }, { etcdVersion: "3.6.5" });
  upgradeEtcd("3.5.20");
  assert.throws(() => upgradeEtcd("3.5.19"), /3.5.20 or later first/);

  requireSupportedVersion("1.39.0");
  assert.throws(() => requireSupportedVersion("1.40.0"), /too new .* use 1.39 or earlier/);
});

test("during an upgrade, only the instances that are done have the new image", () => {
  const release = { ...OLD, version: "1.34.3" };
  const instances = {
    "kube-apiserver@cp1": release,
    "kube-scheduler@cp1": { ...OLD, version: "1.34.0" },
  };
  const upgrade = { release, instances };
  const spec = { upstream: { sources: [], release: OLD, upgrade } };

  assert.match(componentImage("kube-apiserver", spec, "cp1"), /:v1.34.3$/);
  assert.match(componentImage("kube-scheduler", spec, "cp1"), /:v1.34.0$/);
  assert.match(componentImage("kube-apiserver", spec, "cp2"), /:v1.33.4$/);
  assert.match(componentImage("kube-proxy", spec), /:v1.33.4$/);
  assert.equal(componentImage("kube-dns", spec), componentImage("kube-dns", {}));
});
