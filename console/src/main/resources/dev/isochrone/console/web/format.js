// Figures as text. An unknown figure is a question mark, never a zero.

const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const ROUNDED = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });

/** @param {number | null | undefined} value */
export const count = (value) => (value == null ? '?' : WHOLE.format(value));

/** @param {number} value */
export const rounded = (value) => ROUNDED.format(value);

/** The local share, rounded down so that 100 % means all. Empty without statements. @param {Statements} statements */
export const share = ({ local, remote }) => (local + remote === 0 ? '' : `${Math.floor((100 * local) / (local + remote))} %`);

/** @param {number} value @param {string} noun */
export const counted = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;

/** @param {number | null | undefined} value @param {[number, string][]} units the largest first */
function scaled(value, units) {
  if (value == null) {
    return '?';
  }
  const [size, unit] = units.find(([least]) => value >= least) ?? units[units.length - 1];
  return `${value / size >= 100 ? count(value / size) : rounded(value / size)} ${unit}`;
}

/** @param {number | null | undefined} millis */
export const duration = (millis) =>
  scaled(millis, [
    [86_400_000, 'd'],
    [3_600_000, 'h'],
    [60_000, 'min'],
    [1000, 's'],
    [1, 'ms'],
  ]);

/** @param {number | null | undefined} size */
export const bytes = (size) =>
  scaled(size == null ? size : Math.round(size), [
    [2 ** 40, 'TiB'],
    [2 ** 30, 'GiB'],
    [2 ** 20, 'MiB'],
    [2 ** 10, 'KiB'],
    [1, 'B'],
  ]);

/** @param {number} millis since 1970 */
export const moment = (millis) => `${new Date(millis).toISOString().replace('T', ' ').slice(0, -1)} UTC`;

/** @param {number} millis since 1970 */
export const clock = (millis) => `${new Date(millis).toISOString().slice(11, 19)} UTC`;

/** A word that a shell takes as it is. @param {string} word */
export const shellWord = (word) => (/^[\w./:@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/**
 * Where a formula could begin. Spreadsheets may trim a cell, accept the full-width forms of the signs, and in some countries split
 * at semicolons, inside our quotes.
 */
const FORMULA = /(?<=^|[;\t\r\n])(?=[\p{Cc}\p{Z}"]{0,64}[-=+@\uFF0D\uFF1D\uFF0B\uFF20]|[\p{Cc}\p{Z}"]{65})/gu;

/** @param {string | null} text @param {boolean} isNumber */
function cell(text, isNumber) {
  if (text === null || (isNumber && /^-?[\d.]+(e[-+]\d+)?$/.test(text))) {
    return text ?? '';
  }
  return `"${text.replaceAll(FORMULA, "'").replaceAll('"', '""')}"`;
}

/** A file in which a spreadsheet runs no formula. The byte order mark tells it the encoding. @param {SqlResult} result */
export function csv({ columns, rows }) {
  const header = columns.map((column) => cell(column.name, false));
  const lines = rows.map((row) => row.map((text, i) => cell(text, columns[i].isNumber)));
  return `\uFEFF${[header, ...lines].map((line) => `${line.join(',')}\r\n`).join('')}`;
}
