// Code that reads an entry and follows its changes, for each kind of client.
/** @import {Row} from '../types/entries.js' */
import {openDialog} from '../action.js';
import {html, nothing, render} from '../lit.js';
import {once} from '../live.js';
import {redraw} from '../route.js';
import {t} from '../text.js';
import {button, copyable} from '../ui.js';
import {fullName} from './editor.js';

/**
 * The server allows no character in a name that would need an escape.
 * @typedef {{host: string, port: string, namespace: string, group: string, dataId: string, type: string,
 *   login: boolean}} Target The namespace is empty for the default one, which clients spell differently.
 */

/** @returns {{name: string, needs?: string, code: (target: Target) => string}[]} */
const clients = () => [
  {name: 'Spring Cloud Alibaba', needs: 'com.alibaba.cloud:spring-cloud-starter-alibaba-nacos-config', code: alibaba},
  {name: 'nacos-client', needs: 'com.alibaba.nacos:nacos-client', code: nacosClient},
  {name: t('example.starter'), needs: 'io.registry:registry-spring-boot-starter', code: starter},
  {name: t('example.java'), needs: 'io.registry:registry-client', code: javaClient},
  {name: 'Go', needs: 'github.com/nacos-group/nacos-sdk-go/v2', code: go},
  {name: 'Python', needs: 'nacos-sdk-python', code: python},
  {name: 'Node.js', needs: 'nacos (npm)', code: node},
  {name: 'curl', code: curl},
];

/** The next dialog opens with the same client. */
let chosen = 0;

/** @param {Row} entry */
export function showExamples(entry) {
  const dialog = openDialog(t('example.title'));
  const {namespaceId, groupName: group, dataId, type} = entry;
  const [host, port] = [location.hostname, location.port || (location.protocol === 'https:' ? '443' : '80')];
  const namespace = namespaceId === 'public' ? '' : namespaceId;

  /** @param {number} index */
  function choose(index) {
    chosen = index;
    redraw();
  }

  function draw() {
    const login = once('admin/core/access/mode').data?.clients !== 'open';
    const client = clients()[chosen];
    render(
      html`<form>
        <h2>${t('example.title')} <span>${fullName(entry)}</span></h2>
        <div class="clients" role="group" aria-label=${t('example.client')}>
          ${clients().map(
            ({name}, index) =>
              html`<button
                type="button"
                aria-pressed=${index === chosen}
                ?autofocus=${index === chosen}
                @click=${() => choose(index)}
              >
                ${name}
              </button>`,
          )}
        </div>
        <p>${client?.needs && t('example.needs', client.needs)} ${login ? t('example.login') : nothing}</p>
        ${client && copyable(client.code({host, port, namespace, group, dataId, type, login}))}
        <p class="footnote">${t('example.address')}</p>
        <div class="tools">${button(t('close'), () => dialog.close())}</div>
      </form>`,
      dialog,
    );
  }
  dialog.setAttribute('closedby', 'any');
  dialog.addEventListener('draw', draw);
  draw();
}

/** Joins lines, without those that do not apply. @param {...(string | false)} all */
const lines = (...all) => all.filter(Boolean).join('\n');

/** @param {Target} target */
const alibaba = ({host, port, namespace, group, dataId, type, login}) =>
  lines(
    '# application.properties',
    `spring.cloud.nacos.server-addr=${host}:${port}`,
    login && 'spring.cloud.nacos.username=USER\nspring.cloud.nacos.password=PASSWORD',
    namespace && `spring.cloud.nacos.config.namespace=${namespace}`,
    // It takes the format from the name, and never from the entry's type.
    !dataId.includes('.') &&
      ['yaml', 'json', 'xml'].includes(type) &&
      `spring.cloud.nacos.config.file-extension=${type}`,
    `spring.config.import=nacos:${dataId}?group=${group}`,
  );

/** @param {Target} target */
const starter = ({host, port, namespace, group, dataId, login}) =>
  lines(
    '# application.properties',
    `registry.client.server-addr=${host}:${port}`,
    login && 'registry.client.username=USER\nregistry.client.password=PASSWORD',
    namespace && `registry.client.namespace=${namespace}`,
    `spring.config.import=registry:${dataId}?group=${group}`,
  );

/** @param {Target} target */
const nacosClient = ({host, port, namespace, group, dataId, login}) =>
  lines(
    `import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import java.util.Properties;

public class Example {
    public static void main(String[] args) throws Exception {
        Properties settings = new Properties();
        settings.put("serverAddr", "${host}:${port}");`,
    login && '        settings.put("username", "USER");\n        settings.put("password", "PASSWORD");',
    namespace && `        settings.put("namespace", "${namespace}");`,
    `        ConfigService config = NacosFactory.createConfigService(settings);
        AbstractListener listener = new AbstractListener() {
            @Override
            public void receiveConfigInfo(String text) {
                System.out.println(text);
            }
        };
        System.out.println(config.getConfigAndSignListener("${dataId}", "${group}", 3000, listener));
        Thread.currentThread().join();
    }
}`,
  );

/** @param {Target} target */
const javaClient = ({host, port, namespace, group, dataId, login}) =>
  lines(
    `import io.registry.api.ConfigService;
import io.registry.api.model.Config;
import io.registry.client.RegistryClient;

public class Example {
    public static void main(String[] args) throws Exception {
        ConfigService config = RegistryClient.builder()
                .serverAddr("${host}:${port}")`,
    login && '                .credentials("USER", "PASSWORD")',
    namespace && `                .namespace("${namespace}")`,
    `                .buildConfig();
        config.subscribe("${dataId}", "${group}",
                now -> System.out.println(now.map(Config::text).orElse("absent")));
        Thread.currentThread().join();
    }
}`,
  );

/** @param {Target} target */
const go = ({host, port, namespace, group, dataId, login}) =>
  lines(
    `package main

import (
\t"fmt"
\t"log"

\t"github.com/nacos-group/nacos-sdk-go/v2/clients"
\t"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
\t"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

func main() {
\tsettings := constant.NewClientConfig()`,
    login && '\tsettings.Username, settings.Password = "USER", "PASSWORD"',
    namespace && `\tsettings.NamespaceId = "${namespace}"`,
    `\tconfig, err := clients.NewConfigClient(vo.NacosClientParam{
\t\tClientConfig:  settings,
\t\tServerConfigs: []constant.ServerConfig{*constant.NewServerConfig("${host}", ${port})},
\t})
\tif err != nil {
\t\tlog.Fatal(err)
\t}
\tentry := vo.ConfigParam{DataId: "${dataId}", Group: "${group}"}
\ttext, err := config.GetConfig(entry)
\tif err != nil {
\t\tlog.Fatal(err)
\t}
\tfmt.Println(text)
\tentry.OnChange = func(namespace, group, dataId, text string) { fmt.Println(text) }
\tif err := config.ListenConfig(entry); err != nil {
\t\tlog.Fatal(err)
\t}
\tselect {}
}`,
  );

/** @param {Target} target */
const python = ({host, port, namespace, group, dataId, login}) =>
  lines(
    `import asyncio
from v2.nacos import ClientConfigBuilder, ConfigParam, NacosConfigService

async def changed(namespace, group, data_id, text):
    print(text)

async def main():
    settings = ClientConfigBuilder().server_address("${host}:${port}")`,
    login && '    settings.username("USER").password("PASSWORD")',
    namespace && `    settings.namespace_id("${namespace}")`,
    `    config = await NacosConfigService.create_config_service(settings.build())
    print(await config.get_config(ConfigParam(data_id="${dataId}", group="${group}")))
    await config.add_listener("${dataId}", "${group}", changed)
    await asyncio.Event().wait()

asyncio.run(main())`,
  );

/** @param {Target} target */
const node = ({host, port, namespace, group, dataId, login}) =>
  lines(
    `const {NacosConfigClient} = require('nacos');

const config = new NacosConfigClient({
  serverAddr: '${host}:${port}',`,
    login && "  username: 'USER',\n  password: 'PASSWORD',",
    namespace && `  namespace: '${namespace}',`,
    `});
config.subscribe({dataId: '${dataId}', group: '${group}'}, text => console.log(text));`,
  );

/** The first version of the API returns the bare text. @param {Target} target */
function curl({namespace, group, dataId, login}) {
  const url = new URL('v1/cs/configs', location.href);
  return `curl ${login ? '-u USER:PASSWORD ' : ''}'${url}?dataId=${dataId}&group=${group}${namespace && `&tenant=${namespace}`}'`;
}
