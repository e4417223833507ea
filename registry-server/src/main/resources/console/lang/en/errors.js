// A sentence for each `ErrorCode` and each `Fault` of the server. {detail} stands for the server's own words.
export default {
  errorDetail: 'Details: {0}',
  twoSentences: '{0} {1}',

  // No answer of the server
  'error.no-answer': 'The server did not answer.',
  'error.proxy-error': 'A proxy answered with status {status} in place of the server.',
  'error.proxy-login': 'A proxy answered in place of the server. Reload the page to log in to it.',

  // By the status, or by the error code
  'error.other': 'The operation failed. {detail}',
  'error.conflict': 'Nothing was saved: this has changed meanwhile, or already exists.',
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
  'error.no-leader': 'This member has no contact with a leader, or has not caught up with it. See Cluster. {detail}',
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

  // Accounts
  'error.account-name':
    'The name of a user or role has at most 64 characters, and no blank, double quote or backslash.',
  'error.user-exists': 'The user {name} exists already.',
  'error.no-user': 'There is no user {name}.',
  'error.external-user': '{name} uses the company login, and has no password here.',
  'error.last-administrator': '{name} is the last local administrator. Give ROLE_ADMIN to another local user first.',
  'error.password': 'A password has 1 to 72 bytes. A Chinese character takes three.',
  'error.unsafe-password': 'Choose another password: neither "nacos" nor an API token.',
  'error.no-role': 'There is no role {role}.',
  'error.fixed-role':
    'The role {role} cannot be deleted, because it is built in or named in registry.access.group-roles.',
  'error.has-role': '{name} has the role {role} already.',
  'error.lacks-role': '{name} does not have the role {role}.',
  'error.role-of-group': '{name} has the role {role} through a group. Take the user out of that group instead.',
  'error.not-granted': 'The role {role} does not have this permission, or no longer. Nothing was revoked.',
  'error.token-name': 'The name of a token has at most 64 letters, digits, blanks, dots, hyphens and underscores.',
  'error.token-exists': '{user} has a token named "{name}" already.',

  // The cluster
  'error.not-written':
    'Nothing was saved: the cluster has no leader, because a majority of its members does not answer. Start them, and try again.',
  'error.maybe-written':
    'The cluster has not confirmed the change in time, but may still make it. Check before you try again.',
  'error.member-busy': 'Another member is being added or removed. Try again afterwards.',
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
  'error.majority-needed':
    'The member cannot be removed: of the {left} that would stay, {answering} would answer, and a majority is {needed}.',
  ssoFailed: 'Single sign-on failed. {0}',
};
