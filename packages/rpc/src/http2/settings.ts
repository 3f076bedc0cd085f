import { ConnectionError, ERROR, encodeFrame, FRAME } from "./frames.ts";

/** The ids of the settings (RFC 9113, §6.5.2). */
export const SETTING = {
  headerTableSize: 1,
  enablePush: 2,
  maxConcurrentStreams: 3,
  initialWindowSize: 4,
  maxFrameSize: 5,
} as const;

/** The protocol's defaults, which apply until a SETTINGS frame changes them. */
export const DEFAULT_WINDOW_BYTES = 65_535;
export const DEFAULT_MAX_FRAME_BYTES = 16_384;
export const DEFAULT_MAX_TABLE_BYTES = 4096;
export const MAX_WINDOW_BYTES = 2 ** 31 - 1;
const MAX_FRAME_BYTES = 2 ** 24 - 1;
const SETTING_BYTES = 6;

export type Setting = readonly [id: number, value: number];

export function settingsFrame(settings: readonly Setting[]): Buffer {
  const payload = Buffer.allocUnsafe(settings.length * SETTING_BYTES);
  let at = 0;
  for (const [id, value] of settings) {
    at = payload.writeUInt32BE(value, payload.writeUInt16BE(id, at));
  }
  return encodeFrame(FRAME.settings, 0, 0, payload);
}

/**
 * Returns the settings in a SETTINGS frame in their order, including unknown ones.
 * @throws ConnectionError if the protocol forbids a value
 */
export function readSettings(stream: number, payload: Buffer): Setting[] {
  if (stream !== 0 || payload.length % SETTING_BYTES !== 0) {
    throw new ConnectionError(ERROR.frameSize, "SETTINGS");
  }
  const settings: Setting[] = [];
  for (let at = 0; at < payload.length; at += SETTING_BYTES) {
    const id = payload.readUInt16BE(at);
    const value = payload.readUInt32BE(at + 2);
    if (
      id === SETTING.maxFrameSize &&
      (value < DEFAULT_MAX_FRAME_BYTES || value > MAX_FRAME_BYTES)
    ) {
      throw new ConnectionError(ERROR.protocol, "SETTINGS_MAX_FRAME_SIZE");
    }
    if (id === SETTING.initialWindowSize && value > MAX_WINDOW_BYTES) {
      throw new ConnectionError(ERROR.flowControl, "SETTINGS_INITIAL_WINDOW_SIZE");
    }
    settings.push([id, value]);
  }
  return settings;
}
