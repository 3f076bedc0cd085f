import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { DEFAULT_PLUGINS } from "../plugins/index.ts";
import { loadPlugin } from "../plugins/load.ts";
import { readConfiguration } from "./read.ts";

const HEAD = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";
const read = (text: string, plugins = DEFAULT_PLUGINS) => readConfiguration(HEAD + text, plugins);
const weights = (text: string) =>
  Object.fromEntries(
    read(`profiles: [{plugins: ${text}}]`).profiles[0]!.plugins.map(({ plugin, weight }) => [
      plugin.name,
      weight,
    ]),
  );

test("an empty configuration file yields the defaults", () => {
  const { profiles, document } = read("");
  assert.deepEqual(profiles, [
    {
      schedulerName: "default-scheduler",
      plugins: DEFAULT_PLUGINS,
      preempts: true,
      nodesToScorePercent: 0,
    },
  ]);
  assert.deepEqual([document.podInitialBackoffSeconds, document.podMaxBackoffSeconds], [1, 10]);
});

test("plugins are enabled, disabled and weighted at one extension point or at all of them", () => {
  const all = Object.fromEntries(
    DEFAULT_PLUGINS.map(({ plugin, weight }) => [plugin.name, weight]),
  );
  assert.deepEqual(weights("{}"), all);
  assert.deepEqual(
    weights("{score: {disabled: [{name: '*'}], enabled: [{name: ImageLocality, weight: 7}]}}"),
    {
      ...Object.fromEntries(Object.keys(all).map((name) => [name, 0])),
      ImageLocality: 7,
    },
  );
  assert.deepEqual(
    Object.keys(
      weights(
        "{multiPoint: {disabled: [{name: '*'}], enabled: [{name: NodeName}, {name: NodeResourcesFit}]}}",
      ),
    ),
    ["NodeName", "NodeResourcesFit"],
  );

  const taints = read("profiles: [{plugins: {filter: {disabled: [{name: TaintToleration}]}}}]")
    .profiles[0]!.plugins;
  const { plugin } = taints.find((each) => each.plugin.name === "TaintToleration")!;
  const instance = plugin.begin({ pod: { metadata: {}, spec: { containers: [] } } } as never);
  assert.deepEqual([instance.filter, typeof instance.score], [undefined, "function"]);

  assert.equal(
    read("profiles: [{plugins: {postFilter: {disabled: [{name: DefaultPreemption}]}}}]")
      .profiles[0]!.preempts,
    false,
  );
});

test("a filter stays disabled if its plugin has arguments", () => {
  const config = "pluginConfig: [{name: NodeAffinity, args: {}}]";
  const { plugins } = read(
    `profiles: [{plugins: {filter: {disabled: [{name: NodeAffinity}]}}, ${config}}]`,
  ).profiles[0]!;
  const { plugin } = plugins.find((each) => each.plugin.name === "NodeAffinity")!;
  assert.equal(
    plugin.begin({
      pod: { metadata: {}, spec: { containers: [], nodeSelector: { a: "b" } } },
    } as never).filter,
    undefined,
  );
});

test("fields that would have no effect are rejected, and the error names their path", () => {
  const refused = (text: string, message: RegExp) => assert.throws(() => read(text), message);
  refused(
    "healthzBindAddress: 0.0.0.0:1",
    /^ConfigFileError: .*\n {2}healthzBindAddress: Forbidden: unknown field; allowed fields: .*profiles$/,
  );
  refused(
    "profiles: [{schedulerName: a}, {schedulerName: a}]",
    /profiles\[1\]\.schedulerName: Duplicate value: "a"/,
  );
  refused(
    "profiles: [{plugins: {score: {enabled: [{name: Nope}]}}}]",
    /profiles\[0\]\.plugins\.score\.enabled\[0\]\.name: Unsupported value: "Nope"/,
  );
  refused(
    "profiles: [{plugins: {bind: {disabled: [{name: '*'}]}}}]",
    /profiles\[0\]\.plugins\.bind\.disabled: Forbidden/,
  );
  refused(
    "profiles: [{pluginConfig: [{name: NodeName, args: {a: 1}}]}]",
    /profiles\[0\]\.pluginConfig\[0\]: Forbidden: NodeName has no arguments/,
  );
  refused(
    "profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: Best}}}]}]",
    /scoringStrategy\.type: Unsupported value/,
  );
  refused("podInitialBackoffSeconds: 20", /podMaxBackoffSeconds: Invalid value: 10/);
  refused(
    "extenders: [{urlPrefix: 'http://a', scoreVerb: p}]",
    /extenders\[0\]\.scoreVerb: Forbidden: unknown field/,
  );

  assert.throws(() => readConfiguration("[", DEFAULT_PLUGINS), /it is not YAML/);
  assert.throws(
    () => readConfiguration("kind: Pod", DEFAULT_PLUGINS),
    /apiVersion: Required value/,
  );
});

test("the plugin and the configuration in examples/ work together", () => {
  const dir = new URL("../../../../examples/scheduler-plugin/", import.meta.url).pathname;
  const own = loadPlugin(`${dir}cool-nodes.ts`);
  const text = readFileSync(`${dir}packer.yaml`, "utf8");
  const { profiles } = readConfiguration(text, [...DEFAULT_PLUGINS, own]);
  assert.equal(profiles[0]!.plugins.find(({ plugin }) => plugin.name === "CoolNodes")?.weight, 5);
  assert.throws(() => loadPlugin(`${dir}packer.yaml`), /cannot be loaded/);
  assert.throws(
    () => loadPlugin(new URL("./read.ts", import.meta.url).pathname),
    /the default export is not a plugin/,
  );
});
