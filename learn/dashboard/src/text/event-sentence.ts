import type { ClusterEvent } from "@flotilla/recording";
import type { Texts } from "./en.ts";
import { componentName, getDisplayName, getInnerName } from "./names.ts";

const upperFirst = (text: string) =>
  text.startsWith("etcd") ? text : text.charAt(0).toUpperCase() + text.slice(1);

/** Describes an event in a few words. */
export function eventSentence(event: ClusterEvent, texts: Texts): string {
  const templates = texts.events;
  const name = (key: string) => getDisplayName(key, texts);

  switch (event.type) {
    case "fault-started":
      return templates[event.type](
        event.label ?? event.action,
        texts.list(event.targets.map((key) => getInnerName(key, texts))),
      );
    case "fault-ended":
      return templates[event.type];
    case "acted":
      return upperFirst(
        templates.acted[event.action](
          texts.list(
            event.targets.map((key, at) => (at === 0 ? getDisplayName : getInnerName)(key, texts)),
          ),
        ),
      );
    case "process-started":
    case "process-exited":
      return templates[event.type](name(event.process));
    case "node-changed":
      return templates[event.type](name(event.node), texts.states[event.state] ?? event.state);
    case "role-changed":
      return templates[event.type](
        event.member.slice("member/".length),
        texts.states[event.role] ?? event.role,
        event.term,
      );
    case "raft-traced":
      return templates[event.type](name(event.member));
    case "leader-changed":
      return templates[event.type](event.node, componentName(event.component, texts));
    case "request":
      return templates.request(
        event.client,
        event.verb,
        [event.resource, event.name].filter(Boolean).join("/"),
        event.code,
      );
    case "replicaset-created":
    case "replicaset-scaled":
      return templates[event.type](name(event.replicaSet), event.desired);
    case "pod-scheduled":
      return templates[event.type](name(event.pod), event.node);
    case "container-started":
      return templates[event.type](name(event.pod), event.container);
    case "container-exited":
      return templates[event.type](name(event.pod), event.container, event.exitCode);
    case "endpoints-changed":
      return templates[event.type](name(event.service), event.added.length, event.removed.length);
    case "probe":
      return templates.probe(texts.probes[event.probe] ?? event.probe, event.ok);
    case "reported":
      return templates.reported(name(event.object), event.reason, event.message);
    default:
      return templates[event.type](name(event.pod));
  }
}
