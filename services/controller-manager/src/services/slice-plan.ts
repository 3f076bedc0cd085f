import { type EndpointSlice, getControllerRef } from "@flotilla/api";
import type { IpFamily } from "@flotilla/base";
import { semanticEqual } from "@flotilla/controller";
import { sameStrings } from "./endpoints-plan.ts";
import type { PortView } from "./pod-endpoints.ts";

export type SliceEndpoint = NonNullable<EndpointSlice["endpoints"]>[number];

/** Endpoints with the same ports and the same IP family. */
export interface EndpointGroup {
  addressType: IpFamily;
  ports: PortView[];
  endpoints: SliceEndpoint[];
}

export type SliceWrite = { kind: "create" | "update" | "delete"; slice: EndpointSlice };

const ENDPOINTS_PER_SLICE = 100;

/**
 * Plans as few writes as possible to make the slices match `groups`, like upstream's reconciler.
 * Slices keep their existing endpoints. New endpoints go first into slices that change anyway, then
 * into those that aren't full, then into new slices.
 * @param base metadata for new slices. If it has annotations, the existing slices get them, too.
 */
export function planSlices(
  groups: EndpointGroup[],
  all: EndpointSlice[],
  base: EndpointSlice["metadata"],
): SliceWrite[] {
  const active = all.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  // The slices of an earlier owner with the same name are replaced, since the garbage collector may
  // delete them at any moment.
  const existing = active.filter(
    (slice) => getControllerRef(slice)?.uid === getControllerRef({ metadata: base })?.uid,
  );
  const foreign = active.filter((slice) => !existing.includes(slice));
  const writes: SliceWrite[] = [];
  const left = new Set(existing);
  for (const group of groups) {
    const same = existing.filter(
      (s) => s.addressType === group.addressType && semanticEqual(s.ports, group.ports),
    );
    for (const slice of same) left.delete(slice);
    writes.push(...planGroup(group, same, base));
  }
  for (const slice of left) writes.push({ kind: "delete", slice });
  return [...reuse(writes), ...foreign.map((slice): SliceWrite => ({ kind: "delete", slice }))];
}

/**
 * Replaces pairs of a deletion and a creation by an update, so that clients never see a moment
 * without either slice.
 */
function reuse(writes: SliceWrite[]): SliceWrite[] {
  const spare = writes.filter(({ kind }) => kind === "delete");
  const used = new Set<SliceWrite>();
  const kept = writes.map((write): SliceWrite => {
    if (write.kind !== "create") return write;
    const old = spare.find(
      (each) => !used.has(each) && each.slice.addressType === write.slice.addressType,
    );
    if (!old) return write;
    used.add(old);
    return {
      kind: "update",
      slice: {
        ...write.slice,
        metadata: withLabelsAndAnnotations(old.slice, write.slice.metadata),
      },
    };
  });
  return kept.filter((write) => !used.has(write));
}

function planGroup(
  group: EndpointGroup,
  existing: EndpointSlice[],
  base: EndpointSlice["metadata"],
): SliceWrite[] {
  const desired = new Map(group.endpoints.map((e) => [identity(e), e]));

  const kept = existing.map((slice) => {
    const endpoints: SliceEndpoint[] = [];
    for (const old of slice.endpoints ?? []) {
      const next = desired.get(identity(old));
      if (next) endpoints.push(next);
      desired.delete(identity(old));
    }
    return {
      slice,
      endpoints,
      changed: !semanticEqual(endpoints, slice.endpoints) || !sameLabelsAndAnnotations(slice, base),
    };
  });

  const rest = [...desired.values()];
  for (const candidate of [...kept].sort((a, b) => Number(b.changed) - Number(a.changed))) {
    const capacity = ENDPOINTS_PER_SLICE - candidate.endpoints.length;
    if (rest.length === 0 || capacity <= 0) continue;
    candidate.endpoints.push(...rest.splice(0, capacity));
    candidate.changed = true;
  }

  const writes: SliceWrite[] = [];
  let nonEmpty = kept.some((k) => k.endpoints.length > 0) || rest.length > 0;
  for (const { slice, endpoints, changed } of kept) {
    if (endpoints.length === 0 && nonEmpty) {
      writes.push({ kind: "delete", slice });
    } else {
      // One empty slice is kept, which tells clients that the service has no endpoints.
      nonEmpty = true;
      if (changed) {
        writes.push({
          kind: "update",
          slice: { ...slice, metadata: withLabelsAndAnnotations(slice, base), endpoints },
        });
      }
    }
  }

  do {
    if (rest.length === 0 && (nonEmpty || kept.length > 0)) break;
    const endpoints = rest.splice(0, ENDPOINTS_PER_SLICE);
    writes.push({
      kind: "create",
      slice: {
        addressType: group.addressType,
        ports: group.ports,
        metadata: base,
        endpoints,
      } as EndpointSlice,
    });
    nonEmpty = true;
  } while (rest.length > 0);

  return writes;
}

const identity = (e: SliceEndpoint): string => `${e.addresses.join(",")} ${e.targetRef?.uid ?? ""}`;

const sameLabelsAndAnnotations = (
  { metadata }: EndpointSlice,
  { labels, annotations }: EndpointSlice["metadata"],
): boolean =>
  sameStrings(metadata.labels, labels) &&
  (!annotations || sameStrings(metadata.annotations, annotations));

function withLabelsAndAnnotations(
  { metadata }: EndpointSlice,
  { labels, annotations }: EndpointSlice["metadata"],
): EndpointSlice["metadata"] {
  return { ...metadata, labels, ...(annotations ? { annotations } : {}) };
}
