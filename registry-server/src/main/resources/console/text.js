// Texts and formats in the chosen language.
/** @typedef {typeof import('./lang/en.js').default} Texts */
import {serverNow} from './clock.js';
import {redraw} from './route.js';

const KEY = 'registry.language';
const UNITS = /** @type {const} */ ([
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
]);

export let language = (localStorage.getItem(KEY) ?? navigator.language).startsWith('zh') ? 'zh' : 'en';
let {texts, numbers, clock, calendar, relative} = await load(language);

/** @param {string} name */
async function load(name) {
  /** @type {Record<string, string>} */
  const texts = (await import(`./lang/${name}.js`)).default;
  document.documentElement.lang = name === 'zh' ? 'zh-CN' : 'en';
  return {
    texts,
    numbers: new Intl.NumberFormat(name),
    clock: new Intl.DateTimeFormat(name, {timeStyle: 'medium', hourCycle: 'h23'}),
    calendar: new Intl.DateTimeFormat(name, {dateStyle: 'medium', timeStyle: 'medium', hourCycle: 'h23'}),
    relative: new Intl.RelativeTimeFormat(name),
  };
}

/** There is no reload, which would lose unsaved edits. So no module may keep a translated text. */
export async function switchLanguage() {
  const other = language === 'zh' ? 'en' : 'zh';
  ({texts, numbers, clock, calendar, relative} = await load(other));
  language = other;
  localStorage.setItem(KEY, other);
  redraw();
}

/** Returns a text with `{0}`, `{1}` replaced. @param {keyof Texts} key @param {...(string | number)} values */
export function t(key, ...values) {
  return (texts[key] ?? key).replace(/\{(\d)\}/g, (_, index) => {
    const value = values[index] ?? '';
    return typeof value === 'number' ? count(value) : value;
  });
}

/** Translates a value of the API, if it is known. @param {string} family */
export function term(family, value = '', otherwise = value) {
  return texts[`${family}.${value}`] ?? otherwise;
}

/** Returns the values of the API that have a text, each with it. @param {string} family */
export const terms = family =>
  Object.entries(texts).flatMap(([key, text]) =>
    key.startsWith(`${family}.`) ? [[key.slice(family.length + 1), text]] : [],
  );

/** @param {number} value */
export function count(value) {
  return numbers.format(value);
}

/** @param {number} millis */
export function time(millis) {
  const date = new Date(millis);
  if (Number.isNaN(date.getTime())) return '?';
  return (date.toDateString() === new Date(serverNow()).toDateString() ? clock : calendar).format(date);
}

/** Returns "5 minutes ago" or "in 2 hours". @param {number} millis */
export function fromNow(millis) {
  const distance = millis - serverNow();
  const unit = UNITS.find(([, size]) => Math.abs(distance) >= size);
  if (unit) return relative.format(Math.trunc(distance / unit[1]), unit[0]);
  return t(distance > 5000 ? 'shortly' : 'justNow');
}

/** @param {number} millis */
export const minuteOf = millis => clock.format(millis).slice(0, -3);

/** Returns the two largest units, as in "3 d 4 h". @param {number} millis */
export function duration(millis) {
  const minutes = Math.max(0, Math.floor(millis / 60_000));
  const hours = Math.floor(minutes / 60);
  if (hours >= 24) return t('daysAndHours', Math.floor(hours / 24), hours % 24);
  return hours ? t('hoursAndMinutes', hours, minutes % 60) : t('minutesOnly', minutes);
}

/** Returns the value of a `datetime-local` field, or nothing for an invalid time. @param {number} millis */
export function localTime(millis) {
  return new Date(millis - new Date(millis).getTimezoneOffset() * 60_000).toJSON()?.slice(0, 19) ?? '';
}

/** Returns nothing for a threshold that is off. @param {number} [share] */
export const percent = (share = -1) => (share < 0 ? '' : String(Number((share * 100).toPrecision(7))));
