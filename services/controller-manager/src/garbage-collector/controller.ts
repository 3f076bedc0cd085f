import type { Stored } from "@flotilla/api";
import { type Needs, startReconciler } from "../context.ts";
import { executeAction } from "./actions.ts";
import { affectedByChange, affectedByRemoval } from "./affected.ts";
import { DependencyGraph, toGraphItem, waitsForDependents } from "./graph.ts";
import { warnAboutNamespaces } from "./namespace-warnings.ts";
import { OwnerClassifier } from "./owners.ts";
import { planItem } from "./plan.ts";
import { Monitors } from "./sources.ts";

/**
 * Deletes objects whose owners no longer exist, and implements foreground and orphan deletion. Owns
 * the dependency graph, which it updates from the events of all objects, like upstream's
 * GraphBuilder.
 */
export function startGarbageCollector(
  context: Needs<"client" | "informers" | "readPath" | "recorder", "concurrentSyncs">,
): void {
  const { client, log, signal } = context;
  const recorder = context.recorder("garbage-collector-controller");
  const graph = new DependencyGraph();
  const objects = new Monitors(context);
  const owners = new OwnerClassifier({
    client,
    graph,
    findType: (apiVersion, kind) => objects.findType(apiVersion, kind),
  });

  const collector = startReconciler(context, [], {
    name: "garbage_collector",
    workers: context.config.concurrentSyncs.gc,
    reconcile: async (uid) => {
      await objects.listed();
      const item = graph.get(uid);
      if (!item || signal.aborted) return;
      const states = await owners.listStates(item);
      const circular = waitsForDependents(item) ? graph.circularOwners(item) : [];
      const action = planItem(item, states, graph.dependents(uid), circular);
      if (action.kind === "collect") {
        check(action.dependents.map((dependent) => dependent.uid));
      } else {
        await executeAction({ client, log }, item, action);
      }
    },
  });
  const check = (uids: string[]) => {
    for (const uid of uids) collector.queue.add(uid);
  };

  const forget = ({ metadata }: Stored) => {
    const old = graph.remove(metadata.uid);
    check(affectedByRemoval(graph, metadata.uid, old));
  };
  objects.subscribe({
    changed(type, object) {
      const item = toGraphItem(type, object);
      const old = graph.set(item);
      warnAboutNamespaces(recorder, graph, item, old);
      check(affectedByChange(graph, item, old));
    },
    deleted(type, object) {
      if (graph.dependents(object.metadata.uid).length > 0) {
        owners.wasDeleted(toGraphItem(type, object));
      }
      forget(object);
    },
    lost: forget,
    // An owner of this kind may have been deleted before we knew the kind. Only now can we check
    // that.
    typeAdded: () => check(graph.withUnknownOwners().map(({ uid }) => uid)),
  });
}
