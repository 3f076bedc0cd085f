// Writes the tables and the plot of the results page from the recorded runs.
import { readFileSync, writeFileSync } from "node:fs";
import { compareRuns } from "./compare.ts";
import { readRuns } from "./recordings.ts";
import { SCENARIOS } from "./scenarios.ts";
import { findEvidence, WITNESSES } from "./shortcuts.ts";

export const PAGE = new URL("../../../docs/results/tables/failures.md", import.meta.url);
const PLOT = new URL("../../images/failure-fidelity.svg", PAGE);
const MARKER = "<!-- The rest is written by npm run compare -- failures --record. -->\n";

const SIDES = [
  { side: "upstream", label: "upstream", color: "#0072b2" },
  { side: "userspace", label: "Flotilla", color: "#d55e00" },
  { side: "nftables", label: "Flotilla in nftables mode", color: "#009e73" },
];

export function writePage(): void {
  const [text] = readFileSync(PAGE, "utf8").split(MARKER);
  writeFileSync(PAGE, text + MARKER + formatResults());
  writeFileSync(PLOT, drawPlot());
}

export function formatResults(): string {
  const scenarios = Object.keys(SCENARIOS).map(formatScenario);
  return [
    `## Summary\n${formatSummary()}`,
    `## Shortcuts\n${formatShortcuts()}`,
    `## Scenarios\n${scenarios.join("\n")}`,
  ].join("\n");
}

const formatTable = (head: string[], rows: string[][]): string =>
  [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |\n`).join("");

const emphasize = (row: { flotilla: string; isAlike: boolean }): string =>
  row.isAlike ? row.flotilla : `**${row.flotilla}**`;

/** For each scenario, how many observations are alike. */
function formatSummary(): string {
  const rows = Object.keys(SCENARIOS).map((scenario) => {
    const upstream = readRuns("upstream", scenario);
    const cells = SIDES.slice(1).map(({ side }) => {
      const runs = readRuns(side, scenario);
      if (runs.length === 0 || upstream.length === 0) return "";

      const all = compareRuns(upstream, runs);
      const alike = all.filter(({ isAlike }) => isAlike).length;
      const count = emphasize({
        flotilla: `${alike} of ${all.length}`,
        isAlike: alike === all.length,
      });
      return `${count} (runs: ${runs.length})`;
    });
    return [`[${scenario}](#${scenario})`, String(upstream.length), ...cells];
  });
  return formatTable(
    ["Scenario", "Upstream's runs", "Alike in Flotilla", "In nftables mode"],
    rows,
  );
}

function formatShortcuts(): string {
  const rows = Object.entries(WITNESSES).map(([name, witness]) => {
    const compare = (side: string) => findEvidence(witness, readRuns("upstream"), readRuns(side));
    const cells = ["userspace", name].map((side) =>
      readRuns(side, witness.scenario).length > 0 ? emphasize(compare(side)) : "not measured",
    );
    return [
      `\`${name}\``,
      witness.scenario,
      `\`${witness.row}\``,
      compare(name).upstream,
      ...cells,
    ];
  });
  return formatTable(["Shortcut", "Scenario", "Observation", "Upstream", "Off", "On"], rows);
}

function formatScenario(scenario: string): string {
  const upstream = readRuns("upstream", scenario);
  const tables = SIDES.slice(1).flatMap(({ side, label }) => {
    const runs = readRuns(side, scenario);
    if (runs.length === 0 || upstream.length === 0) return [];

    return formatTable(
      ["Observation", `Upstream (runs: ${upstream.length})`, `${label} (runs: ${runs.length})`],
      compareRuns(upstream, runs).map((row) => [`\`${row.name}\``, row.upstream, emphasize(row)]),
    );
  });
  return `### ${scenario}\n${tables.join("\n") || "Not measured on both sides.\n"}`;
}

/** A dot for each run, at the share of failed requests of the scenario's first client. */
function drawPlot(): string {
  const scenarios = Object.entries(SCENARIOS).filter(([, { clients }]) => clients.length > 0);
  const getX = (percent: number) => Math.round(290 + 5 * percent);
  const getY = (row: number) => 70 + 24 * row;
  const height = getY(scenarios.length);

  const legend = SIDES.map(
    ({ label, color }, i) => `<text x="${getX(22 * i)}" y="20" fill="${color}">● ${label}</text>`,
  );
  const axis = [0, 25, 50, 75, 100].flatMap((percent) => [
    `<text x="${getX(percent)}" y="48" text-anchor="middle">${percent}%</text>`,
    `<path d="M${getX(percent)} 56V${height - 12}" stroke="#ddd"/>`,
  ]);
  const rows = scenarios.flatMap(([scenario, { clients }], row) => [
    `<text x="10" y="${getY(row) + 4}">${scenario} (${clients[0]})</text>`,
    `<path d="M10 ${getY(row) + 12}H${getX(100)}" stroke="#eee"/>`,
    ...SIDES.flatMap(({ side, color }, i) =>
      readRuns(side, scenario).map(({ figures }) => {
        const x = getX(figures[`${clients[0]}: failed, %`] ?? Number.NaN);
        return `<circle cx="${x}" cy="${getY(row) + 6 * (i - 1)}" r="3" fill="${color}"/>`;
      }),
    ),
  ]);

  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 820 ${height}" style="font:13px sans-serif">`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    '<text x="10" y="20" font-weight="bold">Failed requests in each run</text>',
    ...legend,
    ...axis,
    ...rows,
    "</svg>\n",
  ].join("\n");
}
