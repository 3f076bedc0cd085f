/** Earlier versions spelled these fields of Flotilla's own files with an underscore. */
const RENAMED_FIELDS = new Map([
  ["affinity_s", "affinitySeconds"],
  ["at_ms", "atMs"],
  ["created_ms", "createdMs"],
  ["elapsed_ms", "elapsedMs"],
  ["finished_ms", "finishedMs"],
  ["left_ms", "leftMs"],
  ["saved_ms", "savedMs"],
  ["since_ms", "sinceMs"],
  ["size_bytes", "sizeBytes"],
  ["start_ticks", "startTicks"],
  ["started_ms", "startedMs"],
  ["startLatency_ms", "startLatencyMs"],
  ["ttl_s", "ttlSeconds"],
  ["used_ms", "usedMs"],
]);

/** The keys of these maps are the user's. */
const USER_MAPS = new Set(["annotations", "env", "labels", "tags", "values"]);

/** Gives the fields of a parsed file their current names, in place and at any depth. */
export function upgradeFields<T>(value: T): T {
  const pending: unknown[] = [value];

  for (const each of pending) {
    if (typeof each !== "object" || each === null) continue;

    const fields = each as Record<string, unknown>;
    for (const [name, child] of Object.entries(fields)) {
      if (!USER_MAPS.has(name)) pending.push(child);

      const current = RENAMED_FIELDS.get(name);
      if (current === undefined) continue;
      fields[current] = child;
      delete fields[name];
    }
  }
  return value;
}

/**
 * Parses JSON that this or an earlier version of Flotilla has saved, such as a cluster's state, a
 * snapshot or a learner's journal. Its result is as unchecked as that of `JSON.parse`.
 * @throws SyntaxError
 */
export function parseSavedJson(text: string): ReturnType<typeof JSON.parse> {
  return upgradeFields(JSON.parse(text));
}
