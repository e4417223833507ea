export default {
  // Configuration
  configurationLead: '应用读取和监听的配置。',
  dataId: 'Data ID',
  text: '内容',
  modified: '修改时间',
  openByName: '如需打开单个配置，请输入完整的 Data ID 和分组。',
  changedAt: '修改于 {0}',
  changes: '变更记录',
  listeners: '监听者',
  noEntry: '该配置不存在。',
  unchanged: '内容没有变化。',
  createEntryEffect: '在命名空间 {0} 中创建配置；已存在则不会覆盖。',
  saveEntryEffect: '监听者将立即收到此变更。若配置在此期间已被修改，则不会保存。',
  removeEntryEffect: '监听者将立即失去此配置。服务器不保留副本，只能在本页面撤销。',
};
