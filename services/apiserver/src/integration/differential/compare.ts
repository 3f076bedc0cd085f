/**
 * A normalized response. Server-generated values, such as UIDs and timestamps, are replaced by
 * placeholders.
 */
export interface ApiResponse {
  status: number;
  type: string;
  warning: string;
  /** The body, parsed if it is JSON. */
  body: unknown;
}

/** Patterns of server-generated values, and their placeholders. */
const GENERATED: readonly [RegExp, string][] = [
  [/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "<uid>"],
  [/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g, "<time>"],
  [/X509SHA256=[0-9a-f]{64}/g, "<certificate>"],
  [/kube-api-access-[a-z0-9]{5}/g, "kube-api-access-<random>"],
  [/^\d{1,2}s$/, "<age>"],
  [/:3[012]\d{3}\//g, ":<port>/"],
  // Some messages contain an entire object.
  [/(resourceVersion\\*":\\*")\d+/g, "$1<version>"],
  [/(nodePort\\*"?:|Duplicate value: |nodePort: \{[A-Z]+ )3[012]\d{3}\b/g, "$1<port>"],
  [/\b10\.(9[6-9]|10\d|11[01])\.\d+\.\d+\b/g, "<service address>"],
];
const ALLOCATED_PORT_FIELDS = new Set(["nodePort", "healthCheckNodePort"]);
const isNodePort = (value: unknown) =>
  typeof value === "number" && value >= 30_000 && value <= 32_767;

type Item = Record<string, unknown>;

const distinct = (items: Item[]): Item[] => [
  ...new Map(items.map((item) => [JSON.stringify(item), item])).values(),
];
const sortedBy = (items: Item[], ...keys: string[]): Item[] => {
  const getText = (item: Item) => keys.map((key) => item[key]).join(" ");
  return [...items].sort((a, b) => (getText(a) < getText(b) ? -1 : 1));
};

/** Normalizers applied to some lists before comparison. */
const LISTS: Record<string, (items: Item[]) => Item[]> = {
  // Upstream names the same cause again when it checks metadata twice. It finds the conflicts of
  // several managers in any order.
  causes(causes) {
    const areConflicts = causes.every(({ reason }) => reason === "FieldManagerConflict");
    return areConflicts ? sortedBy(causes, "message", "field") : distinct(causes);
  },
  // Upstream lists the user's roles in any order.
  nonResourceRules: (rules) => sortedBy(rules, "nonResourceURLs", "verbs"),
  resourceRules: (rules) => sortedBy(rules, "apiGroups", "resources", "verbs", "resourceNames"),
  // The order depends on the second in which each manager wrote.
  managedFields: (entries) =>
    sortedBy(entries, "operation", "manager", "apiVersion", "subresource"),
};

export function normal(value: unknown, key = ""): unknown {
  if (typeof value === "string") {
    if ((key === "resourceVersion" || key === "continue") && value !== "") {
      return `<${key === "continue" ? key : "version"}>`;
    }
    return GENERATED.reduce((text, [pattern, name]) => text.replace(pattern, name), value);
  }
  if (ALLOCATED_PORT_FIELDS.has(key) && isNodePort(value)) return "<port>";
  if (Array.isArray(value)) {
    const items = value.map((item) => normal(item));
    return LISTS[key]?.(items as Item[]) ?? items;
  }
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [name, normal(inner, name)]),
  );
}

/** Returns a line for each difference, such as `.spec.replicas: expected=1 actual=2`. */
export function differences(expected: ApiResponse, actual: ApiResponse): string[] {
  const found: string[] = [];
  walk(normal(expected), normal(actual), "", found);
  return found;
}

const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

function walk(expected: unknown, actual: unknown, path: string, found: string[]): void {
  if (JSON.stringify(expected) === JSON.stringify(actual)) return;
  if (isMap(expected) && isMap(actual)) {
    for (const name of new Set([...Object.keys(expected), ...Object.keys(actual)])) {
      walk(expected[name], actual[name], `${path}.${name}`, found);
    }
  } else if (
    Array.isArray(expected) &&
    Array.isArray(actual) &&
    expected.length === actual.length
  ) {
    for (const [at, item] of expected.entries()) walk(item, actual[at], `${path}[${at}]`, found);
  } else {
    found.push(`${path}: theirs=${JSON.stringify(expected)} ours=${JSON.stringify(actual)}`);
  }
}
