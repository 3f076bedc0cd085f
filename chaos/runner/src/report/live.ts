// The part of the report that the dashboard shows: the timeline and the problems, first while they
// grow, and then with the verdict.
import type { Clock, Timer } from "@flotilla/base";
import type { Experiment } from "@flotilla/chaos-experiment";
import type { Outcome } from "../run/run-all.ts";
import type { RunProgress } from "../run/run-once.ts";
import { cardsHtml, caveatHtml, headlineHtml, reasonsHtml } from "./header.ts";
import { buildStory } from "./story.ts";
import { timeline } from "./timeline.ts";
import { anomalyHtml } from "./workloads.ts";
import { escapeXml as e } from "./writers/escape.ts";
import { VIEW_STYLE } from "./writers/style.ts";

const INTERVAL_MS = 1000;
/**
 * Drawing a long history takes time, which would count as the clients' latency. So it gets at most
 * this share of the time.
 */
const MAX_TIME_SHARE = 0.01;
/** The axis grows in steps, so that the drawing doesn't move all the time. */
const AXIS_STEP_MS = 10_000;

export class LiveReport {
  private readonly clock: Clock;
  private readonly experiment: Experiment;
  private readonly show: (view: { style: string; html: string }) => void;
  private runs = 0;
  private timer: Timer | undefined;

  constructor(clock: Clock, experiment: Experiment, show: LiveReport["show"]) {
    this.clock = clock;
    this.experiment = experiment;
    this.show = show;
  }

  /** Shows a run from now on, until the next one starts. */
  readonly follow = (progress: () => RunProgress): void => {
    this.stop();
    this.runs++;
    const update = () => {
      const startMs = this.clock.monotonic();
      this.publish(this.progressHtml(progress()));
      this.timer = this.clock.setTimeout(
        update,
        Math.max(INTERVAL_MS, (this.clock.monotonic() - startMs) / MAX_TIME_SHARE),
      );
    };
    update();
  };

  stop(): void {
    this.timer?.cancel();
  }

  showVerdict(outcome: Outcome): void {
    const story = buildStory(outcome);
    const { run, number } = story.featured;
    const tally = story.tally && `<p class="caption">${story.tally}. This is run ${number}.</p>`;
    const header = `<div class="${outcome.verdict}">${headlineHtml(story.headline)}${reasonsHtml(story.others)}${caveatHtml(outcome)}</div>`;
    const operations = run.workloads.flatMap(({ anomalies }) =>
      anomalies.map((anomaly) => anomalyHtml(anomaly, { withDetails: false })),
    );
    this.publish(
      `${header}${cardsHtml(outcome, story)}${tally}${timeline(run)}${operations.join("")}`,
    );
  }

  private publish(html: string): void {
    this.show({ style: VIEW_STYLE, html: `<div class="view">${html}</div>` });
  }

  private progressHtml(run: RunProgress): string {
    const { runs, workloads } = this.experiment.spec;
    const { injectedMs, endMs } = run.observations;
    const isFaulty = run.faults.some(({ toMs }) => toMs > endMs);
    const phase =
      run.faults.length === 0
        ? "Waiting for the first fault."
        : isFaulty
          ? "A fault is active."
          : "No fault is active.";
    const status = [
      runs > 1 ? `Run ${this.runs} of ${runs}.` : "",
      phase,
      workloads.length > 0 ? "Lost writes show after the final read." : "",
    ];
    const found = run.workloads.flatMap(({ anomalies }) => anomalies.map(({ summary }) => summary));
    const untilMs =
      injectedMs + (Math.floor((endMs - injectedMs) / AXIS_STEP_MS) + 1) * AXIS_STEP_MS;
    return `<p class="soft">${e(status.filter(Boolean).join(" "))}</p><div class="failed">${reasonsHtml(found)}</div>${timeline(run, untilMs)}`;
  }
}
