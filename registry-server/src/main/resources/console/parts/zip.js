// Packs files into a zip archive without compression, so that loose files take the way of any other import.

const CRC_TABLE = Array.from({length: 256}, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1;
  return crc;
});

/** @param {Uint8Array} bytes */
const crc32 = bytes => ~bytes.reduce((crc, byte) => (CRC_TABLE[(crc ^ byte) & 255] ?? 0) ^ (crc >>> 8), -1);

/** Little-endian fields of 16 bits. @param {number[]} fields */
const shorts = (...fields) => new Uint8Array(fields.flatMap(field => [field, field >>> 8]));

/** A field of 32 bits. @param {number} field */
const long = field => [field, field >>> 16];

/** @typedef {{name: string, bytes: Uint8Array<ArrayBuffer>}} Member */

/** @param {Member[]} members @param {string} fileName */
export function zip(members, fileName) {
  const contents = [];
  const directory = [];
  let offset = 0;
  for (const {name, bytes} of members) {
    const path = new TextEncoder().encode(name);
    const size = long(bytes.length);
    // Version 2.0, names in UTF-8, stored, and the first day of 1980.
    const header = [20, 0x800, 0, 0, 0x21, ...long(crc32(bytes)), ...size, ...size, path.length, 0];
    const local = shorts(...long(0x04034b50), ...header);
    contents.push(local, path, bytes);
    directory.push(shorts(...long(0x02014b50), 20, ...header, 0, 0, 0, ...long(0), ...long(offset)), path);
    offset += local.length + path.length + bytes.length;
  }
  const {length} = members;
  const end = shorts(...long(0x06054b50), 0, 0, length, length, ...long(new Blob(directory).size), ...long(offset), 0);
  return new File([...contents, ...directory, end], fileName);
}
