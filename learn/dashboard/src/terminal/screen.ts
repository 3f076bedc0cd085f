// A terminal of xterm.js that is connected to a shell by a WebSocket: binary frames carry what is
// typed and printed, text frames the size of the window.
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import type { OpenScreen } from "../state/deps.ts";
import { allowStyles } from "./style-sheets.ts";

/** Below this width, the font shrinks so that the output of `kubectl get nodes` fits. */
const NARROW_PX = 500;

export const openScreen: OpenScreen = (element, connect, strings) => {
  allowStyles(document);
  const style = getComputedStyle(element);
  const fontSize = () => (element.clientWidth < NARROW_PX ? 9.5 : 13);
  const terminal = new Terminal({
    fontFamily: style.fontFamily,
    fontSize: fontSize(),
    cursorBlink: true,
    screenReaderMode: true,
    theme: { background: style.backgroundColor, foreground: style.color, cursor: style.color },
  });

  const fit = new FitAddon();
  terminal.loadAddon(fit);
  // Tab is used for completion, so Shift+Tab moves focus out of the terminal.
  terminal.attachCustomKeyEventHandler(({ key, shiftKey }) => !(key === "Tab" && shiftKey));
  terminal.open(element);
  fit.fit();

  const socket = connect(terminal.cols, terminal.rows);
  socket.binaryType = "arraybuffer";
  let opened = false;
  socket.onopen = () => {
    opened = true;
  };

  // The shell is ready when it has printed its prompt. Before that, it would run each line of what
  // is pasted at once.
  let ready = false;
  const waiting: string[] = [];
  const prompted = () => {
    ready = true;
    for (const text of waiting.splice(0)) terminal.paste(text);
  };
  socket.onmessage = ({ data }) =>
    terminal.write(
      typeof data === "string" ? data : new Uint8Array(data),
      ready ? undefined : prompted,
    );
  socket.onclose = () => terminal.write(`\r\n${opened ? strings.ended : strings.failed}\r\n`);

  const encoder = new TextEncoder();
  const send = (data: string | Uint8Array<ArrayBuffer>) =>
    socket.readyState === WebSocket.OPEN && socket.send(data);
  terminal.onData((text) => send(encoder.encode(text)));
  terminal.onResize(({ cols, rows }) => send(JSON.stringify({ columns: cols, rows })));

  const observer = new ResizeObserver(() => {
    if (element.clientWidth === 0) return; // another terminal is shown
    terminal.options.fontSize = fontSize();
    fit.fit();
  });
  observer.observe(element);

  return {
    show() {
      fit.fit();
      terminal.focus();
    },
    type(text) {
      if (ready) {
        terminal.paste(text);
      } else {
        waiting.push(text);
      }
      terminal.focus();
    },
    press(key) {
      terminal.input(key);
      terminal.focus();
    },
    close() {
      observer.disconnect();
      socket.onclose = null;
      socket.close();
      terminal.dispose();
    },
  };
};
