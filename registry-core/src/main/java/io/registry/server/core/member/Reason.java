package io.registry.server.core.member;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.member.Problem.Kind;
import io.registry.server.core.member.Problem.Severity;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Every {@link Problem} that this version reports, with its sentences. The console's English texts are rendered from
 * these. The names of the constants and of their values are part of the API.
 *
 * <p>A name in braces stands for the subject or a value. The console leaves out what is in square brackets, so the
 * values in there are not sent.
 */
public enum Reason {
    NO_MAJORITY(
            Kind.NO_MAJORITY,
            "{subject} reaches fewer than {needed} of the {total} members, itself included. Configuration,"
                    + " persistent instances, settings and accounts cannot be changed.",
            "Start the members that are down, or repair the network between them."),
    NO_REPLICATION(
            Kind.NO_MAJORITY,
            "{subject} hears from too few members at {address}, so its lists of ephemeral instances are incomplete or outdated."
                    + " Raft works: configuration, persistent instances and accounts can be changed.",
            "Open {address} to the other members, and give all the same registry.distro.transport."),
    HANDSHAKE_REFUSED(
            Kind.NO_MAJORITY,
            "{subject} reaches no leader, and it and {members} refuse each other: {cause}",
            "Give all members the same registry.cluster.secret, and certificates that the others trust."),
    LOADING(Kind.NOT_SERVING, "{subject} is starting, and loading its state.", "Wait; if it lasts, read its log."),
    FORMING(
            Kind.NOT_SERVING,
            "{subject} is starting. To form the cluster it is waiting for {members}.",
            "Start every member, with the same list of members and the same secret, and open their Raft ports to each other."),
    JOINING(
            Kind.NOT_SERVING,
            "{subject} is waiting to be added to the cluster of {members}.",
            "Add it with POST /nacos/v3/admin/core/cluster/member?address={address} on a member.",
            "On a member, open Cluster and add {address}."),
    AWAITING_RESTORE(
            Kind.NOT_SERVING,
            "{subject} awaits the restore of a backup, and serves no client until that has finished.",
            "Run 'registry restore FILE' against any member, or repeat it if it was interrupted. To go on without a"
                    + " backup, start all members without registry.backup.await-restore."),
    LOSS_PROVED(
            Kind.NOT_SERVING,
            "{subject} has no data, but the backup {backup} on {member} has. It awaits the restore of a backup, and serves no"
                    + " client until that has finished.",
            "Run 'registry restore FILE' against any member, or repeat it if it was interrupted. To begin anew on purpose,"
                    + " move all backups out of the directory of each member, and start all members again."),
    REMOVED(
            Kind.NOT_SERVING,
            "{subject} is no longer a member of its cluster.",
            "Stop it, or start it with a new data directory and add it again."),
    PAUSED(
            Kind.NOT_SERVING,
            "{subject} was paused and is catching up with the others.",
            "Wait some seconds. If it comes again, look for pauses of the machine or of the garbage collector."),
    LOOP_STUCK(
            Kind.NOT_SERVING,
            "The event loop of {subject} is stuck.",
            "Save a thread dump and the log, then start the member again."),
    CANNOT_WRITE(
            Kind.CHANGES_REFUSED,
            "Configuration, persistent instances, settings and accounts cannot be changed on {subject}: {cause}.",
            "Make room on the disk, or mend it."),
    DISK_HANGS(
            Kind.CHANGES_REFUSED,
            "The disk of {subject} does not answer. Writes may not be stored.",
            "Look at the disk and at what it is mounted from. The member recovers by itself once the disk answers."),
    SUPERSEDED(
            Kind.STATE_STALE,
            "Another cluster has taken the place of that of {subject}, or the other members went back to older"
                    + " disks, so it sends its clients away.",
            "Stop it, and keep its data. With a new data directory it can join the other cluster."),
    REVERTED(
            Kind.STATE_STALE,
            "The other members have seen a later start of {subject}, whose disk went back in time, so it sends its"
                    + " clients away.",
            "Stop any clone of it, check its clock, and start it again. If that does not help, keep its data, and start it with a new data directory."),
    BEHIND_LEADER(
            Kind.STATE_STALE,
            "{subject} does not catch up with the leader, so it sends its clients away. Its configuration, accounts"
                    + " and persistent instances may be {seconds} s old.",
            "Look at its disk, its log, and the way from the leader to its Raft port."),
    NO_LEADER(
            Kind.STATE_STALE,
            "{subject} reaches no leader. Its configuration, accounts and persistent instances may be {seconds} s"
                    + " old.",
            "Bring back a majority of the members, and the ways between their Raft ports."),
    OTHER_CLUSTER(
            Kind.OTHER_CLUSTER,
            "{subject} belongs to another cluster of the same name, or has committed another log, and is refused."
                    + " Clients that call both may get different data.",
            "Stop the one whose data is outdated, and keep that data. With a new data directory it can join again."),
    NO_INSTANCES(
            Kind.SERVICE_DOWN,
            "{service} has lost all its instances. Subscriptions: {count}.",
            "Start its providers. If it is retired, delete it with DELETE /nacos/v3/admin/ns/service.",
            "Start its providers; its history shows why they left. If it is retired, open the service and delete it."),
    ZONE_SPILLS(
            Kind.ZONE_SPILLS,
            "Zone {zone} is too small for the traffic rule of {service}, so its consumers call other zones. Instances that can be called there: {count}.",
            "Start instances in that zone, repair its unhealthy ones, or wait until its new ones have warmed up. If it is meant to be small, lower minInstances or minPercent in the rule."),
    DUBBO_PORT(
            Kind.DUBBO_PORT,
            "{service} lists Dubbo's port {port} beside a web port. HTTP callers without Registry's Spring Boot starter"
                    + " use both, so some of their calls fail.",
            "Give Dubbo another name than the web application, with dubbo.application.name in the providers."),
    NONE_HEALTHY(
            Kind.SERVICE_DOWN,
            "No instance of {service} is healthy. Subscriptions: {count}.",
            "Check that its providers are running, and the network between them and the registry."),
    OUT_OF_TRAFFIC(
            Kind.SERVICE_DOWN,
            "Every healthy instance of {service} is drained, disabled or has weight 0. Subscriptions: {count}.",
            "Put one back into traffic, or start another. If the service is retired, stop them and delete it."),
    UNREACHABLE(
            Kind.MEMBER_DOWN,
            "Member {subject} is unreachable. Its clients use the others.",
            "Start it again. If it will not come back, remove it from the cluster."),
    NO_REPORT(
            Kind.MEMBER_DOWN,
            "{subject} does not answer, so its problems are unknown: {cause}.",
            "Check that it is running, and that the cluster ports are open in both directions."),
    RECORDS_DIFFER(
            Kind.MEMBERS_DIFFER,
            "The ephemeral instances that {subject} owns differ on another member.",
            "Find the service with cluster/distro/service?compare=true, and have it repaired.",
            "Under Cluster, compare the affected service and have it repaired."),
    NOT_ACKNOWLEDGED(
            Kind.MEMBER_BEHIND,
            "{subject} has not acknowledged the changes of {count} clients.",
            "Check its load, its log and the network."),
    FAR_BEHIND(
            Kind.MEMBER_BEHIND,
            "{subject} takes changes more slowly than they come, so its lists of ephemeral instances can lack those of"
                    + " the last {seconds} s.",
            "It catches up when the load falls. Start fewer applications at once, or give the members more CPU, heap or"
                    + " bandwidth. Do not restart it: it would have to load everything."),
    RECORDS_SET_ASIDE(
            Kind.RECORDS_SET_ASIDE,
            "{subject} cannot receive the records of {count} clients and serves their old instances.",
            "Upgrade it, if the others are upgraded; the log of the reporting member names the clients."),
    CLOCK_AHEAD(
            Kind.CLOCK,
            "The clock of {subject} is {seconds} s ahead of that of another member.",
            "Compare the clocks of all members, and have NTP set them."),
    CLOCK_BEHIND(
            Kind.CLOCK,
            "The clock of {subject} is {seconds} s behind that of another member.",
            "Compare the clocks of all members, and have NTP set them."),
    CERTIFICATE_ENDS(
            Kind.CERTIFICATE,
            "The certificate of {subject} ends at {endsMillis}.",
            "Replace its files. They are read again by themselves."),
    CERTIFICATE_ENDED(
            Kind.CERTIFICATE,
            "The certificate of {subject} ended at {endsMillis}.",
            "Replace its files. They are read again by themselves."),
    CERTIFICATE_UNUSABLE(
            Kind.CERTIFICATE,
            "{subject} cannot use its new certificate, and keeps the old one until {endsMillis}: {cause}",
            "Replace its files before it restarts: a start uses them as they are."),
    CERTIFICATE_REFUSED(
            Kind.CERTIFICATE,
            "{subject} uses a certificate that callers may refuse: {cause}",
            "Replace its files. They are read again by themselves."),
    AUTHORITY_ENDS(
            Kind.CERTIFICATE,
            "The certificate of {subject} depends on that of {authority}, which ends at {endsMillis}.",
            "Renew or change that authority, and replace the files that hold its certificate."),
    AUTHORITY_ENDED(
            Kind.CERTIFICATE,
            "The certificate of {subject} depends on that of {authority}, which ended at {endsMillis}.",
            "Renew or change that authority, and replace the files that hold its certificate."),
    PLACEHOLDER_SECRET(
            Kind.GUESSABLE_SECRET,
            "{subject} uses the text of a placeholder as a secret, which others can guess: {settings}.",
            "Set the variable that the placeholder names, or write the secret itself. Then restart the member."),
    BACKUP_LATE(
            Kind.BACKUP,
            "The scheduled backups of {subject} are not up to date: {cause}.",
            "Look at registry.backup.directory and its disk. The member retries every minute."),
    BACKUPS_HELD(
            Kind.BACKUP,
            "{count} scheduled backups hold data that {subject} has lost, so they are not deleted.",
            "Restore the latest of them. If the loss is intended, delete them; the log names the files."),
    STATE_LIMIT(
            Kind.CAPACITY,
            "The persistent state uses {used} of {max} bytes ({percent}%). At the limit, new entries and new"
                    + " persistent instances are refused.",
            "Delete entries that nobody needs, such as Dubbo's old revisions. Or raise the heap or"
                    + " registry.limits.persistent-percent on every member."),
    ENTRY_LIMIT(
            Kind.CAPACITY,
            "Configuration entries and gray releases: {used} of at most {max}. At the limit, new ones are refused.",
            "Delete entries that nobody needs, such as Dubbo's old revisions. Or raise"
                    + " registry.limits.configuration-entries on every member."),
    NAMESPACE_LIMIT(
            Kind.CAPACITY,
            "Namespaces: {used} of at most {max}. At the limit, new ones are refused.",
            "Delete namespaces that are no longer used."),
    SERVICE_LIMIT(
            Kind.CAPACITY,
            "Services: {used} of at most {max}. At the limit, new ones are refused.",
            "Delete retired services and their overrides, or raise registry.limits.services on every member."),
    INSTANCE_LIMIT(
            Kind.CAPACITY,
            "Instances: {used} of at most {max}. At the limit, new ones are refused.",
            "Deregister persistent instances that are gone, or raise registry.limits.instances on every member."),
    INSTANCE_MEMORY_LIMIT(
            Kind.CAPACITY,
            "Services and instances use about {used} of {max} bytes ({percent}%), their share of the heap. At the limit,"
                    + " clients and applications that hold many instances can register no further ones. At 120%, nobody can.",
            "Raise the heap on every member."),
    DRAIN_LIMIT(
            Kind.CAPACITY,
            "Drained addresses: {used} of at most {max}. At the limit, new drains are refused.",
            "Remove the drains of hosts that are gone, and give new drains an expiry."),
    ZONE_LIMIT(
            Kind.CAPACITY,
            "Zones: {used} of at most {max}. At the limit, new ones are refused.",
            "Remove zones that are no longer used."),
    TRAFFIC_RULE_LIMIT(
            Kind.CAPACITY,
            "Traffic rules: {used} of at most {max}. At the limit, new ones are refused.",
            "Remove the rules of retired services, or replace equal rules with a default for their namespace."),
    OVERRIDE_LIMIT(
            Kind.CAPACITY,
            "Overrides of {service}: {used} of at most {max}. At the limit, new ones are refused.",
            "Remove the overrides of addresses that are gone, and give new overrides an expiry."),
    CLUSTER_LIMIT(
            Kind.CAPACITY,
            "Configured clusters of {service}: {used} of at most {max}. At the limit, new ones are refused.",
            "Reuse the names of its clusters. Only deleting the service removes their settings."),
    USER_LIMIT(
            Kind.CAPACITY,
            "Users: {used} of at most {max}. At the limit, new ones are refused, and so is the first login through"
                    + " LDAP or OIDC.",
            "Delete users who have left."),
    ROLE_LIMIT(
            Kind.CAPACITY,
            "Defined roles: {used} of at most {max}. At the limit, new ones are refused.",
            "Delete roles that are no longer used."),
    PERMISSION_LIMIT(
            Kind.CAPACITY,
            "Permissions: {used} of at most {max}. At the limit, new ones are refused.",
            "Revoke permissions that are no longer used, or replace several with one that has a wildcard."),
    TOKEN_LIMIT(
            Kind.CAPACITY,
            "Valid API tokens: {used} of at most {max}. At the limit, new ones are refused.",
            "Revoke tokens that are no longer used, and give new tokens an expiry."),
    USER_TOKEN_LIMIT(
            Kind.CAPACITY,
            "Valid API tokens of one user: {used} of at most {max}. At the limit, new ones are refused.",
            "Revoke tokens that this user no longer needs, and give new tokens an expiry."),
    USER_ROLE_LIMIT(
            Kind.CAPACITY,
            "Roles of one user: {used} of at most {max}. At the limit, further ones are refused.",
            "Take roles from this user, or merge their permissions into fewer roles."),
    CONNECTION_LIMIT(
            Kind.CAPACITY,
            "gRPC connections of {member}: {used} of at most {max}. At the limit, new ones are refused.",
            "Add members, or raise the heap or registry.limits.connections."),
    SUBSCRIPTION_LIMIT(
            Kind.CAPACITY,
            "The subscriptions of {member} use {used} of {max} bytes ({percent}%). At the limit, new ones are"
                    + " refused.",
            "Add members, or raise the heap or registry.limits.subscriptions."),
    HTTP_CONNECTIONS(
            Kind.AT_LIMIT,
            "{member} closes HTTP connections to stay within its limits[ of {connections} connections and {megabytes}"
                    + " MB of buffers]. Cases so far: {count}.",
            "Add members, or raise the heap or registry.limits.http-connections."),
    HTTP_DEADLINE(
            Kind.AT_LIMIT,
            "{member} drops HTTP requests that do not arrive in time. Cases so far: {count}.",
            "Look for a slow network, or for clients that begin requests and do not finish them."),
    HTTP_THREADS(
            Kind.AT_LIMIT,
            "{member} has HTTP requests waiting for a thread. Cases so far: {count}.",
            "Look for other problems that slow down requests, or for clients that do not read responses."),
    HTTP_BUFFERS(
            Kind.AT_LIMIT,
            "{member} rejects large HTTP requests or responses, because too many are in flight. Cases so far:"
                    + " {count}.",
            "Raise the heap, or look for clients that send or read slowly."),
    LONG_POLLS(
            Kind.AT_LIMIT,
            "{member} rejects long polls for configuration. Cases so far: {count}.",
            "Add members, or raise the heap or registry.limits.http-connections."),
    CHANGE_STREAMS(
            Kind.AT_LIMIT,
            "{member} rejects change streams, because too many are open[ (the limit is {streams})]. Cases so far:"
                    + " {count}.",
            "Close consoles that nobody watches."),
    GRPC_CONNECTIONS(
            Kind.AT_LIMIT,
            "{member} has no room for more gRPC connections[ (the limits are {total}, and {pending} before their"
                    + " setup)]. Cases so far: {count}.",
            "Look for an application that leaks connections. If there is none, add members, or raise the heap or the"
                    + " limits registry.limits.connections*."),
    GRPC_BUFFERS(
            Kind.AT_LIMIT,
            "{member} ends gRPC calls, because too many messages are incomplete. Cases so far: {count}.",
            "Look for clients that begin calls and do not finish them."),
    CHECK_RESOLVER(
            Kind.AT_LIMIT,
            "{member} checks health late, because DNS takes more than a second. Cases so far: {count}.",
            "Look at the name server, or register these instances by IP address."),
    CALLER_SCANS(
            Kind.AT_LIMIT,
            "{member} holds back {subject}, which has too many searches, exports and large lists in progress."
                    + " In 10 s, that concerned {count} calls, and {refused} were refused.",
            "Make it ask less often, for less, or one call after another."),
    CALLER_HTTP(
            Kind.AT_LIMIT,
            "{member} holds back {subject}, which has too many HTTP requests in progress."
                    + " In 10 s, that concerned {count} calls, and {refused} were refused.",
            "Make it send fewer at a time. If it is a proxy, list it in registry.access.trusted-proxies."),
    CALLER_GRPC(
            Kind.AT_LIMIT,
            "{member} holds back {subject}, which has too many large gRPC requests in progress."
                    + " In 10 s, that concerned {count} calls, and {refused} were refused.",
            "Look for a loop in that application, such as one that repeats a batch or a listen request."),
    CALLER_CHANGES(
            Kind.AT_LIMIT,
            "{member} holds back {subject}, which has too many large changes in progress."
                    + " In 10 s, that concerned {count} calls, and {refused} were refused.",
            "Make it publish less often, smaller texts, or one after another."),
    LOSS_HELD(
            Kind.LOSS_HELD,
            "{count} of {total} instances of {service} were lost at once[, from {hosts} addresses]. Consumers are"
                    + " still shown them, for {seconds} s at most.",
            "Find out whether they have died, or cannot reach the registry. If they are gone, end it with DELETE"
                    + " /nacos/v3/admin/ns/hold.",
            "Find out whether they have died, or cannot reach the registry. If they are gone, open the service and"
                    + " let them go."),
    SICK_BY_OWN_WORD(
            Kind.SICK,
            "{count} of {total} instances of {service} report being unhealthy ({why}): {addresses}.",
            "Read their logs and health endpoints. They get calls again once they report being healthy."),
    SICK_BY_CHECK(
            Kind.SICK,
            "{count} of {total} instances of {service} fail the registry's check ({why}): {addresses}.",
            "Read their logs, and call the checked path yourself. They get calls again once the check passes."),
    ALL_SICK_BY_OWN_WORD(
            Kind.SICK,
            "{count} of {total} instances of {service} report being unhealthy ({why}): {addresses}."
                    + " No other one serves, so consumers still get them.",
            "Look at what they share, such as a database. Until that works, calls to them may fail."),
    ALL_SICK_BY_CHECK(
            Kind.SICK,
            "{count} of {total} instances of {service} fail the registry's check ({why}): {addresses}."
                    + " No other one serves, so consumers still get them.",
            "Look at what they share, such as a database. If they work, correct the check's path or port, or the network"
                    + " from the registry to them."),
    AVOIDED_STATUS(
            Kind.SICK,
            "Consumers avoid {count} of {total} instances of {service}, whose calls end with {why}: {addresses}."
                    + " Consumers that avoid each: {consumers}.",
            "Read their logs, and then restart or drain them."),
    AVOIDED_SLOW(
            Kind.SICK,
            "Consumers avoid {count} of {total} instances of {service}, whose calls are slow or hang: {addresses}."
                    + " Consumers that avoid each: {consumers}.",
            "Look at their load, their garbage collection and a thread dump, and then restart or drain them."),
    AVOIDED_UNREACHABLE(
            Kind.SICK,
            "Consumers avoid {count} of {total} instances of {service}, whose calls cannot connect: {addresses}."
                    + " Consumers that avoid each: {consumers}.",
            "Check that they listen at these addresses, and the network between them and their consumers."),
    AVOIDED_FAILING(
            Kind.SICK,
            "Consumers avoid {count} of {total} instances of {service}, whose calls fail: {addresses}."
                    + " Consumers that avoid each: {consumers}.",
            "The consumers' logs name the error. Read the providers' logs too, and then restart or drain them."),
    HEARTBEATS_MISSED(
            Kind.UNHEALTHY,
            "[Unhealthy instances: ]{count} of {total} in {service}: {addresses}.",
            "Heartbeats timed out, or the client registered as unhealthy. Check that they are running and can reach"
                    + " the registry."),
    CHECKS_FAIL(
            Kind.UNHEALTHY,
            "[Unhealthy instances: ]{count} of {total} in {service}: {addresses}.",
            "Health checks fail, or an operator marked them unhealthy. Check that they are running and that the"
                    + " registry can reach them."),
    CHECK_UNCLEAR(
            Kind.UNHEALTHY,
            "The health check cannot judge {address} in {service}: {cause}. Such addresses keep their calls, and one member has {count}.",
            "Correct the path or the port, let the members reach the address, or exempt the service from the check."),
    SUBSCRIBER_BEHIND(
            Kind.SUBSCRIBER_BEHIND,
            "{subject} does not acknowledge changes of {service}, and may still call instances that have gone."
                    + " Services affected: {count}.",
            "Check whether the application hangs, or is short of memory or CPU."),
    LIST_TOO_LARGE(
            Kind.LIST_TOO_LARGE,
            "The list of {service} needs {bytes} bytes, but {subscriber} receives at most {limit}. Consumers that get"
                    + " no changes: {count}.",
            "Register fewer instances or less metadata, or raise {settings}."),
    MIRROR_CUT(
            Kind.MIRROR_LINK,
            "The mirror has no connection to {subject}: {cause}",
            "Check its HTTP and gRPC ports. If it is switched off for good, remove registry.mirror.servers."),
    MIRROR_DENIED(
            Kind.MIRROR_LINK,
            "{subject} does not admit the mirror: {cause}",
            "Check registry.mirror.username and its password, and that user's permissions there."),
    MIRROR_UNREADABLE(
            Kind.MIRROR_LINK,
            "The mirror works, but its report cannot read the catalog of {subject}: {cause}",
            "Let the mirror's user read every mirrored namespace there. Move nothing until the report is back."),
    MIRROR_DIFFERS(
            Kind.MIRROR_DIFFERS,
            "The two sides do not list {service} alike[ ({state})]: {addresses}.",
            "GET /nacos/v3/admin/core/mirror gives the reason for each instance.",
            "Open Mirror for the reason of each instance."),
    NOTIFICATIONS_FAIL(
            Kind.NOTIFICATIONS,
            "Notifications do not reach the target {subject}: {cause}.",
            "Check the receiver, and the target's URL, format and secret. Changes wait in the history meanwhile."),
    PATTERN_FITS_NAME(
            Kind.NOTIFICATIONS,
            "A pattern of the target {target} matches nothing, because {pattern} fits the name of a namespace and not its id.",
            "In the target's include and exclude, write {id} in place of {pattern}."),
    PATTERN_FITS_NOTHING(
            Kind.NOTIFICATIONS,
            "A pattern of the target {target} matches nothing, because no namespace has an id that fits {pattern}.",
            "Correct the target's include or exclude, or create that namespace."),
    DNS_CLASH(
            Kind.DNS_CLASH,
            "{count} services have the DNS name {subject}, which answers with the first of them: {services}.",
            "Rename all but one. DNS names ignore case and punctuation."),
    STATUS_SET(
            Kind.SWITCHED_OFF,
            "An operator has set the status of a member to {status}, so it rejects clients.",
            "Undo it with PUT /nacos/v1/ns/operator/switches?{subject}."),
    CONFIG_LOST(
            Kind.CONFIG_LOST,
            "The entry {dataId} in {groupName} of the namespace {namespaceId} is missing, and nobody has deleted it here."
                    + " Applications keep their content, which may be the last copy.",
            "Restore a backup, finish the import, or publish the entry again. If it is meant to be gone, run config delete."
                    + " If you have wiped the server on purpose, run config lost --accept."),
    CONFIG_EDIT_LOST(
            Kind.CONFIG_LOST,
            "Applications have another content of {dataId} in {groupName} of the namespace {namespaceId} than the restored"
                    + " backup, probably from a later edit. They keep it until they read the entry again.",
            "Publish the right content, before you restart those applications. To give them all what the backup has, run"
                    + " config lost --accept."),
    CONFIG_REJECTED(
            Kind.CONFIG_REJECTED,
            "Applications ({applications}) reject the text of {dataId} in {groupName} of the namespace {namespaceId}."
                    + " Listeners on one member that have rejected it: {rejected}; whose refresh probably fails: {retrying}.",
            "See their reasons with config listeners. Correct the text, or go back with config rollback, config gray stop"
                    + " or config delete --heal. If you go back in another way, change a comment too.",
            "Open the entry to see their reasons. Correct the text, or go back there. If you go back in another way, change a"
                    + " comment too."),
    CONFIG_RETRIED(
            Kind.CONFIG_REJECTED,
            "Applications ({applications}) keep reading {dataId} in {groupName} of the namespace {namespaceId} since it changed,"
                    + " so their refresh probably fails. Such listeners on one member: {retrying}.",
            "Find them with config listeners, and read their logs. Correct the text, or go back with config rollback,"
                    + " config gray stop or config delete --heal. If you go back in another way, change a comment too.",
            "Open the entry to find them, and read their logs. Correct the text, or go back there. If you go back in another way,"
                    + " change a comment too."),
    GRAY_RELEASE_OLD(
            Kind.GRAY_RELEASE,
            "The gray release {grayName} of {dataId} in {groupName} began {days} days ago. Its clients do not get edits of the entry.",
            "Promote it or stop it, with the command config gray.",
            "Open the entry, and promote or stop the release."),
    PUSHES_OFF(
            Kind.SWITCHED_OFF,
            "An operator has switched off pushes: consumers receive changes late.",
            "Undo it with PUT /nacos/v1/ns/operator/switches?{subject}."),
    CHECKS_OFF(
            Kind.SWITCHED_OFF,
            "An operator has switched off health checks: dead instances stay healthy.",
            "Undo it with PUT /nacos/v1/ns/operator/switches?{subject}."),
    LOGIN_SOURCE_DOWN(
            Kind.LOGIN_SOURCE,
            "The login source {subject} is unavailable, so nobody can log in through it: {cause}",
            "Repair it before registry.access.outage-grace ends, and do not restart the applications that use it."),
    AMBIGUOUS_GROUP(
            Kind.LOGIN_SOURCE,
            "The name {subject} gives no role, because several groups have it: {groups}",
            "Put the DN of one of them into registry.access.group-roles, in double quotes."),
    DISTRIBUTION_LIST(
            Kind.LOGIN_SOURCE,
            "{subject} gives no role, because it is a distribution list.",
            "Put the DN of a security group into registry.access.group-roles, in double quotes."),
    DENIED(
            Kind.REFUSED,
            "[Denied calls: ]{count} from {subject}. The last: {action} ({cause}).",
            "As an administrator, find the user with GET /nacos/v3/admin/core/ops/flight?kind=refused. Then correct"
                    + " the application's credentials, or grant the missing permission.",
            "As an administrator, find the user under Access. Then correct the application's credentials, or grant"
                    + " the missing permission."),
    LOGIN_EXPIRED(
            Kind.REFUSED,
            "[Denied calls: ]{count} from {subject}. The last: {action}, with a login or token that has expired.",
            "The password may be right, but the caller did not log in again. nacos-client 3.0.0 to 3.1.0 has this fault"
                    + " on one or two CPUs: start it with -DclientWorkerThreadCount=4, or upgrade it to 3.1.1."
                    + " If the caller uses an API token, give it a new one."),
    LOGIN_OF_OTHER_KEY(
            Kind.REFUSED,
            "[Denied calls: ]{count} from {subject}. The last: {action}, with a login that this cluster has not signed.",
            "If this cluster was restored, has new keys or has taken the address of a Nacos, restart the application,"
                    + " providers first: nacos-client before 2.5 keeps its old login for hours. Otherwise give all"
                    + " members the same registry.access.token-keys."),
    LOGINS_FAIL(
            Kind.REFUSED,
            "Logins with one user name fail from {count} addresses: {addresses}.",
            "Correct the password in these applications, or remove a login that came with a sample project."),
    INTERNAL_ERRORS(
            Kind.OWN_MISTAKES,
            "{subject} recovered from internal errors: {count}.",
            "Report them: its log has each with its cause."),
    LOG_GAPS(
            Kind.NOT_RECORDED,
            "Lines missing in the log of {subject}, because its output did not take them: {count}.",
            "Look at what reads its output, such as the container runtime or a log shipper, and at the disk of the log."),
    AUDIT_GAPS(
            Kind.NOT_RECORDED,
            "Events missing in the audit log of {subject}: {count}.",
            "Look at the disk: it is full, or too slow. If the entries are printed, also look at what reads the output.");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    private final Kind kind;
    private final String text;
    private final String advice;
    private final String consoleText;
    private final String consoleAdvice;

    Reason(Kind kind, String text, String advice) {
        this(kind, text, advice, advice);
    }

    /** {@code consoleAdvice} names a screen where {@code advice} names an HTTP call. */
    Reason(Kind kind, String text, String advice, String consoleAdvice) {
        this.kind = kind;
        this.text = text.replace("[", "").replace("]", "");
        this.advice = advice;
        this.consoleText = text.replaceAll("\\[.*?]", "");
        this.consoleAdvice = consoleAdvice;
    }

    public String externalName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** A cause at the end is in English, so the console shows it apart, as a detail. */
    public String consoleText() {
        return consoleText.replaceFirst(": \\{cause}\\.?$", ".");
    }

    public String consoleAdvice() {
        return consoleAdvice;
    }

    public Problem critical(String subject) {
        return critical(subject, Map.of());
    }

    public Problem critical(String subject, Map<String, ?> values) {
        return problem(Severity.CRITICAL, subject, values);
    }

    public Problem warning(String subject) {
        return warning(subject, Map.of());
    }

    public Problem warning(String subject, Map<String, ?> values) {
        return problem(Severity.WARNING, subject, values);
    }

    public Problem notice(String subject, Map<String, ?> values) {
        return problem(Severity.NOTICE, subject, values);
    }

    /**
     * Fills in the sentences. A {@link ServiceKey} is sent as its three names. A missing value reads "?", because an
     * exception would hide the problem.
     */
    public Problem problem(Severity severity, String subject, Map<String, ?> values) {
        Map<String, String> sent = new HashMap<>();
        values.forEach((name, value) -> {
            if (value instanceof ServiceKey service) {
                sent.put("namespaceId", service.namespace());
                sent.put("groupName", service.group());
                sent.put("serviceName", service.name());
            } else if (!isInBrackets("{" + name + "}")) {
                sent.put(name, String.valueOf(value));
            }
        });
        return new Problem(
                kind,
                severity,
                subject,
                fill(text, name -> format(name, subject, values)),
                fill(advice, name -> format(name, subject, values)),
                0,
                externalName(),
                sent);
    }

    private boolean isInBrackets(String placeholder) {
        return text.contains(placeholder) && !consoleText.contains(placeholder);
    }

    /** Replaces each name in braces with its value, in these sentences or in others that are written like them. */
    public static String fill(String sentence, UnaryOperator<String> values) {
        return PLACEHOLDER
                .matcher(sentence)
                .replaceAll(found -> Matcher.quoteReplacement(values.apply(found.group(1))));
    }

    /** The console has the same cases, in the reader's language and time zone. */
    private static String format(String name, String subject, Map<String, ?> values) {
        Object value = name.equals("subject") ? subject : values.get(name);
        if (value == null) {
            return "?";
        }
        if (name.equals("endsMillis") && value instanceof Number millis) {
            return Instant.ofEpochMilli(millis.longValue()).toString();
        }
        boolean more = name.equals("addresses")
                && values.get("count") instanceof Number count
                && count.longValue() > value.toString().split(", ", -1).length;
        return more ? value + " and others" : value.toString();
    }
}
