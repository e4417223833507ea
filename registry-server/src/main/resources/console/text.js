// Texts and formats in the chosen language.
/** @typedef {typeof import('./lang/en.js').default} Texts */

const KEY = 'registry.language';

export const language = (localStorage.getItem(KEY) ?? navigator.language).startsWith('zh') ? 'zh' : 'en';

/** @type {Record<string, string>} */
const texts = (await import(`./lang/${language}.js`)).default;
const numbers = new Intl.NumberFormat(language);
const clock = new Intl.DateTimeFormat(language, {timeStyle: 'medium', hourCycle: 'h23'});
const calendar = new Intl.DateTimeFormat(language, {dateStyle: 'medium', timeStyle: 'medium', hourCycle: 'h23'});

document.documentElement.lang = language === 'zh' ? 'zh-CN' : 'en';

export function switchLanguage() {
  localStorage.setItem(KEY, language === 'zh' ? 'en' : 'zh');
  location.reload();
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

/** @param {number} value */
export function count(value) {
  return numbers.format(value);
}

/** @param {number} millis */
export function time(millis) {
  const date = new Date(millis);
  if (Number.isNaN(date.getTime())) return '?';
  return (date.toDateString() === new Date().toDateString() ? clock : calendar).format(date);
}
