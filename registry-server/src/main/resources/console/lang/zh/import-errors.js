// The server words the errors of an archive in English, as "what: found (expected: rule)". A phrase that is not listed
// here stays as it is.

/** Longer phrases come before those that they contain. @type {[RegExp, string][]} */
const PHRASES = [
  [/^file: /, '文件：'],
  [/^entries in the archive: /, '压缩包中的配置数：'],
  [/^files in the archive: /, '压缩包中的文件数：'],
  [/^unpacked bytes of the archive: /, '解压后的字节数：'],
  [/^configuration entries: (\d+) and (\d+) more/, '配置数：已有 $1 个，另需 $2 个'],
  [/truncated or of another format/, '不完整，或不是 zip 格式'],
  [/an intact zip archive/, '完好的 zip 压缩包'],
  [/a zip archive/, 'zip 压缩包'],
  [/; for a SQL dump see /, '；SQL 转储请参阅 '],
  [/no entry(?= \()/, '其中没有配置'],
  [/files named group\/dataId/, '按 group/dataId 命名的文件'],
  [/ and listed in (\S+)(?=\))/, '，且列在 $1 中'],
  [/damaged(?= \()/, '已损坏'],
  [/encrypted \(expected: an archive without a password/, '已加密 (expected: 没有密码的压缩包'],
  [/compression method (\d+) \(expected: deflate or none/, '压缩方式 $1 (expected: deflate 或不压缩'],
  [/twice in the archive \(expected: once/, '在压缩包中出现两次 (expected: 只出现一次'],
  [
    /exports in (.+) and (.+) \(expected: one export for each import/,
    '$1 和 $2 中各有一份导出 (expected: 每次导入一份',
  ],
  [/has both (.+) and (.+)(?= \()/, '同时包含 $1 和 $2'],
  [/unreadable at byte (\d+) \(expected: text in UTF-8/, '第 $1 字节处无法读取 (expected: UTF-8 文本'],
  [/a line is too long/, '某一行过长'],
  [
    /one item of plain fields for each entry, with group and dataId/,
    '每个配置一项，含 group 和 dataId，字段均为简单值',
  ],
  [/: line (\d+)/, '：第 $1 行'],
  [/Param '(\w+)' is illegal, illegal characters should not appear in the param\. It is /, '$1 含有非法字符：'],
  [/Param '(\w+)' is illegal, the param length should not exceed (\d+)\. It has /, '$1 的长度不能超过 $2，实际为 '],
  [/^content is blank .*/s, '内容为空'],
  [/^content: (\d+) bytes( as a JSON string)?/, '内容：$1 字节'],
  [/letters, digits, -, _, : and \./, '字母、数字以及 - _ : .'],
  [/; split it by group or dataId/, '；请按 group 或 dataId 拆分'],
  [/more than (\d+)/, '超过 $1'],
  [/at most that/, '不超过此数'],
  [/at most (\d+) characters/, '最多 $1 个字符'],
  [/at most (\d+)/, '最多 $1'],
  [/ \(expected: (.*)\)$/, '（应为：$1）'],
];

/** @param {string} message */
export const inChinese = message => PHRASES.reduce((text, [phrase, words]) => text.replace(phrase, words), message);
