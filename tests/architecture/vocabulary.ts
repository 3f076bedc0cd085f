// Words that this project has retired in favor of the standard terms of Kubernetes, etcd and Linux.

interface RetiredWord {
  /** Matches lowercase words separated by single spaces. */
  pattern: RegExp;
  use: string;
}

const retired = (words: string, use: string): RetiredWord => ({ pattern: new RegExp(`\\b(?:${words})\\b`), use });

/** Words that are wrong everywhere: in identifiers, file names, comments, messages and documentation. */
const RETIRED: readonly RetiredWord[] = [
  retired("store leader|store's leader|store members?|(?:members?|leader) of the store", "etcd"),
  retired("live pages?", "dashboard"),
  retired(
    // The exceptions are general terms, Chaos Mesh's PhysicalMachineChaos, and the names of cAdvisor and the kubelet.
    "(?<!state |virtual |physical )machines?(?! (?:readable|parseable|code|id|info|size|capacity|families|cpu|memory)\\b)",
    "node, or host for the user's computer",
  ),
  retired("pretended", "simulated, fake"),
  retired("network cards?", "network interface"),
  retired("cables?", "veth pair, link"),
  retired("ways? out", "egress, uplink"),
  retired("(?<!back )doors?", "reverse proxy, route"),
  retired("desks?", "control server, lab environment"),
  retired("look ms", "POLL_INTERVAL_MS"),
  retired("(?:volume|device) book", "volume binder, assume cache, allocator"),
  retired("(?<!build |web )kits?", "dependencies"),
  retired("pod gate", "pod admission"),
  retired("(?<!zoo )keepers?", "supervisor"),
  retired("shelf|shelves", "storage"),
  retired("wish|wishes|wished", "desired state, command"),
  retired("whereabouts", "peer table"),
  retired("invitations?", "join credentials"),
  retired("patience", "timeout"),
  retired("hopeless", "fatal"),
  retired("standstills?", "outage"),
  retired("aftermath", "recovery"),
  retired("referee|court|hearings?|testimony|testimonies", "differential fuzzer, comparator, run, recorded responses"),
  retired("mistakes", "errors"),
  retired("plug ins?(?! (?:a|an|the|your)\\b)", "plugin"),
  retired("add ons", "addons"),
  retired("processors?", "CPU"),
  retired("(?:sub)?folders?", "directory"),
  retired("whole numbers?", "integer"),
  retired("stairs", "layers"),
  retired("rooms", "workspaces"),
  retired("mend|mends|mended|mending", "fix, heal"),
  retired("anew", "again, from scratch"),
  retired("neighbour\\w*|behaviours?|colour\\w*|honour\\w*|catalogues?|licences?", "American spelling"),
];

/** Spellings that disappear when text is split into words. */
const RETIRED_SPELLINGS: readonly RetiredWord[] = [
  { pattern: /\b[Tt]ime-outs?\b|\b[Aa]dd-on\b|\bback-offs\b/, use: "timeout, addon, backoff" },
  { pattern: /\b(?:interface|type|class) Place\b/, use: "Endpoint, Address, Ordinal, Slot, Position or Location" },
  {
    pattern: /\b(?:interface|type) (?:[A-Z]\w*)?(?<!Host|Node|Service|Container|Endpoint|Used)Ports\b/,
    use: "Deps, unless these are network ports",
  },
  { pattern: /\bclass (?!\w*Error\b)\w+ extends \w*Error\b/, use: "a class name that ends in Error" },
];

/** Splits camelCase, snake_case and kebab-case into lowercase words. */
const wordsOf = (text: string): string =>
  text
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .replace(/[_-]/g, " ")
    .toLowerCase();

const ANY_RETIRED = new RegExp(RETIRED.map(({ pattern }) => pattern.source).join("|"));

/** Returns a message for each retired word in one line of text or code, or in a path. */
export function retiredWordsIn(line: string): string[] {
  const find = (words: readonly RetiredWord[], text: string) =>
    words.flatMap(({ pattern, use }) => {
      const match = pattern.exec(text);
      return match ? [`"${match[0]}" (use: ${use})`] : [];
    });
  const words = wordsOf(line);
  return [...(ANY_RETIRED.test(words) ? find(RETIRED, words) : []), ...find(RETIRED_SPELLINGS, line)];
}
