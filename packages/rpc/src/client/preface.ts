import { FRAME, numberFrame, PREFACE } from "../http2/frames.ts";
import { RECEIVE_WINDOW_BYTES } from "../http2/limits.ts";
import { DEFAULT_WINDOW_BYTES, SETTING, settingsFrame } from "../http2/settings.ts";

/**
 * The server may not use a dynamic header table. So equal header blocks always mean the same, and
 * the decoder can cache the frequent ones.
 */
export const INCOMING_LIMITS = {
  maxFrameBytes: 1 << 20,
  maxTableBytes: 0,
  maxBlockBytes: 256 << 10,
  maxHeadersBytes: 256 << 10,
};
const SETTINGS = settingsFrame([
  [SETTING.headerTableSize, INCOMING_LIMITS.maxTableBytes],
  [SETTING.enablePush, 0],
  [SETTING.initialWindowSize, RECEIVE_WINDOW_BYTES],
  [SETTING.maxFrameSize, INCOMING_LIMITS.maxFrameBytes],
]);

/**
 * The client connection preface: the magic string and SETTINGS, followed by a WINDOW_UPDATE for the
 * connection.
 */
export const CLIENT_PREFACE: readonly Buffer[] = [
  Buffer.from(PREFACE),
  SETTINGS,
  numberFrame(FRAME.windowUpdate, 0, RECEIVE_WINDOW_BYTES - DEFAULT_WINDOW_BYTES),
];
