import type { ClusterState } from "./cluster-state.ts";
import { answerClusterSet } from "./clusterset.ts";
import { answerHosts } from "./corefile/hosts.ts";
import { isWithin, normalize } from "./corefile/names.ts";
import { type ForwardSettings, type ServerSettings, serverFor } from "./corefile/settings.ts";
import { answerTemplate } from "./corefile/template.ts";
import { answerZoneFile } from "./corefile/zone-file.ts";
import { type AnsweredBy, Forwarder, type ForwarderDeps } from "./forwarder.ts";
import type { ServerState } from "./metrics.ts";
import type { Answer, Question } from "./records.ts";
import { answerZone, type ZoneConfig } from "./zone.ts";

/** The plugin chain of one Corefile server block. */
export class ServerBlock {
  readonly settings: ServerSettings;
  readonly zones: string[];
  private readonly cluster: ClusterState;
  private readonly zone: ZoneConfig | undefined;
  private readonly forwards: { settings: ForwardSettings; forwarder: Forwarder }[];

  constructor(
    deps: ForwarderDeps & { cluster: ClusterState; serial: () => number },
    settings: ServerSettings,
  ) {
    this.settings = settings;
    this.zones = settings.zones;
    this.cluster = deps.cluster;
    this.zone = settings.kubernetes && { ...settings.kubernetes, serial: deps.serial };
    this.forwards = settings.forwards.map((f) => ({
      settings: f,
      forwarder: new Forwarder(deps, f),
    }));
  }

  /** Answers from local data. Returns undefined if the query must be forwarded. */
  answer(question: Question, answeredBy: AnsweredBy = { plugin: "" }): Answer | undefined {
    if (question.class !== "IN" && question.class !== undefined) return undefined;
    const from = (plugin: string, answer: Answer | undefined) => {
      if (answer) answeredBy.plugin = plugin;
      return answer;
    };
    for (const template of this.settings.templates) {
      const answer = answerTemplate(template, question);
      if (answer) return from("template", answer);
    }
    const { hosts, files } = this.settings;
    const { cluster, zone } = this;
    return (
      from("hosts", hosts && answerHosts(hosts, question)) ??
      from(
        "kubernetes",
        zone && (answerClusterSet(question, cluster, zone) ?? answerZone(question, cluster, zone)),
      ) ??
      from("file", files.map((file) => answerZoneFile(file, question)).find(Boolean))
    );
  }

  /** Returns what the metrics show of this block. */
  state(): ServerState {
    return {
      zones: this.zones,
      plugins: this.settings.plugins,
      caches: this.forwards.map(({ forwarder }) => forwarder.cacheSizes()),
    };
  }

  /** Returns the forwarder for a name. */
  forwarder(name: string): Forwarder | undefined {
    const plain = normalize(name);
    const excepted = (zones: readonly string[]) => zones.some((zone) => isWithin(plain, zone));
    return this.forwards.find(
      ({ settings }) => isWithin(plain, settings.from) && !excepted(settings.except),
    )?.forwarder;
  }
}

export const blockFor = (blocks: readonly ServerBlock[], name: string): ServerBlock | undefined =>
  serverFor(blocks, normalize(name));
