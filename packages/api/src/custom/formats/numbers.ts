/** Numbers with check digits. */

/**
 * Returns whether the last digit of an ISBN is right. The weighted sum of all digits must be
 * divisible by 11 (ISBN-10, where X stands for ten) or by 10 (ISBN-13).
 */
export function isIsbn(text: string, length: 10 | 13): boolean {
  const digits = text.replace(/[\t\n\f\r -]/g, "");
  if (!(length === 10 ? /^\d{9}[\dX]$/ : /^\d{13}$/).test(digits)) return false;
  const weight = (index: number): number => (length === 10 ? index + 1 : index % 2 === 0 ? 1 : 3);
  const sum = [...digits].reduce(
    (total, digit, index) => total + weight(index) * (digit === "X" ? 10 : Number(digit)),
    0,
  );
  return sum % (length === 10 ? 11 : 10) === 0;
}

/** Visa, Mastercard, Discover, American Express, Diners Club and JCB. */
const CARD =
  /^(?:4\d{12}(?:\d{3})?|5[1-5]\d{14}|6(?:011|5\d\d)\d{12}|3[47]\d{13}|3(?:0[0-5]|[68]\d)\d{11}|(?:2131|1800|35\d{3})\d{11})$/;

/** Checks the last digit by Luhn's algorithm. Anything between the digits is ignored. */
export function isCreditCard(text: string): boolean {
  const digits = text.replace(/[^0-9]/g, "");
  const doubled = (digit: number): number => (digit < 5 ? 2 * digit : 2 * digit - 9);
  const sum = [...digits]
    .reverse()
    .reduce(
      (total, digit, index) => total + (index % 2 === 1 ? doubled(Number(digit)) : Number(digit)),
      0,
    );
  return CARD.test(digits) && sum % 10 === 0;
}
