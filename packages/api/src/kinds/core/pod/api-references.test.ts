import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "../types.ts";
import { referencesOfStaticPod } from "./api-references.ts";

const volume = (source: object) => ({ volumes: [{ name: "v", ...source }] });
const projected = (source: object) => volume({ projected: { sources: [source] } });

for (const [spec, expected] of [
  [volume({ hostPath: { path: "/" } }), undefined],
  [projected({ downwardAPI: {} }), undefined],
  [{ serviceAccountName: "a" }, "serviceaccounts"],
  [{ imagePullSecrets: [{ name: "s" }] }, "secrets"],
  [{ ephemeralContainers: [{ name: "e", envFrom: [{ secretRef: { name: "s" } }] }] }, "secrets"],
  [volume({ iscsi: { secretRef: { name: "s" } } }), "secrets"],
  [projected({ configMap: { name: "m" } }), "configmaps"],
  [{ resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }] }, "resourceclaims"],
  [volume({ secret: {} }), "secrets (via secret volumes)"],
  [volume({ csi: { driver: "d" } }), "csidrivers (via CSI volumes)"],
  [volume({ ephemeral: {} }), "persistentvolumeclaims (via ephemeral volumes)"],
  [projected({ serviceAccountToken: { path: "t" } }), "serviceaccounts (via projected volumes)"],
] as const) {
  test(`a static pod with ${JSON.stringify(spec)} refers to ${expected ?? "nothing"}`, () => {
    const pod = {
      metadata: { name: "p" },
      spec: { containers: [{ name: "c" }], ...spec },
    } as unknown as Pod;
    assert.equal(referencesOfStaticPod(pod), expected);
  });
}
