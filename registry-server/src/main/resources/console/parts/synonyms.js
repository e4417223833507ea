// Lets a search of the history find the words that its rows show.
import {t, term, terms} from '../text.js';
import {BUTTONS, BY_OPERATOR, REQUESTS, SEGMENTS, callName, kindOf} from './calls.js';

const SYNONYMS_MAX = 100;

/** Tells the server which recorded texts the words of a search stand for, since it knows no translation. */
export function synonyms(search = '') {
  const calls = ['POST', 'PUT', 'DELETE', 'GET'].flatMap(method =>
    SEGMENTS.map(({segment}) => `${method} */${segment}`),
  );
  const labels = [
    ['*|DELETE *', `${t('remove')} ${t('verb.DELETE')}`],
    [`gone|*|${BY_OPERATOR}`, t('cause.operator')],
    ...BUTTONS.map(([text, call, name, value]) => [`*|${call}*|*${name}=${value}*`, t(text)]),
    ...terms('kind').map(([kind, label]) => [`${kind}|*`, label]),
    ...terms('cause').map(([cause, label]) => [`*|${cause}*`, label]),
    ...terms('param').map(([name, label]) => [`*|*|*${name}*`, label]),
    ['started|*', `${t('firstStart')} ${t('restart')}`],
    ['stopped|*', t('orderlyStop')],
    ...[...Object.keys(REQUESTS), ...calls].map(call => [
      `*|${call}*`,
      `${callName(call)} ${term('also', kindOf(call), '')}`,
    ]),
  ];
  /** A few Latin letters occur in too many words. @param {string} label @param {string} word */
  const has = (label, word) => (/^\w{1,3}$/.test(word) ? label.split(/\W/) : label).includes(word);
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  return words
    .flatMap(word =>
      labels
        .filter(([, label = '']) => has(label.toLowerCase(), word))
        .slice(0, SYNONYMS_MAX / words.length)
        .map(([pattern]) => `${word} ${pattern}`),
    )
    .join('\n');
}
