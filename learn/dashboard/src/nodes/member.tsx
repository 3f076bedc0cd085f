import type { MemberEntry } from "@flotilla/recording";
import { useDashboard, useTexts } from "../state/context.ts";
import type { Fleet } from "../state/fleet.ts";
import { formatInteger } from "../text/clock-time.ts";
import { LogEntries } from "./log-entries.tsx";

/** Renders an etcd member, with its role and the tail of its Raft log. */
export function Member({
  name,
  member,
  fleet,
}: {
  name: string;
  member: MemberEntry;
  fleet: Fleet;
}) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const key = `member/${name}` as const;
  const behind = fleet.committed - member.committed;
  const log = texts.nodes.log(member.last, member.committed);
  const role = texts.states[member.role] ?? member.role;

  return (
    <button
      type="button"
      class="member"
      data-role={member.role}
      data-leader={fleet.leader === name}
      data-marked={dashboard.marked.value.has(key)}
      data-selected={dashboard.selected.value === key}
      onClick={() => (dashboard.selected.value = key)}
    >
      <span class="role-and-term">
        <span class="role">{role}</span> <span class="term">{texts.nodes.term(member.term)}</span>
      </span>
      <LogEntries member={member} end={fleet.last} />
      <span class="index">
        <span title={log}>{texts.nodes.commit(formatInteger(member.committed, texts.locale))}</span>
        <span class="sr-only">{log}</span>
        {behind > 20 && <em>{texts.nodes.behind(behind)}</em>}
      </span>
    </button>
  );
}
