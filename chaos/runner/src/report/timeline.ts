import type { Sample, Series } from "../measure/samples.ts";
import type { Run } from "../run/run-once.ts";
import { escapeXml as e } from "./escape.ts";
import { roleLane } from "./roles.ts";

const BUCKET_MS = 100;
/** Long runs get wider buckets, so that the page stays small. */
const BUCKETS_MAX = 900;
const HEIGHT = 20;

export interface Bucket {
  successes: number;
  failures: number;
}

/** Counts the samples that ended in each span of `width_ms`. */
export function bucketsOf(samples: readonly Sample[], from_ms: number, to_ms: number, width_ms: number): Bucket[] {
  const buckets = Array.from({ length: Math.max(1, Math.ceil((to_ms - from_ms) / width_ms)) }, () => ({ successes: 0, failures: 0 }));
  for (const { end_ms, error } of samples) {
    const bucket = buckets[Math.min(buckets.length - 1, Math.floor((end_ms - from_ms) / width_ms))];
    if (bucket) bucket[error === undefined ? "successes" : "failures"]++;
  }
  return buckets;
}

/** Probes run infrequently, so each result is extended until the next one. */
function extendSamples(samples: readonly Sample[], to_ms: number, width_ms: number): Sample[] {
  return samples.flatMap((sample, i) => {
    const until_ms = samples[i + 1]?.end_ms ?? to_ms;
    const count = Math.max(1, Math.ceil((until_ms - sample.end_ms) / width_ms));
    return Array.from({ length: count }, (_, n) => ({ ...sample, end_ms: sample.end_ms + n * width_ms }));
  });
}

/** Draws what succeeded and failed over time, one lane for each load and probe, with numbered lines for what happened. */
export function timeline({ observations, events, roles }: Run): string {
  const { series, injected_ms, end_ms } = observations;
  const from_ms = Math.min(...series.flatMap(({ samples }) => samples[0]?.start_ms ?? []), injected_ms);
  const width_ms = BUCKET_MS * Math.max(1, Math.ceil((end_ms - from_ms) / BUCKET_MS / BUCKETS_MAX));
  const position = (at_ms: number) => `${((100 * (at_ms - from_ms)) / Math.max(1, end_ms - from_ms)).toFixed(2)}%`;
  const marks = events.filter(({ mark, at_ms }) => mark && at_ms >= from_ms);
  const lines = marks.map(({ at_ms, text }, i) => {
    const at = position(Math.min(at_ms, end_ms));
    return `<i style="left:${at}" title="${e(text)}"></i><b style="left:${at}">${i + 1}</b>`;
  });
  const seconds = (at_ms: number) => `${((at_ms - injected_ms) / 1000).toFixed(2)} s`;
  const names = marks.map(({ at_ms, text }, i) => `<b>${i + 1}</b><span>${seconds(at_ms)}</span><span>${e(text)}</span>`);
  const axis = [from_ms, injected_ms, end_ms].map(
    (at_ms) => `<em style="left:${position(at_ms)}">${at_ms === injected_ms ? "fault" : seconds(at_ms)}</em>`,
  );
  return `<div class="lanes"><div class="marks">${lines.join("")}</div>
${roles.map((role) => roleLane(role, from_ms, end_ms)).join("\n")}
${series.map((each) => lane(each, from_ms, end_ms, width_ms)).join("\n")}
<div class="lane"><span></span><div class="track">${axis.join("")}</div></div></div>
<p class="soft">Requests that succeeded (green) or failed (red) in each ${width_ms} ms. A gap means that no responses were received. Probes show their latest result.</p>
<div class="events">${names.join("")}</div>`;
}

function lane({ name, kind, samples }: Series, from_ms: number, to_ms: number, width_ms: number): string {
  const shown = kind === "probe" ? extendSamples(samples, to_ms, width_ms) : samples;
  const buckets = bucketsOf(shown, from_ms, to_ms, width_ms);
  const max = Math.max(1, ...buckets.map(({ successes, failures }) => successes + failures));
  const bars = (count: (bucket: Bucket) => number, below: (bucket: Bucket) => number) =>
    buckets
      .map((bucket, i) => {
        const height = (count(bucket) / max) * HEIGHT;
        return height > 0 ? `M${i} ${(HEIGHT - (below(bucket) / max) * HEIGHT).toFixed(1)}h1v-${height.toFixed(1)}h-1z` : "";
      })
      .join("");
  const good = bars(
    (bucket) => bucket.successes,
    () => 0,
  );
  const bad = bars(
    (bucket) => bucket.failures,
    (bucket) => bucket.successes,
  );
  const failures = samples.filter(({ error }) => error !== undefined).length;
  const title = `${name}: ${samples.length - failures} succeeded, ${failures} failed`;
  return `<div class="lane"><span title="${e(title)}">${e(name)}</span><svg viewBox="0 0 ${buckets.length} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label="${e(title)}"><path d="${good}" fill="var(--good)"/><path d="${bad}" fill="var(--bad)"/></svg></div>`;
}
