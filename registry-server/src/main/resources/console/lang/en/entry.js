export default {
  // Configuration
  configurationLead: 'Texts that applications read and listen to.',
  dataId: 'Data ID',
  text: 'Text',
  modified: 'Changed',
  openByName: 'To open one entry, enter its exact data ID and group.',
  changedAt: 'changed {0}',
  changes: 'Changes',
  listeners: 'Listeners',
  noEntry: 'This entry does not exist.',
  unchanged: 'The text is unchanged.',
  createEntryEffect: 'Creates the entry in the namespace {0}, unless it exists.',
  saveEntryEffect: 'Listeners get this change at once. If the entry has changed meanwhile, nothing is saved.',
  removeEntryEffect: 'Listeners lose the text at once. The server keeps no copy; only this page can undo it.',
};
