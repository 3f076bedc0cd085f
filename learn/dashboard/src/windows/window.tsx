import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";

interface WindowProps {
  kind: "editor" | "preview";
  label: string;
  bar: ComponentChildren;
  status: string;
  children: ComponentChildren;
}

/** This much of a window always stays on the screen. */
const VISIBLE_PX = 80;

/** Renders a floating window that can be dragged by its title bar. */
export function Window({ kind, label, bar, status, children }: WindowProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const grip = useRef<{ x: number; y: number } | undefined>(undefined);

  const grab = (event: PointerEvent) => {
    const { target, clientX, clientY, pointerId } = event;
    if (!dialog.current || !(target instanceof Element) || target.closest("button, input")) return;
    const { left, top } = dialog.current.getBoundingClientRect();
    grip.current = { x: clientX - left, y: clientY - top };
    target.setPointerCapture(pointerId);
  };

  const drag = ({ clientX, clientY }: PointerEvent) => {
    if (!dialog.current || !grip.current) return;
    const within = (value: number, size: number) =>
      `${Math.min(Math.max(0, value), size - VISIBLE_PX)}px`;
    dialog.current.style.inset = `${within(clientY - grip.current.y, innerHeight)} auto auto ${within(clientX - grip.current.x, innerWidth)}`;
  };

  const release = () => {
    grip.current = undefined;
  };

  return (
    // The dashboard's keyboard shortcuts must not react to what is typed here.
    <dialog
      open
      class={`window window-${kind}`}
      aria-label={label}
      ref={dialog}
      onKeyDown={(event) => event.stopPropagation()}
    >
      <div
        class="window-bar"
        onPointerDown={grab}
        onPointerMove={drag}
        onPointerUp={release}
        onPointerCancel={release}
      >
        {bar}
      </div>
      {children}
      <p class="window-status">{status}</p>
    </dialog>
  );
}
