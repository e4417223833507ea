// Dubbo's names, in the forms that the server's class Dubbo knows.

const INTERFACE = /^(?:providers|consumers):(?:(?:[\w.]+\.)?[A-Z][\w$]*:[^:]*:[^:]*|[\w.]+\.[A-Z][\w$]*(?::[^:]+)?)$/;

/** @param {string} serviceName */
export const isInterface = serviceName => INTERFACE.test(serviceName);

/** Nobody calls the instances of such a service. @param {string} serviceName */
export const isConsumerRecord = serviceName => serviceName.startsWith('consumers:') && isInterface(serviceName);

/** The same for all spellings of an interface, with its version and group. @param {string} serviceName */
export const canonical = serviceName =>
  isInterface(serviceName) ? serviceName.split(':').filter(Boolean).join(':') : serviceName;

/** An interface loses its package, since it is the end that tells it from others. @param {string} serviceName */
export const shortName = serviceName =>
  isInterface(serviceName)
    ? canonical(serviceName)
        .replace(/:[^:]*\./, ':')
        .replace(/^providers:/, '')
    : serviceName;

const DEFINITION = /^(?:[\w.]+\.)?[A-Z][\w$]*:[^:]*:[^:]*:(?:provider|consumer):[^:]+$/;
const DEFINITION_ELSEWHERE = /^[\w.]+\.[A-Z][\w$]*:[^:]*:[^:]*:(?:provider|consumer):[^:]+$/;

/** @param {string} groupName @param {string} dataId */
export const isDefinition = (groupName, dataId) =>
  (groupName === 'dubbo' ? DEFINITION : DEFINITION_ELSEWHERE).test(dataId);

/** @param {string} dataId */
export const isRule = dataId => /.\.(?:configurators|(?:condition|tag|script)-router|MESHAPPRULE)$/.test(dataId);
