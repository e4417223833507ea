/** @import {Service} from '../types.js' */
import {joinAddress} from '../route.js';
import {t} from '../text.js';

/**
 * The sentence about what was done to an instance, or without an address to all of a service.
 * @param {keyof import('../text.js').Texts} key @param {{service: Service, ip?: string, port?: number | string}} place
 */
export const instanceReport = (key, place) =>
  t(key, joinAddress(place) ?? t('everyInstance'), place.service.serviceName);
