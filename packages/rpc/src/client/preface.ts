import { FRAME, numberFrame, PREFACE } from "../http2/frames.ts";
import { RECEIVE_WINDOW_BYTES } from "../http2/limits.ts";
import { DEFAULT_WINDOW_BYTES, SETTING, settingsFrame } from "../http2/settings.ts";

/**
 * The server may not use a dynamic header table. So equal header blocks always mean the same, and the decoder can cache the
 * frequent ones.
 */
export const INCOMING_LIMITS = { frame_bytes_max: 1 << 20, table_bytes_max: 0, block_bytes_max: 256 << 10, headers_bytes_max: 256 << 10 };
const SETTINGS = settingsFrame([
  [SETTING.headerTableSize, INCOMING_LIMITS.table_bytes_max],
  [SETTING.enablePush, 0],
  [SETTING.initialWindowSize, RECEIVE_WINDOW_BYTES],
  [SETTING.maxFrameSize, INCOMING_LIMITS.frame_bytes_max],
]);

/** The client connection preface: the magic string and SETTINGS, followed by a WINDOW_UPDATE for the connection. */
export const CLIENT_PREFACE: readonly Buffer[] = [
  Buffer.from(PREFACE),
  SETTINGS,
  numberFrame(FRAME.windowUpdate, 0, RECEIVE_WINDOW_BYTES - DEFAULT_WINDOW_BYTES),
];
