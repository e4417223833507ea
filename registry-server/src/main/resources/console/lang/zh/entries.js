export default {
  'configurationTab.configuration': '配置项',
  'configurationTab.deleted': '已删除',
  'configurationTab.rewind': '按时间点恢复',
  'configurationTab.compare': '对比',
  'configurationTab.namespaces': '命名空间',
};
