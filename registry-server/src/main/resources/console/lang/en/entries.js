export default {
  'configurationTab.configuration': 'Entries',
  'configurationTab.deleted': 'Deleted',
  'configurationTab.rewind': 'Point in time',
  'configurationTab.compare': 'Compare',
  'configurationTab.namespaces': 'Namespaces',
};
