// The page of DockerCoins' webui. The server draws the graph, because previews don't run scripts.

export interface Sample {
  readonly coins: number;
  readonly hashes: number;
  /** Unix time in seconds. */
  readonly now: number;
}

/** Workers report once a second, so the speed is averaged over several samples. */
const SMOOTHING_SAMPLES = 4;
const MAX_POINTS = 60;
const WIDTH = 480;
const HEIGHT = 140;

/** Returns the hashes per second at each sample but the first. */
function computeSpeeds(samples: readonly Sample[]): number[] {
  const speeds = [];
  for (const [at, sample] of samples.entries()) {
    const earlier = samples[Math.max(0, at - SMOOTHING_SAMPLES)];
    if (earlier && sample.now > earlier.now) {
      speeds.push((sample.hashes - earlier.hashes) / (sample.now - earlier.now));
    }
  }
  return speeds;
}

/**
 * Renders the page with the graph of the mining speed.
 * @param problem plain text without markup, or ""
 */
export function speedPage(samples: readonly Sample[], problem: string): string {
  const speeds = computeSpeeds(samples).slice(-MAX_POINTS);
  const top = 5 * Math.ceil(Math.max(1, ...speeds) / 4);
  const points = speeds.map((speed, at) => {
    const x = WIDTH * (1 - (speeds.length - 1 - at) / (MAX_POINTS - 1));
    return `${x.toFixed(0)},${(HEIGHT * (1 - speed / top)).toFixed(0)}`;
  });
  const { coins = 0, hashes = 0 } = samples.at(-1) ?? {};
  return `<!DOCTYPE html>
<title>DockerCoins</title>
<h1>${speeds.at(-1)?.toFixed(1) ?? "–"} hashes per second</h1>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="Hashes per second over time" font-size="12">
<rect width="${WIDTH}" height="${HEIGHT}" fill="#f1f5f8"/>
<text x="4" y="14">${top}</text><text x="4" y="${HEIGHT - 4}">0</text>
<polyline points="${points.join(" ")}" fill="none" stroke="#0b7fab" stroke-width="2"/>
</svg>
<p>${problem || `DockerCoins has counted ${hashes} hashes and found ${coins} coins`}</p>
`;
}
