// A sentence for each `ErrorCode` and each `Fault` of the server. {detail} stands for the server's own words.
export default {
  errorDetail: 'Details: {0}',
  serversWords: "The server's words",
  seeServersWords: "see the server's words",

  // Changes of permissions
  permissionGranted: 'The role {0} now has "{1}" on {2}.',
  permissionRevoked: 'The role {0} no longer has "{1}" on {2}.',
  userRemoved: 'The user {0} was removed.',
  roleRemoved: 'The role {0} was removed.',
  roleTakenFromUser: '{0} no longer has the role {1}.',

  // No answer of the server
  'error.no-answer': 'The server did not answer.',
  'error.proxy-error': 'A proxy answered with status {status} in place of the server.',
  'error.proxy-login': 'A proxy answered in place of the server. Reload the page to log in to it.',

  // By the status, or by the error code
  'error.other': 'The operation failed. {detail}',
  'error.too-large': 'The request is too large for the server. {detail}',
  'error.invalid-parameter': 'The server does not accept this input. {detail}',
  'error.missing-parameter': 'A required value is missing. {detail}',
  'error.weight': 'A weight must be a number from 0 to 10000.',
  'error.metadata': 'The metadata cannot be read. {detail}',
  'error.instance': 'The settings of this instance are not valid. {detail}',
  'error.kind-mismatch':
    'A service cannot have both ephemeral and persistent instances, and this one has those of the other kind.',
  'error.instance-not-found': 'This instance is not registered, or no longer.',
  'error.not-found': 'This does not exist, or no longer. {detail}',
  'error.service-not-found': 'This service does not exist, or no longer.',
  'error.service-exists': 'A service of this name exists already in this group.',
  'error.service-not-empty': 'The service still has instances. Remove them first.',
  'error.selector': 'The type of this selector is unknown.',
  'error.health-check-working':
    'A health check decides the health of this instance. Switch the check off to set it by hand.',
  'error.namespace-not-found': 'This namespace does not exist, or no longer.',
  'error.namespace-exists': 'A namespace with this id exists already.',
  'error.namespace-in-use': 'The namespace cannot be deleted. {detail}',
  'error.illegal-state': 'This is not possible at present. {detail}',
  'error.unregistered': 'The client is no longer connected.',
  'error.over-limit': 'A limit of the server is reached. {detail}',
  'error.overloaded': 'The server is busy. Try again in a moment. {detail}',
  'error.not-ready': 'This member cannot serve at present. Try again in a moment, or use another member. {detail}',
  'error.forbidden': 'The server has denied this. {detail}',
  'error.unreachable': 'A member of the cluster that is needed for this does not answer. {detail}',
  'error.unsupported': 'The server does not support this. {detail}',
  'error.no-leader': 'This member has no contact with a leader, or has not caught up with it. See Cluster.',
  'error.storage': 'The disk of the server is full or has failed. {detail}',
  'error.internal': 'The server has met an internal error. Its log has the cause.',

  // Access
  'error.login-needed': 'This needs a login.',
  'error.lacks-permission': 'You lack the permission "{action}" on {resource}.',
  'error.not-allowed': 'You lack the permission for this.',
  'error.token-not-enough': 'An API token cannot change accounts or create tokens. Log in with a password.',
  'error.unknown-host':
    'Under this host name, the server answers only after a login. Log in, use its IP address, or add the name to registry.access.hosts.',
  'error.wrong-login': 'Wrong user name or password.',
  'error.too-many-logins': 'Too many logins have failed. Try again in {seconds} s.',
  'error.source-down': 'The login cannot be checked, because {source} is unavailable. {detail}',
  'error.source-off': '{source} is not set up on this server. {detail}',

  // Accounts
  'error.account-name':
    'The name of a user or role has at most 64 characters, and no blank, double quote or backslash.',
  'error.user-exists': 'The user {name} exists already.',
  'error.no-user': 'There is no user {name}.',
  'error.external-user': '{name} uses the company login, and has no password here.',
  'error.last-administrator': '{name} is the last local administrator. Give ROLE_ADMIN to another local user first.',
  'error.password': 'A password has 1 to 72 bytes. A Chinese character takes three.',
  'error.unsafe-password': 'Choose another password: neither "nacos" nor an API token.',
  'error.role-exists': 'The role {role} exists already.',
  'error.no-role': 'There is no role {role}.',
  'error.fixed-role':
    'The role {role} cannot be deleted, because it is built in or named in registry.access.group-roles.',
  'error.has-role': '{name} has the role {role} already.',
  'error.lacks-role': '{name} does not have the role {role}.',
  'error.role-of-group': '{name} has the role {role} through a group. Take the user out of that group instead.',
  'error.not-granted': 'The role {role} does not have this permission, or no longer. Nothing was revoked.',
  'error.token-name': 'The name of a token has at most 64 letters, digits, blanks, dots, hyphens and underscores.',
  'error.token-exists': '{user} has a token named "{name}" already.',

  // Changes of entries
  'error.dots-as-name': 'A data ID or a group cannot be "." or "..".',

  // The cluster
  'error.starting': 'This member is starting, and does not have its data yet. Try again in a moment.',
  'error.server-status':
    'This member has the status {status}, in which it does not serve this. Try again later, or use another member.',
  'error.not-written':
    'The cluster takes no changes at present. It has no leader, because a majority of its members does not answer. Start them, and try again.',
  'error.maybe-written':
    'The cluster has not confirmed the change in time, but may still make it. Check before you try again.',
  'error.member-busy': 'Another member is being added or removed. Try again afterwards.',
  'error.caller-busy': 'Too many requests of your user at your address are in progress. Try again in a moment.',
  'error.scans-busy': 'Searches and large lists of other callers are in progress. Try again in a moment.',
  'error.member-address': 'The address of a member is its host and HTTP port, such as 10.0.0.4:8848.',
  'error.member-exists': '{address} is a member already.',
  'error.members-full': 'A cluster has at most {max} members.',
  'error.member-old': '{address} runs an older version. Upgrade it to that of the other members first.',
  'error.member-used': '{address} belongs to a cluster, or once did. Start it with a new data directory.',
  'error.member-silent':
    '{address} does not answer on its Raft port {raft}. Start it with the secret and the name of this cluster. {detail}',
  'error.member-alias': 'The server at {address} calls itself {advertised}. Add it under that address.',
  'error.member-lost': '{address} has not found this cluster yet. Give it the addresses of the members, and try again.',
  'error.no-member': '{address} is no member of this cluster.',
  'error.member-down': 'The member {address} does not answer. Start it, or remove it. {detail}',
  'error.members-unchanged': 'The change of the members has failed. Look at the members, and try again. {detail}',
  'error.versions-differ': '{address} runs another version than this member. Upgrade all members first.',
  'error.standalone': 'This needs a cluster, and this server is no member of one.',
  'error.not-restored': 'The backup was not restored, or not completely. {detail}',
  'error.majority-needed':
    'The member cannot be removed: of the {left} that would stay, {answering} would answer, and a majority is {needed}.',
  betweenSentences: ' ',
  onlyBlanks: 'Enter more than blanks.',
  ssoFailed: 'Single sign-on failed. {0}',

  // Values
  'error.conflict': 'Nothing was saved: this has changed meanwhile, or already exists.',
  'error.bad-value': '"{value}" is not allowed as {parameter}. {detail}',
  'error.bad-parameter': 'The server does not accept this {parameter}. {detail}',
  'error.required': 'Enter the {parameter}.',
  'error.too-long': 'The {parameter} may have at most {max} characters.',
  'error.whole-number': 'The {parameter} must be a whole number.',
  'error.out-of-range': 'The {parameter} must be a whole number from {min} to {max}.',
  'error.too-many-items': 'At most {max} {parameter} can be sent at once.',
  'error.limit-reached':
    'A limit of this member is reached. Remove what is no longer needed, or raise the limit. {detail}',
  'error.memory-full':
    'The server has no memory left for this. Remove what is no longer needed, or give it a larger heap. {detail}',
  'error.busy': 'Too many requests of this kind are in progress. Try again in a moment. {detail}',
  'error.list-too-long': 'This list is too long to be shown. Narrow it with a filter. {detail}',
  'error.change-too-large': 'One change may have at most {max} bytes. Split it.',
  'error.too-many': 'The limit of {max} is reached. Remove some that are no longer needed.',

  // Names, which the forms check too
  'error.namespace-id': 'The id of a namespace has at most 64 characters: A to Z, a to z, digits, - and _.',
  'error.namespace-name': 'The name of a namespace has at most 256 characters, and none of @ # $ % ^ & *.',
  'error.service-name':
    'The name of a service has at most 512 characters, and no blank, Chinese character, @@, or @ at its start.',
  'error.group-name': 'A group has at most 128 characters: A to Z, a to z, digits and any of - _ : .',
  'error.cluster-name': 'The name of a cluster has at most 64 characters: A to Z, a to z, digits and -.',
  'error.host': 'Enter an IP address or a host name, without a port.',
  'error.port': 'A port is a whole number from 0 to 65535.',
  'error.data-id':
    'A data id cannot be "." or "..", and has at most 256 characters: A to Z, a to z, digits and any of - _ : .',
  'error.gray-name': 'The name of a gray release has at most 128 characters: letters, digits and any of - _ : .',
  'error.zone-name':
    'The name of a zone starts with a letter or digit, and has at most 64 characters: A to Z, a to z, digits and any of - _ : .',

  // Services and permissions
  'error.network': '"{value}" is no network. Write an IP address and a number of bits, such as 10.0.0.0/8.',
  'error.network-taken': 'The network {network} belongs to the zone {zone} already.',
  'error.ephemeral-instance': 'An ephemeral instance cannot be removed. Stop its application, or drain its address.',
  'error.no-client': 'This client is no longer connected, or has registered nothing.',
  'error.nothing-set': 'Set a weight, a state or metadata.',
  'error.too-many-addresses': 'The drain of a client covers at most {max} addresses. Drain by IP address instead.',
  'error.fixed-namespace': 'The namespace public can be neither changed nor deleted.',
  'error.namespace-not-empty': 'The namespace {id} is not empty, so it was not deleted. {detail}',
  'error.check-path':
    'The path "{value}" contains a blank or a control character. If the instance expects a blank, write %20.',
  'error.check-header-form':
    'Header number {number} cannot be sent. Write name:value in ASCII, without a second colon.',
  'error.check-header-name':
    'A check may not send the header {name}. The setting registry.health-check.headers allows: {allowed}.',
  'error.useless-permission':
    'No service or entry can match {resource}. Check its namespace, group, name and action. {detail}',
  'error.token-too-long':
    'A token of a user of the company login lasts at most {days} days. Give a pipeline a local user.',
  'error.no-token': 'This token does not exist, or no longer.',
  'error.tokens-remain': 'API tokens that this user created for others remain: {tokens}.',
  'error.jwts-may-remain':
    'If the provider gives their JWTs another subject than their sign-in, those work until they expire. Delete such a user too when the audit log names one.',
  'error.similar-users': 'Users with a similar name remain: {users}.',
  'error.keys-fixed': 'The keys are set in registry.access.token-keys. Put a new one at its start, on each member.',
  'error.not-finalized': 'This needs a finished upgrade. Upgrade all members, then run "registry upgrade finalize".',
  'error.removed-member': 'This server is no longer a member of its cluster. Open the console of a member.',

  // Entries
  'error.at-entry': 'This concerns {entry}.',
  'error.empty-text': 'An entry cannot be empty.',
  'error.text-too-large': 'The text has {bytes} bytes, and the limit is {max}.',
  'error.too-many-tags': 'An entry has at most {max} tags.',
  'error.malformed':
    'The server refuses malformed texts, and this one has a syntax error in line {line}, column {column}.',
  'error.no-entry': 'This entry does not exist, or no longer.',
  'error.no-version': 'The history no longer has this version.',
  'error.entries-full': 'The server holds at most {max} entries. Delete some first.',
  'error.too-much-at-once': 'These are too many entries, or too large ones, for one operation. Choose fewer. {detail}',
  'error.stopped': 'This stopped after at least {done} of {total} entries. Repeat it for the rest.',
  'error.no-release': 'The gray release {name} has ended.',
  'error.releases-full': 'An entry has at most {max} gray releases. Stop or promote one first.',
  'error.edited-since-release': 'Nothing was promoted: the entry was edited after the gray release began.',
  'error.releases-in-the-way': 'Stop or promote these gray releases first: {names}.',
  'error.gray-addresses':
    '"{value}" is no address. Write IP addresses or networks such as 10.0.0.0/8, separated by commas.',
  'error.gray-labels':
    '"{value}" is no condition. Write key=value or key=value1,value2, joined by && and with each key once.',
  'error.gray-name-reserved':
    'The name "beta" is only for a release to addresses, and "tag_" only for one to that tag. Choose another name.',
  'error.no-gray-rule': 'Say who gets the release: addresses, labels or a percentage.',
  'error.namespace-changed':
    'Nothing was taken back, because the namespace has changed since the preview. Look at it again.',
  'error.history-incomplete': 'The history is not complete that far back.',
  'error.set-incomplete': 'The history no longer has all versions of this change set. Restore its entries one by one.',
  'error.changed-since-set': 'Nothing was undone, because entries have changed since then: {entries}.',

  // Warnings of a rollback
  'error.still-lost': 'The entry is lost. Its listeners keep their content until you publish it.',
  'error.not-healed': 'A Nacos client whose refresh has failed may ignore this change of {entries}.',
  'error.cannot-heal-encrypted': 'No refresh can be forced, because a client has encrypted the content.',
  'error.cannot-heal-format': 'A refresh can be forced only for YAML, properties, JSON and XML.',
  'error.cannot-heal-deletion': 'This deletion does not take values back from running applications.',

  // Archives
  'error.no-zip': 'The file is no zip archive, or it is incomplete. For a SQL dump, run "registry import --from=FILE".',
  'error.zip-damaged': 'The file {file} in the archive is damaged.',
  'error.zip-encrypted': 'The archive has a password. Pack it again without one.',
  'error.zip-method': 'The archive is compressed in an unknown way. Pack it again as a plain zip file.',
  'error.zip-twice': 'The archive has the file {file} twice.',
  'error.archive-empty':
    'The archive has no entry. Its files must be named group/dataId, and be listed in .metadata.yml if it has one.',
  'error.archive-too-many': 'An archive has at most {max} files. Split it by group or data id.',
  'error.archive-too-large': 'An archive has at most {max} bytes when unpacked. Split it by group or data id.',
  'error.two-exports': 'The archive has one export in {first} and one in {second}. Import one at a time.',
  'error.mixed-directory':
    'The directory {directory} has both entries and further directories. It must be one group, or a directory of groups.',
  'error.bad-metadata': "The archive's list of entries, {file}, cannot be read. {detail}",
  'error.not-utf8': 'The text is not in UTF-8, from byte {position} on.',

  // Syntax
  'error.yaml-indentation': 'Check the indentation, and put a value with a colon and a space into quotes. {detail}',
  'error.yaml-colon': 'The key in line {line} needs a colon and a space after it.',
  'error.yaml-tab': 'YAML is indented with spaces, not with tabs.',
  'error.yaml-quotes': 'A value that starts with this character needs quotes.',
  'error.yaml-open-quote': 'The quotes that open in line {line} are not closed.',
  'error.duplicate-key': 'This key occurs twice. {detail}',
  'error.bad-syntax': 'The parser cannot read this. Check brackets, quotes and separators. {detail}',
  'error.ends-early': 'The text ends too early. A closing bracket or quote may be missing.',
  'error.text-after-end': 'More text follows after the end of the value.',
  'error.bad-character': 'The character {code} is not allowed.',
  'error.bad-escape': 'A backslash and u need four hexadecimal digits. Write two backslashes for one.',
  'error.check-too-slow': 'The syntax check has taken too long. The text is too long or too complex.',
  'error.near-secret': 'The mistake is at or after a secret, which may need quotes or escapes.',
  'error.one-text': 'This is read as one text. A key needs a colon and a space after it.',
  'error.invisible': 'The character {code} is invisible, and becomes part of the key or value.',
  'error.false-space': 'The character {code} only looks like a space, and becomes part of the key or value.',
  'error.lookalike': '"{character}" ({code}) only looks like an ASCII character, and becomes part of the key or value.',

  // Parameters, as these sentences name them
  'error-parameter.serviceName': 'name of the service',
  'error-parameter.groupName': 'group',
  'error-parameter.group': 'group',
  'error-parameter.dataId': 'data id',
  'error-parameter.namespaceName': 'name of the namespace',
  'error-parameter.namespaceDesc': 'description',
  'error-parameter.desc': 'description',
  'error-parameter.appName': 'application',
  'error-parameter.config_tags': 'tag',
  'error-parameter.message': 'message',
  'error-parameter.content': 'text',
  'error-parameter.username': 'user name',
  'error-parameter.password': 'password',
  'error-parameter.role': 'role',
  'error-parameter.name': 'name',
  'error-parameter.ip': 'address',
  'error-parameter.port': 'port',
  'error-parameter.metadata': 'metadata',
  'error-parameter.search': 'search',
  'error-parameter.percent': 'percentage',
  'error-parameter.minPercent': 'percentage',
  'error-parameter.minInstances': 'number of instances',
  'error-parameter.warmUpSeconds': 'time to warm up',
  'error.bad-text': 'The text has an incomplete Unicode character.',
  'error-parameter.type': 'type',
  'error.slow-disk': 'The change was not confirmed in time, because the disk of a member is too slow. {detail}',

  // Messages that the server gives to versions
  'error.first-write': 'The first of the two writes of a rollback.',
  'error.second-write': 'The second of the two writes of a rollback.',
  'error.undo-of': 'Undo of the change set {id}.',
  'error.changed-meanwhile': 'Somebody has changed an entry meanwhile.',
};
