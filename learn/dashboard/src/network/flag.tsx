import { useRef } from "preact/hooks";

/**
 * Renders the flag above the etcd leader. It is lowered while there is no leader, and moves to the
 * next one.
 */
export function Flag({ x }: { x: number | undefined }) {
  const last = useRef(0);
  if (x !== undefined) last.current = x;
  return (
    <div
      class="flag"
      data-up={x !== undefined}
      style={{ transform: `translateX(${last.current}px)` }}
    >
      <svg aria-hidden="true" viewBox="0 0 30 40" width="21" height="28">
        <path class="pole" d="M2 1v39" />
        <path class="cloth" d="M3 2h24l-6 7.5 6 7.5H3z" />
      </svg>
    </div>
  );
}
