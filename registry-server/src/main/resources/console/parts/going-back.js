// Brings an earlier text back so that it reaches Nacos clients. Once a listener of nacos-client has thrown, it is not
// called for the text that it had before. So where that may be the case, that text is first written with an empty line
// in front. The commands do the same in GoingBack.java.
/** @import {Call, Result} from '../types.js' */
/** @import {Entry, Key, Listeners} from '../types/entry.js' */
import {get, send} from '../api.js';
import {html, nothing} from '../lit.js';
import {t} from '../text.js';
import {entryKey, followListeners, isCiphertext, outcomesOf, publish, shareOf} from './editor.js';
import {typeByExtension} from './formats.js';

const GRAY = 'admin/cs/config/gray';
/** In other formats, an empty line may change the meaning. */
const PADDED = ['yaml', 'properties', 'json'];
const DELIVERY_MILLIS = 10_000;
const INTERVAL_MILLIS = 200;

/** @typedef {{content: string, type: string, encryptedDataKey?: string, decrypted?: true}} Earlier */

/** @param {Listeners | undefined} listeners @param {Entry} present @param {Earlier} earlier */
function needsTwoWrites(listeners, present, earlier) {
  const {retryingClients = 0, undecidedClients = 0} = outcomesOf(listeners, present.grayName) ?? {};
  return (
    retryingClients + undecidedClients > 0 &&
    PADDED.includes(earlier.type === 'text' ? typeByExtension(present.dataId) : earlier.type) &&
    earlier.content !== present.content &&
    !isCiphertext(present) &&
    !isCiphertext(earlier)
  );
}

/** For the dialog. @param {Entry | null} present An entry or a release. @param {Earlier | null | undefined} earlier */
export const twoWritesHint = (present, earlier) =>
  present && earlier && needsTwoWrites(followListeners(present).data, present, earlier)
    ? html`<p>${t('twoWrites')}</p>`
    : nothing;

/** @param {Key} key */
const readListeners = async key =>
  (await get('admin/cs/config/listeners', {...entryKey(key), grayName: key.grayName, states: true})).data;

/** @param {Key} key @returns {Promise<Result<Entry | undefined>>} */
async function readText(key) {
  const params = {...entryKey(key), grayName: key.grayName, consistent: true};
  if (!key.grayName) return get('admin/cs/config', params);
  const {data, failure} = await get(GRAY, params);
  return {data: data?.[0], failure};
}

/** A long poll is not listed while its client takes the text, so this counts them too. @param {Entry} written @param {number} total */
async function awaitDelivery(written, total) {
  for (const end = Date.now() + DELIVERY_MILLIS; Date.now() < end;) {
    await new Promise(resolve => setTimeout(resolve, INTERVAL_MILLIS));
    const data = await readListeners(written);
    const share = shareOf(data, written.grayName);
    const known = written.grayName
      ? data?.listeners.pageItems.every(row => row.md5 === written.md5)
      : data?.md5 === written.md5;
    if (known && !share.behind && share.total >= total) return;
  }
}

/**
 * Adds the first write to a call that replaces `present` by an earlier text, if that proves necessary when it is sent.
 * @param {Call} call With a `casMd5`. @param {Entry | null} present An entry or a release.
 * @param {Earlier | null | undefined} earlier
 * @param {(call: Call) => Promise<Call>} [afterwards] May replace the call once the first write is made.
 * @returns {Call}
 */
export function goingBack(call, present, earlier, afterwards) {
  if (!present || !earlier) return call;
  const prepare = async () => {
    const listeners = await readListeners(present);
    if (!needsTwoWrites(listeners, present, earlier)) return {data: call};
    const {grayName} = present;
    const content = earlier.content.replace(/^\uFEFF?/, '$&\n');
    const params = {content, casMd5: call.params.casMd5, message: call.params.message};
    const first = await send(
      grayName
        ? {method: 'PUT', path: GRAY, params: {...entryKey(present), grayName, ...params}}
        : publish(present, {...params, type: earlier.type}),
    );
    // After a conflict, the condition of the call fails too.
    if (first.failure) return {data: call};
    const {data: written, failure} = await readText(present);
    if (written?.content !== content) return {failure: failure ?? {status: 409, message: t('conflict')}};
    await awaitDelivery(written, shareOf(listeners, grayName).total);
    const second = {...call, params: {...call.params, casMd5: written.md5}};
    return {data: afterwards ? await afterwards(second) : second};
  };
  return {...call, prepare};
}
