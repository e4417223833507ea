// The types of configuration entries, by the server's rules.
export const TYPES = ['text', 'yaml', 'properties', 'json', 'xml', 'html', 'toml'];

const CHECKED = ['yaml', 'properties', 'json', 'xml'];
const EXTENSIONS = new Map([
  ['yml', 'yaml'],
  ['htm', 'html'],
]);

/** @param {string} dataId */
export function typeByExtension(dataId) {
  const extension = /\.(\w+)$/.exec(dataId)?.[1]?.toLowerCase() ?? '';
  return TYPES.includes(extension) ? extension : (EXTENSIONS.get(extension) ?? 'text');
}

/** Clients that name no type store plain text, so then the extension decides. @param {string} type @param {string} dataId */
export const formatOf = (type, dataId) => (type !== 'text' && TYPES.includes(type) ? type : typeByExtension(dataId));

/** @param {string} format */
export const hasSyntaxCheck = format => CHECKED.includes(format);
