import type { Spec } from "./suite.ts";

/**
 * What `--all` excludes because it can't run without a cloud provider on any host. Spec names
 * contain the suite's labels. The first matching reason applies.
 */
const SKIPPED: readonly [names: RegExp, reason: string][] = [
  [/\[sig-windows\]|\[Feature:Windows|\(ntfs\)/, "They need nodes with Windows."],
  [
    /\[Alpha\]|\[Feature:(OffByDefault|StorageVersionAPI)\]|with v1beta\d API/,
    "Their features are off by default, in upstream's Kubernetes as well.",
  ],
  [
    /\[sig-cloud-provider|\[Driver: (azure|cinder|gce|pd\.csi|vsphere|aws)|gce-localssd|\[Feature:(ClusterSizeAutoscaling|ClusterScaleUp|GKE)/,
    "They need a specific cloud provider.",
  ],
  [
    /\[Feature:\w*(Upgrade|Downgrade)\]|upgrade should maintain|\[Feature:KubeProxyDaemonSetMigration\]/,
    "They upgrade a cluster that upstream's scripts have set up.",
  ],
  [/\[Feature:GPUDevicePlugin\]/, "They need a GPU."],
  [
    /\[Feature:KubeletCredentialProviders\]/,
    "They pull a private image with the account of a virtual machine in Google's cloud.",
  ],
  [/\[Feature:SELinux/, "They need nodes with SELinux."],
  [
    /\[Driver: (nfs3?|iscsi)\]|\bNFS/,
    "They need the kernel's server for NFS or iSCSI on the nodes.",
  ],
  [
    /\[Feature:volumegroupsnapshot\]|-groupsnapshot\]/i,
    "Volume group snapshots are an optional addon that is off by default.",
  ],
  [
    /\[Driver: (emptydir|hostPath|hostPathSymlink)\] \[Testpattern: (?!Inline-volume)/,
    "The suite combines each driver with each kind of volume. These drivers only have volumes that a pod declares itself.",
  ],
  [
    /\[Driver: local\].*\[Testpattern: (?!Pre-provisioned PV)/,
    "The suite combines each driver with each kind of volume. Local volumes always have a PersistentVolume that is pre-provisioned.",
  ],
  [/\[Flaky\]/, "Upstream marks them as flaky."],
];

/** Returns why a cluster without a cloud can't run the spec, or undefined if it can. */
export const skipReason = ({ name, conformance }: Spec): string | undefined =>
  conformance ? undefined : SKIPPED.find(([names]) => names.test(name))?.[1];

/** Returns how many specs are left out for each reason, with the most frequent reason first. */
export const countSkipped = (specs: readonly Spec[]): [reason: string, count: number][] =>
  countEach(specs.flatMap((spec) => skipReason(spec) ?? []));

/** Returns how often each text occurs, the most frequent one first. */
export function countEach(texts: readonly string[]): [text: string, count: number][] {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a);
}

export const formatCount = (specs: number): string => `${specs} ${specs === 1 ? "spec" : "specs"}`;
