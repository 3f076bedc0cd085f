/**
 * Caches one formatter for each locale. Creating a formatter takes a hundred times as long as using
 * it, and the timeline formats many times per frame.
 */
function memoizeByLocale<T>(make: (locale: string) => T): (locale: string) => T {
  const formats = new Map<string, T>();
  return (locale) => {
    const format = formats.get(locale) ?? make(locale);
    formats.set(locale, format);
    return format;
  };
}
const HOUR_AND_MINUTE = { hour: "2-digit", minute: "2-digit", hour12: false } as const;
const minutes = memoizeByLocale((locale) => new Intl.DateTimeFormat(locale, HOUR_AND_MINUTE));
const seconds = memoizeByLocale(
  (locale) => new Intl.DateTimeFormat(locale, { ...HOUR_AND_MINUTE, second: "2-digit" }),
);
const exact = memoizeByLocale(
  (locale) =>
    new Intl.DateTimeFormat(locale, {
      ...HOUR_AND_MINUTE,
      second: "2-digit",
      fractionalSecondDigits: 3,
    }),
);
const numbers = memoizeByLocale((locale) => new Intl.NumberFormat(locale));

/** Formats an integer with the locale's separators, such as "12,345". */
export const formatInteger = (value: number, locale: string): string =>
  numbers(locale).format(value);

/** Formats a timestamp as "12:03:04.120", in the browser's time zone. */
export const clockTime = (at: number, locale: string): string => exact(locale).format(at);

/** Formats a timestamp as "12:03:04", or as "12:03" if it is a whole minute. */
export const shortTime = (at: number, locale: string): string =>
  (at % 60_000 === 0 ? minutes : seconds)(locale).format(at);

/** Formats a size with a binary unit, such as "1.5 GiB". */
export function byteSize(bytes: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const at = bytes > 0 ? Math.min(units.length - 1, Math.floor(Math.log2(bytes) / 10)) : 0;
  const value = bytes / 1024 ** at;
  return `${value >= 100 || at === 0 ? Math.round(value) : value.toFixed(1)} ${units[at]}`;
}
