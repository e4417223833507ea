'use strict';

// Registers with eureka-js-client and follows the deltas. Argument: the server's port.

const readline = require('readline');
const { Eureka } = require('eureka-js-client');

const print = (...words) => process.stdout.write(words.map(encodeURIComponent).join(' ') + '\n');
const ignore = () => {};
const client = new Eureka({
  shouldUseDelta: true,
  logger: { debug: ignore, info: ignore, warn: console.error, error: console.error },
  instance: {
    app: 'node-shop',
    hostName: 'localhost',
    ipAddr: '127.0.0.1',
    vipAddress: 'shop.example.test',
    port: { $: 8080, '@enabled': true },
    dataCenterInfo: { '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo', name: 'MyOwn' },
  },
  eureka: { host: '127.0.0.1', port: Number(process.argv[2]), heartbeatInterval: 500, registryFetchInterval: 500 },
});
const done = error => (error ? print('failed', error.message) : print('ok'));

client.start(done);
readline.createInterface({ input: process.stdin }).on('line', line => {
  const [command, vip] = line.split(' ');
  if (command === 'stop') {
    client.stop(done);
  } else {
    print('ok', ...(client.cache.vip[vip] ?? []).map(instance => instance.hostName));
  }
});
