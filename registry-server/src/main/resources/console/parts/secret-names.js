// The class Secrets reads these two patterns too, so they must mean the same in Java. Both ignore case.

/** What the key of a secret contains. */
export const NAME =
  /pass(?:word|wd|phrase)|(?<!by|com)pass\b|pwd|authorization(?![\w.-])|secret|token(?!iz|s(?<=max[\w-]{0,30}))|(?<!allow-?)credential|(?:api|access|private|encrypt(?:ion)?|sign(?:ing)?|mch|aes)[-_.]?key|密码|密钥/;

/** Right after a name, this makes the key a setting about a secret. */
export const HARMLESS = /[-_.]?(?:ttl|timeout|expir(?:e|y|ation)|validity|(?:min|max)?[-_.]?length|enabled)/;
