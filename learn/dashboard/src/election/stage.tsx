import type { ElectionStep, ReplayedMember, ReplayedMessage } from "@flotilla/recording";
import { useTexts } from "../state/context.ts";

interface Point {
  x: number;
  y: number;
}

const SIZE = { width: 440, height: 300 };
const BODY_RADIUS = 29;
const RING_RADIUS = 35;
/** Arrows end this far from a member's center. */
const ARROW_GAP = 44;
const CHARACTER_WIDTH = 7;

/**
 * Places the members on an ellipse, clockwise from the top. A triangle doesn't reach the bottom, so
 * its ellipse is taller.
 */
function computePosition(index: number, count: number): Point {
  if (count === 1) return { x: SIZE.width / 2, y: SIZE.height / 2 };
  const angle = (2 * Math.PI * index) / count;
  const radius = count === 3 ? 100 : 75;
  return { x: SIZE.width / 2 + 160 * Math.sin(angle), y: 75 + radius - radius * Math.cos(angle) };
}

/**
 * Renders one step of an election: the members with their election timers, and the messages between
 * them.
 */
export function Stage({
  step,
  index,
  voters,
}: {
  step: ElectionStep;
  index: number;
  voters: number;
}) {
  const { election, states, nodes } = useTexts();
  const { members, messages } = step;
  const positions = new Map(
    members.map(({ name }, i) => [name, computePosition(i, members.length)]),
  );

  const describeRole = ({ role }: ReplayedMember) => election.roles[role] ?? states[role] ?? role;
  const describeStatus = (member: ReplayedMember) =>
    [describeRole(member), member.term !== undefined && nodes.term(member.term)]
      .filter(Boolean)
      .join(" · ");

  return (
    <figure class="stage">
      <svg
        viewBox={`0 0 ${SIZE.width} ${SIZE.height}`}
        role="img"
        aria-label={members.map((each) => `${each.name}: ${describeStatus(each)}`).join("; ")}
      >
        {members.map((member, i) => (
          <Member
            key={member.name}
            member={member}
            at={computePosition(i, members.length)}
            status={describeStatus(member)}
            voters={voters}
            isActing={
              step.kind !== "fault" && step.kind !== "contact" && step.record.member === member.name
            }
          />
        ))}
        {messages.map((message) => {
          const from = positions.get(message.from);
          const to = positions.get(message.to);
          return (
            from &&
            to && <Arrow key={`${index} ${message.to}`} message={message} from={from} to={to} />
          );
        })}
      </svg>
      <figcaption>{election.caption}</figcaption>
    </figure>
  );
}

function Member(props: {
  member: ReplayedMember;
  at: Point;
  status: string;
  voters: number;
  isActing: boolean;
}) {
  const { member, at, status, voters, isActing } = props;
  const { election, locale } = useTexts();
  const { name, role, timer, votes, state } = member;

  const milliseconds = (value: number) => Math.round(value).toLocaleString(locale);
  let detail = timer
    ? election.timer(milliseconds(timer.elapsedMs), milliseconds(timer.timeoutMs))
    : "";
  const hasExpired = timer !== undefined && timer.elapsedMs >= timer.timeoutMs;
  if (votes.length > 0 && !hasExpired) {
    detail = (role === "candidate" ? election.votes : election.preVotes)(votes.length, voters);
  } else if (role === "follower" && state?.vote && state.leader === "") {
    detail = election.votedFor(state.vote);
  }
  const labelY = at.y < SIZE.height / 2 ? -RING_RADIUS - 26 : RING_RADIUS + 19;

  return (
    <g
      class="raft-member"
      data-role={role}
      data-acting={isActing}
      transform={`translate(${at.x} ${at.y})`}
    >
      {timer && <circle class="track" r={RING_RADIUS} />}
      {timer && (
        <circle
          key={timer.timeoutMs}
          class="ring"
          r={RING_RADIUS}
          pathLength={100}
          transform="rotate(-90)"
          style={{ strokeDasharray: `${(100 * timer.elapsedMs) / timer.timeoutMs} 100` }}
        />
      )}
      <circle class="body" r={BODY_RADIUS} />
      <text class="name" y={5}>
        {name}
      </text>
      <text class="status" y={labelY + (labelY < 0 && !detail ? 16 : 0)}>
        {status}
      </text>
      <text class="detail" y={labelY + 16}>
        {detail}
      </text>
    </g>
  );
}

function Arrow({ message, from, to }: { message: ReplayedMessage; from: Point; to: Point }) {
  const { election } = useTexts();
  const { type, rejected, isLost } = message;
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
  const end = length - ARROW_GAP - (isLost ? 6 : 0);
  const label = (rejected ? election.rejections : election.messages)[type] ?? type;
  const width = label.length * CHARACTER_WIDTH + 14;
  return (
    <g class="raft-message" data-type={type} data-rejected={rejected} data-lost={isLost}>
      <g transform={`translate(${from.x} ${from.y}) rotate(${degrees})`}>
        <path class="shaft" d={`M${ARROW_GAP} 0H${end}`} pathLength={100} />
        <path
          class="head"
          d={isLost ? `M${end - 5} -5l10 10m0 -10l-10 10` : `M${end - 9} -6l9 6l-9 6`}
        />
      </g>
      <g class="label" transform={`translate(${(from.x + to.x) / 2} ${(from.y + to.y) / 2})`}>
        <rect x={-width / 2} y={-10} width={width} height={20} rx={10} />
        <text y={4}>{label}</text>
      </g>
    </g>
  );
}
