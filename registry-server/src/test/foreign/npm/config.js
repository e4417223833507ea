'use strict';

// The counterpart of ConfigDriver for Node. Argument: the server's address.

const readline = require('readline');
const { NacosConfigClient } = require('nacos');

const print = (...words) => process.stdout.write(words.map(encodeURIComponent).join(' ') + '\n');
const client = new NacosConfigClient({ serverAddr: process.argv[2], cacheDir: process.cwd() });
const commands = {
  get: (dataId, group) => client.getConfig(dataId, group),
  publish: (dataId, group, text) => client.publishSingle(dataId, group, text),
  remove: (dataId, group) => client.remove(dataId, group),
  listen: (dataId, group) => Boolean(client.subscribe({ dataId, group }, text => print('event', dataId, text))),
};

(async () => {
  print('ok');
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [command, ...words] = line.split(' ').map(word => decodeURIComponent(word.replace(/\+/g, ' ')));
    try {
      print('ok', await commands[command](...words));
    } catch (error) {
      print('failed', error);
    }
  }
  process.exit(0);
})();
