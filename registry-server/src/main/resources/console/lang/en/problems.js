export default {
  'severity.critical': 'critical',
  'severity.warning': 'warning',
  'severity.notice': 'notice',
  'problem.no-majority': 'No quorum',
  'problem.not-serving': 'Member not serving',
  'problem.changes-refused': 'Persistent writes fail',
  'problem.state-stale': 'Persistent state is stale',
  'problem.backup': 'Scheduled backups fail',
  'problem.other-cluster': 'Server of another cluster',
  'problem.service-down': 'Service down',
  'problem.zone-spills': 'Zone spills over',
  'problem.member-down': 'Member down',
  'problem.members-differ': 'Members differ',
  'problem.member-behind': 'Replication lags',
  'problem.records-set-aside': 'Records quarantined',
  'problem.clock': 'Clocks differ',
  'problem.certificate': 'Certificate',
  'problem.guessable-secret': 'Guessable secret',
  'problem.capacity': 'Little room left',
  'problem.at-limit': 'Limit reached',
  'problem.config-lost': 'Configuration missing',
  'problem.config-rejected': 'Configuration not applied',
  'problem.loss-held': 'Mass-loss protection',
  'problem.sick': 'Sick instances',
  'problem.unhealthy': 'Unhealthy instances',
  'problem.subscriber-behind': 'Consumers behind',
  'problem.list-too-large': 'List too large',
  'problem.mirror-link': 'Mirror cut off',
  'problem.mirror-differs': 'Mirror differs',
  'problem.notifications': 'Notifications fail',
  'problem.dns-clash': 'DNS names clash',
  'problem.dubbo-port': 'Dubbo port beside a web port',
  'problem.gray-release': 'Old gray release',
  'problem.switched-off': 'Function switched off',
  'problem.login-source': 'Company login',
  'problem.refused': 'Denied calls',
  'problem.own-mistakes': 'Internal errors',
  'problem.not-recorded': 'Gaps in a log',
  'problem.other': 'Other problem',

  // The rest is rendered from Reason.java by ConsoleTextsTest.
  'holder.address': 'The largest holder is {holder}, with {holderPercent}% of the limit.',
  'holder.provider':
    'The largest holder is a provider of {holderName} at {holder}, with {holderPercent}% of the limit.',
  'holder.application': 'The largest holder is {holderName} at {holder}, with {holderPercent}% of the limit.',
  'holder.replicas':
    'The largest holder is the application {holder}, counting all of its clients on one member, with {holderPercent}% of the limit.',
  'holder.providers':
    'The largest holder is the application that provides {holder}, counting all of its replicas, with {holderPercent}% of the limit.',
  'holder.group': 'The largest holder is the group {holder}, with {holderPercent}% of the limit.',
  'holder.service': 'The largest holder is the service {holder}, with {holderPercent}% of the limit.',
  'holder.advice': 'Check the largest holder for a leak before you raise the limit.',
  'text.no-majority':
    '{subject} reaches fewer than {needed} of the {total} members, itself included. Configuration, persistent instances, settings and accounts cannot be changed.',
  'advice.no-majority': 'Start the members that are down, or repair the network between them.',
  'text.no-replication':
    '{subject} hears from too few members at {address}, so its lists of ephemeral instances are incomplete or outdated. Raft works: configuration, persistent instances and accounts can be changed.',
  'advice.no-replication': 'Open {address} to the other members, and give all the same registry.distro.transport.',
  'text.handshake-refused': '{subject} reaches no leader, and it and {members} refuse each other.',
  'advice.handshake-refused':
    'Give all members the same registry.cluster.secret, and certificates that the others trust.',
  'text.loading': '{subject} is starting, and loading its state.',
  'advice.loading': 'Wait; if it lasts, read its log.',
  'text.forming': '{subject} is starting. To form the cluster it is waiting for {members}.',
  'advice.forming':
    'Start every member, with the same list of members and the same secret, and open their Raft ports to each other.',
  'text.joining': '{subject} is waiting to be added to the cluster of {members}.',
  'advice.joining': 'On a member, open Cluster and add {address}.',
  'text.awaiting-restore': '{subject} awaits the restore of a backup, and serves no client until that has finished.',
  'advice.awaiting-restore':
    "Run 'registry restore FILE' against any member, or repeat it if it was interrupted. To go on without a backup, start all members without registry.backup.await-restore.",
  'text.loss-proved':
    '{subject} has no data, but the backup {backup} on {member} has. It awaits the restore of a backup, and serves no client until that has finished.',
  'advice.loss-proved':
    "Run 'registry restore FILE' against any member, or repeat it if it was interrupted. To begin anew on purpose, move all backups out of the directory of each member, and start all members again.",
  'text.removed': '{subject} is no longer a member of its cluster.',
  'advice.removed': 'Stop it, or start it with a new data directory and add it again.',
  'text.paused': '{subject} was paused and is catching up with the others.',
  'advice.paused': 'Wait some seconds. If it comes again, look for pauses of the machine or of the garbage collector.',
  'text.loop-stuck': 'The event loop of {subject} is stuck.',
  'advice.loop-stuck': 'Save a thread dump and the log, then start the member again.',
  'text.cannot-write': 'Configuration, persistent instances, settings and accounts cannot be changed on {subject}.',
  'advice.cannot-write': 'Make room on the disk, or mend it.',
  'text.disk-hangs': 'The disk of {subject} does not answer. Writes may not be stored.',
  'advice.disk-hangs':
    'Look at the disk and at what it is mounted from. The member recovers by itself once the disk answers.',
  'text.superseded':
    'Another cluster has taken the place of that of {subject}, or the other members went back to older disks, so it sends its clients away.',
  'advice.superseded': 'Stop it, and keep its data. With a new data directory it can join the other cluster.',
  'text.reverted':
    'The other members have seen a later start of {subject}, whose disk went back in time, so it sends its clients away.',
  'advice.reverted':
    'Stop any clone of it, check its clock, and start it again. If that does not help, keep its data, and start it with a new data directory.',
  'text.behind-leader':
    '{subject} does not catch up with the leader, so it sends its clients away. Its configuration, accounts and persistent instances may be {seconds} s old.',
  'advice.behind-leader': 'Look at its disk, its log, and the way from the leader to its Raft port.',
  'text.no-leader':
    '{subject} reaches no leader. Its configuration, accounts and persistent instances may be {seconds} s old.',
  'advice.no-leader': 'Bring back a majority of the members, and the ways between their Raft ports.',
  'text.other-cluster':
    '{subject} belongs to another cluster of the same name, or has committed another log, and is refused. Clients that call both may get different data.',
  'advice.other-cluster':
    'Stop the one whose data is outdated, and keep that data. With a new data directory it can join again.',
  'text.no-instances': '{service} has lost all its instances. Subscriptions: {count}.',
  'advice.no-instances':
    'Start its providers; its history shows why they left. If it is retired, open the service and delete it.',
  'text.zone-spills':
    'Zone {zone} is too small for the traffic rule of {service}, so its consumers call other zones. Instances that can be called there: {count}.',
  'advice.zone-spills':
    'Start instances in that zone, repair its unhealthy ones, or wait until its new ones have warmed up. If it is meant to be small, lower minInstances or minPercent in the rule.',
  'text.dubbo-port':
    "{service} lists Dubbo's port {port} beside a web port. HTTP callers without Registry's Spring Boot starter use both, so some of their calls fail.",
  'advice.dubbo-port':
    'Give Dubbo another name than the web application, with dubbo.application.name in the providers.',
  'text.none-healthy': 'No instance of {service} is healthy. Subscriptions: {count}.',
  'advice.none-healthy': 'Check that its providers are running, and the network between them and the registry.',
  'text.out-of-traffic':
    'Every healthy instance of {service} is drained, disabled or has weight 0. Subscriptions: {count}.',
  'advice.out-of-traffic':
    'Put one back into traffic, or start another. If the service is retired, stop them and delete it.',
  'text.unreachable': 'Member {subject} is unreachable. Its clients use the others.',
  'advice.unreachable': 'Start it again. If it will not come back, remove it from the cluster.',
  'text.no-report': '{subject} does not answer, so its problems are unknown.',
  'advice.no-report': 'Check that it is running, and that the cluster ports are open in both directions.',
  'text.records-differ': 'The ephemeral instances that {subject} owns differ on another member.',
  'advice.records-differ': 'Under Cluster, compare the affected service and have it repaired.',
  'text.not-acknowledged': '{subject} has not acknowledged the changes of {count} clients.',
  'advice.not-acknowledged': 'Check its load, its log and the network.',
  'text.far-behind':
    '{subject} takes changes more slowly than they come, so its lists of ephemeral instances can lack those of the last {seconds} s.',
  'advice.far-behind':
    'It catches up when the load falls. Start fewer applications at once, or give the members more CPU, heap or bandwidth. Do not restart it: it would have to load everything.',
  'text.records-set-aside': '{subject} cannot receive the records of {count} clients and serves their old instances.',
  'advice.records-set-aside':
    'Upgrade it, if the others are upgraded; the log of the reporting member names the clients.',
  'text.clock-ahead': 'The clock of {subject} is {seconds} s ahead of that of another member.',
  'advice.clock-ahead': 'Compare the clocks of all members, and have NTP set them.',
  'text.clock-behind': 'The clock of {subject} is {seconds} s behind that of another member.',
  'advice.clock-behind': 'Compare the clocks of all members, and have NTP set them.',
  'text.certificate-ends': 'The certificate of {subject} ends at {endsMillis}.',
  'advice.certificate-ends': 'Replace its files. They are read again by themselves.',
  'text.certificate-ended': 'The certificate of {subject} ended at {endsMillis}.',
  'advice.certificate-ended': 'Replace its files. They are read again by themselves.',
  'text.certificate-unusable': '{subject} cannot use its new certificate, and keeps the old one until {endsMillis}.',
  'advice.certificate-unusable': 'Replace its files before it restarts: a start uses them as they are.',
  'text.certificate-refused': '{subject} uses a certificate that callers may refuse.',
  'advice.certificate-refused': 'Replace its files. They are read again by themselves.',
  'text.authority-ends': 'The certificate of {subject} depends on that of {authority}, which ends at {endsMillis}.',
  'advice.authority-ends': 'Renew or change that authority, and replace the files that hold its certificate.',
  'text.authority-ended': 'The certificate of {subject} depends on that of {authority}, which ended at {endsMillis}.',
  'advice.authority-ended': 'Renew or change that authority, and replace the files that hold its certificate.',
  'text.placeholder-secret':
    '{subject} uses the text of a placeholder as a secret, which others can guess: {settings}.',
  'advice.placeholder-secret':
    'Set the variable that the placeholder names, or write the secret itself. Then restart the member.',
  'text.backup-late': 'The scheduled backups of {subject} are not up to date.',
  'advice.backup-late': 'Look at registry.backup.directory and its disk. The member retries every minute.',
  'text.backups-held': '{count} scheduled backups hold data that {subject} has lost, so they are not deleted.',
  'advice.backups-held': 'Restore the latest of them. If the loss is intended, delete them; the log names the files.',
  'text.state-limit':
    'The persistent state uses {used} of {max} bytes ({percent}%). At the limit, new entries and new persistent instances are refused.',
  'advice.state-limit':
    "Delete entries that nobody needs, such as Dubbo's old revisions. Or raise the heap or registry.limits.persistent-percent on every member.",
  'text.entry-limit':
    'Configuration entries and gray releases: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.entry-limit':
    "Delete entries that nobody needs, such as Dubbo's old revisions. Or raise registry.limits.configuration-entries on every member.",
  'text.namespace-limit': 'Namespaces: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.namespace-limit': 'Delete namespaces that are no longer used.',
  'text.service-limit': 'Services: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.service-limit':
    'Delete retired services and their overrides, or raise registry.limits.services on every member.',
  'text.instance-limit': 'Instances: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.instance-limit':
    'Deregister persistent instances that are gone, or raise registry.limits.instances on every member.',
  'text.instance-memory-limit':
    'Services and instances use about {used} of {max} bytes ({percent}%), their share of the heap. At the limit, clients and applications that hold many instances can register no further ones. At 120%, nobody can.',
  'advice.instance-memory-limit': 'Raise the heap on every member.',
  'text.drain-limit': 'Drained addresses: {used} of at most {max}. At the limit, new drains are refused.',
  'advice.drain-limit': 'Remove the drains of hosts that are gone, and give new drains an expiry.',
  'text.zone-limit': 'Zones: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.zone-limit': 'Remove zones that are no longer used.',
  'text.traffic-rule-limit': 'Traffic rules: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.traffic-rule-limit':
    'Remove the rules of retired services, or replace equal rules with a default for their namespace.',
  'text.override-limit': 'Overrides of {service}: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.override-limit': 'Remove the overrides of addresses that are gone, and give new overrides an expiry.',
  'text.cluster-limit':
    'Configured clusters of {service}: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.cluster-limit': 'Reuse the names of its clusters. Only deleting the service removes their settings.',
  'text.user-limit':
    'Users: {used} of at most {max}. At the limit, new ones are refused, and so is the first login through LDAP or OIDC.',
  'advice.user-limit': 'Delete users who have left.',
  'text.role-limit': 'Defined roles: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.role-limit': 'Delete roles that are no longer used.',
  'text.permission-limit': 'Permissions: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.permission-limit':
    'Revoke permissions that are no longer used, or replace several with one that has a wildcard.',
  'text.token-limit': 'Valid API tokens: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.token-limit': 'Revoke tokens that are no longer used, and give new tokens an expiry.',
  'text.user-token-limit': 'Valid API tokens of one user: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.user-token-limit': 'Revoke tokens that this user no longer needs, and give new tokens an expiry.',
  'text.user-role-limit': 'Roles of one user: {used} of at most {max}. At the limit, further ones are refused.',
  'advice.user-role-limit': 'Take roles from this user, or merge their permissions into fewer roles.',
  'text.connection-limit': 'gRPC connections of {member}: {used} of at most {max}. At the limit, new ones are refused.',
  'advice.connection-limit': 'Add members, or raise the heap or registry.limits.connections.',
  'text.subscription-limit':
    'The subscriptions of {member} use {used} of {max} bytes ({percent}%). At the limit, new ones are refused.',
  'advice.subscription-limit': 'Add members, or raise the heap or registry.limits.subscriptions.',
  'text.http-connections': '{member} closes HTTP connections to stay within its limits. Cases so far: {count}.',
  'advice.http-connections': 'Add members, or raise the heap or registry.limits.http-connections.',
  'text.http-deadline': '{member} drops HTTP requests that do not arrive in time. Cases so far: {count}.',
  'advice.http-deadline': 'Look for a slow network, or for clients that begin requests and do not finish them.',
  'text.http-threads': '{member} has HTTP requests waiting for a thread. Cases so far: {count}.',
  'advice.http-threads': 'Look for other problems that slow down requests, or for clients that do not read responses.',
  'text.http-buffers':
    '{member} rejects large HTTP requests or responses, because too many are in flight. Cases so far: {count}.',
  'advice.http-buffers': 'Raise the heap, or look for clients that send or read slowly.',
  'text.long-polls': '{member} rejects long polls for configuration. Cases so far: {count}.',
  'advice.long-polls': 'Add members, or raise the heap or registry.limits.http-connections.',
  'text.change-streams': '{member} rejects change streams, because too many are open. Cases so far: {count}.',
  'advice.change-streams': 'Close consoles that nobody watches.',
  'text.grpc-connections': '{member} has no room for more gRPC connections. Cases so far: {count}.',
  'advice.grpc-connections':
    'Look for an application that leaks connections. If there is none, add members, or raise the heap or the limits registry.limits.connections*.',
  'text.grpc-buffers': '{member} ends gRPC calls, because too many messages are incomplete. Cases so far: {count}.',
  'advice.grpc-buffers': 'Look for clients that begin calls and do not finish them.',
  'text.check-resolver': '{member} checks health late, because DNS takes more than a second. Cases so far: {count}.',
  'advice.check-resolver': 'Look at the name server, or register these instances by IP address.',
  'text.caller-scans':
    '{member} holds back {subject}, which has too many searches, exports and large lists in progress. In 10 s, that concerned {count} calls, and {refused} were refused.',
  'advice.caller-scans': 'Make it ask less often, for less, or one call after another.',
  'text.caller-http':
    '{member} holds back {subject}, which has too many HTTP requests in progress. In 10 s, that concerned {count} calls, and {refused} were refused.',
  'advice.caller-http': 'Make it send fewer at a time. If it is a proxy, list it in registry.access.trusted-proxies.',
  'text.caller-grpc':
    '{member} holds back {subject}, which has too many large gRPC requests in progress. In 10 s, that concerned {count} calls, and {refused} were refused.',
  'advice.caller-grpc': 'Look for a loop in that application, such as one that repeats a batch or a listen request.',
  'text.caller-changes':
    '{member} holds back {subject}, which has too many large changes in progress. In 10 s, that concerned {count} calls, and {refused} were refused.',
  'advice.caller-changes': 'Make it publish less often, smaller texts, or one after another.',
  'text.loss-held':
    '{count} of {total} instances of {service} were lost at once. Consumers are still shown them, for {seconds} s at most.',
  'advice.loss-held':
    'Find out whether they have died, or cannot reach the registry. If they are gone, open the service and let them go.',
  'text.sick-by-own-word': '{count} of {total} instances of {service} report being unhealthy ({why}): {addresses}.',
  'advice.sick-by-own-word':
    'Read their logs and health endpoints. They get calls again once they report being healthy.',
  'text.sick-by-check': "{count} of {total} instances of {service} fail the registry's check ({why}): {addresses}.",
  'advice.sick-by-check':
    'Read their logs, and call the checked path yourself. They get calls again once the check passes.',
  'text.all-sick-by-own-word':
    '{count} of {total} instances of {service} report being unhealthy ({why}): {addresses}. No other one serves, so consumers still get them.',
  'advice.all-sick-by-own-word':
    'Look at what they share, such as a database. Until that works, calls to them may fail.',
  'text.all-sick-by-check':
    "{count} of {total} instances of {service} fail the registry's check ({why}): {addresses}. No other one serves, so consumers still get them.",
  'advice.all-sick-by-check':
    "Look at what they share, such as a database. If they work, correct the check's path or port, or the network from the registry to them.",
  'text.avoided-status':
    'Consumers avoid {count} of {total} instances of {service}, whose calls end with {why}: {addresses}. Consumers that avoid each: {consumers}.',
  'advice.avoided-status': 'Read their logs, and then restart or drain them.',
  'text.avoided-slow':
    'Consumers avoid {count} of {total} instances of {service}, whose calls are slow or hang: {addresses}. Consumers that avoid each: {consumers}.',
  'advice.avoided-slow':
    'Look at their load, their garbage collection and a thread dump, and then restart or drain them.',
  'text.avoided-unreachable':
    'Consumers avoid {count} of {total} instances of {service}, whose calls cannot connect: {addresses}. Consumers that avoid each: {consumers}.',
  'advice.avoided-unreachable':
    'Check that they listen at these addresses, and the network between them and their consumers.',
  'text.avoided-failing':
    'Consumers avoid {count} of {total} instances of {service}, whose calls fail: {addresses}. Consumers that avoid each: {consumers}.',
  'advice.avoided-failing':
    "The consumers' logs name the error. Read the providers' logs too, and then restart or drain them.",
  'text.heartbeats-missed': '{count} of {total} in {service}: {addresses}.',
  'advice.heartbeats-missed':
    'Heartbeats timed out, or the client registered as unhealthy. Check that they are running and can reach the registry.',
  'text.checks-fail': '{count} of {total} in {service}: {addresses}.',
  'advice.checks-fail':
    'Health checks fail, or an operator marked them unhealthy. Check that they are running and that the registry can reach them.',
  'text.check-unclear':
    'The health check cannot judge {address} in {service}: {cause}. Such addresses keep their calls, and one member has {count}.',
  'advice.check-unclear':
    'Correct the path or the port, let the members reach the address, or exempt the service from the check.',
  'text.subscriber-behind':
    '{subject} does not acknowledge changes of {service}, and may still call instances that have gone. Services affected: {count}.',
  'advice.subscriber-behind': 'Check whether the application hangs, or is short of memory or CPU.',
  'text.list-too-large':
    'The list of {service} needs {bytes} bytes, but {subscriber} receives at most {limit}. Consumers that get no changes: {count}.',
  'advice.list-too-large': 'Register fewer instances or less metadata, or raise {settings}.',
  'text.mirror-cut': 'The mirror has no connection to {subject}.',
  'advice.mirror-cut': 'Check its HTTP and gRPC ports. If it is switched off for good, remove registry.mirror.servers.',
  'text.mirror-denied': '{subject} does not admit the mirror.',
  'advice.mirror-denied': "Check registry.mirror.username and its password, and that user's permissions there.",
  'text.mirror-unreadable': 'The mirror works, but its report cannot read the catalog of {subject}.',
  'advice.mirror-unreadable':
    "Let the mirror's user read every mirrored namespace there. Move nothing until the report is back.",
  'text.mirror-differs': 'The two sides do not list {service} alike: {addresses}.',
  'advice.mirror-differs': 'Open Mirror for the reason of each instance.',
  'text.notifications-fail': 'Notifications do not reach the target {subject}.',
  'advice.notifications-fail':
    "Check the receiver, and the target's URL, format and secret. Changes wait in the history meanwhile.",
  'text.pattern-fits-name':
    'A pattern of the target {target} matches nothing, because {pattern} fits the name of a namespace and not its id.',
  'advice.pattern-fits-name': "In the target's include and exclude, write {id} in place of {pattern}.",
  'text.pattern-fits-nothing':
    'A pattern of the target {target} matches nothing, because no namespace has an id that fits {pattern}.',
  'advice.pattern-fits-nothing': "Correct the target's include or exclude, or create that namespace.",
  'text.dns-clash': '{count} services have the DNS name {subject}, which answers with the first of them: {services}.',
  'advice.dns-clash': 'Rename all but one. DNS names ignore case and punctuation.',
  'text.status-set': 'An operator has set the status of a member to {status}, so it rejects clients.',
  'advice.status-set': 'Undo it with PUT /nacos/v1/ns/operator/switches?{subject}.',
  'text.config-lost':
    'The entry {dataId} in {groupName} of the namespace {namespaceId} is missing, and nobody has deleted it here. Applications keep their content, which may be the last copy.',
  'advice.config-lost':
    'Restore a backup, finish the import, or publish the entry again. If it is meant to be gone, run config delete. If you have wiped the server on purpose, run config lost --accept.',
  'text.config-edit-lost':
    'Applications have another content of {dataId} in {groupName} of the namespace {namespaceId} than the restored backup, probably from a later edit. They keep it until they read the entry again.',
  'advice.config-edit-lost':
    'Publish the right content, before you restart those applications. To give them all what the backup has, run config lost --accept.',
  'text.config-rejected':
    'Applications ({applications}) reject the text of {dataId} in {groupName} of the namespace {namespaceId}. Listeners on one member that have rejected it: {rejected}; whose refresh probably fails: {retrying}.',
  'advice.config-rejected':
    'Open the entry to see their reasons. Correct the text, or go back there. If you go back in another way, change a comment too.',
  'text.config-retried':
    'Applications ({applications}) keep reading {dataId} in {groupName} of the namespace {namespaceId} since it changed, so their refresh probably fails. Such listeners on one member: {retrying}.',
  'advice.config-retried':
    'Open the entry to find them, and read their logs. Correct the text, or go back there. If you go back in another way, change a comment too.',
  'text.gray-release-old':
    'The gray release {grayName} of {dataId} in {groupName} began {days} days ago. Its clients do not get edits of the entry.',
  'advice.gray-release-old': 'Open the entry, and promote or stop the release.',
  'text.pushes-off': 'An operator has switched off pushes: consumers receive changes late.',
  'advice.pushes-off': 'Undo it with PUT /nacos/v1/ns/operator/switches?{subject}.',
  'text.checks-off': 'An operator has switched off health checks: dead instances stay healthy.',
  'advice.checks-off': 'Undo it with PUT /nacos/v1/ns/operator/switches?{subject}.',
  'text.login-source-down': 'The login source {subject} is unavailable, so nobody can log in through it.',
  'advice.login-source-down':
    'Repair it before registry.access.outage-grace ends, and do not restart the applications that use it.',
  'text.ambiguous-group': 'The name {subject} gives no role, because several groups have it: {groups}',
  'advice.ambiguous-group': 'Put the DN of one of them into registry.access.group-roles, in double quotes.',
  'text.distribution-list': '{subject} gives no role, because it is a distribution list.',
  'advice.distribution-list': 'Put the DN of a security group into registry.access.group-roles, in double quotes.',
  'text.denied': '{count} from {subject}. The last: {action} ({cause}).',
  'advice.denied':
    "As an administrator, find the user under Access. Then correct the application's credentials, or grant the missing permission.",
  'text.login-expired': '{count} from {subject}. The last: {action}, with a login or token that has expired.',
  'advice.login-expired':
    'The password may be right, but the caller did not log in again. nacos-client 3.0.0 to 3.1.0 has this fault on one or two CPUs: start it with -DclientWorkerThreadCount=4, or upgrade it to 3.1.1. If the caller uses an API token, give it a new one.',
  'text.login-of-other-key':
    '{count} from {subject}. The last: {action}, with a login that this cluster has not signed.',
  'advice.login-of-other-key':
    'If this cluster was restored, has new keys or has taken the address of a Nacos, restart the application, providers first: nacos-client before 2.5 keeps its old login for hours. Otherwise give all members the same registry.access.token-keys.',
  'text.logins-fail': 'Logins with one user name fail from {count} addresses: {addresses}.',
  'advice.logins-fail':
    'Correct the password in these applications, or remove a login that came with a sample project.',
  'text.internal-errors': '{subject} recovered from internal errors: {count}.',
  'advice.internal-errors': 'Report them: its log has each with its cause.',
  'text.log-gaps': 'Lines missing in the log of {subject}, because its output did not take them: {count}.',
  'advice.log-gaps':
    'Look at what reads its output, such as the container runtime or a log shipper, and at the disk of the log.',
  'text.audit-gaps': 'Events missing in the audit log of {subject}: {count}.',
  'advice.audit-gaps':
    'Look at the disk: it is full, or too slow. If the entries are printed, also look at what reads the output.',
};
