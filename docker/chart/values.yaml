# All objects are named after the release.

# With its tag. A name with the domain .invalid is a placeholder that cannot be pulled.
image: registry.invalid/registry-server
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# 1 for a standalone server, or 3 to 9 for a cluster. The members follow a change; see docs/kubernetes.md#scaling.
replicas: 3
clusterDomain: cluster.local

# required, or else open or report, with which anybody who reaches a pod can read and change everything.
# registry.access.clients in settings replaces it.
accessMode: required

# A Secret with the keys cluster-secret and, optionally, admin-password and token-keys.
# Without one, the chart generates a Secret and keeps it.
# Name one where the chart is rendered without access to the cluster, as by Argo CD: each rendering would make new values.
existingSecret: ""

# Each member's volume. Kubernetes allows no change of these later.
storage:
  size: 2Gi
  className: ""

# The server needs 1.25 times its heap plus 250 MB, and warns at its start if the memory limit is lower.
resources:
  requests: {cpu: 500m, memory: 768Mi}
  limits: {memory: 1Gi}
# Replaces the image's options, which give the heap 60% of the memory limit.
javaOptions: ""

tls:
  # A Secret with tls.crt and tls.key, and with ca.crt for cluster and clientAuth. Without one, there is no TLS.
  secret: ""
  # "off" or required
  http: required
  # "off", optional or required
  grpc: required
  # "off", optional, preferred or required; a running cluster takes these steps one by one.
  cluster: required
  # Whether gRPC clients need a certificate. Probes have none, so http must be "off".
  clientAuth: false

# Further ports; 0 for none. DNS uses UDP and TCP.
dns:
  port: 0
  # The namespaces that DNS answers for, or "*". DNS has no login, so they must be named where clients need one.
  namespaces: []
eureka:
  port: 0

# For clients. NodePort and LoadBalancer also publish the further ports, and hide the callers' addresses: registry.dns.networks
# then keeps nobody out.
service:
  type: ClusterIP
  annotations: {}

# For the console and the HTTP API; gRPC clients need the service. With tls.http, tell the controller to use HTTPS.
ingress:
  enabled: false
  className: ""
  annotations: {}
  # Host names
  hosts: []
  # As in an Ingress: [{secretName: …, hosts: […]}]
  tls: []

# Opens the ports between members only to members, and the others only to clients. Outgoing traffic is not restricted.
networkPolicy:
  enabled: false
  # As "from" in a NetworkPolicy; include Prometheus and the ingress controller. Empty for all pods of the namespace.
  clients: []

# The pods never get its API token. Without a name they use the namespace's default, or the created one.
serviceAccountName: ""
serviceAccount:
  create: false
  annotations: {}

# Each field replaces its default, and "" removes it, as for platforms that assign runAsUser, runAsGroup and fsGroup.
# Defaults: those three are 10001, runAsNonRoot, and the seccomp profile RuntimeDefault.
podSecurityContext: {}
# The same for the container. Defaults: readOnlyRootFilesystem, no privilege escalation, no capabilities.
securityContext: {}

# Lets Kubernetes evict only one member at a time.
disruptionBudget:
  enabled: true

# For how long a member that is asked to stop may wait until the majority can do without it; see docs/kubernetes.md#updates.
terminationGracePeriodSeconds: 604800
# With OnDelete, only the pods that you delete get a change.
updateStrategy: RollingUpdate

# These two need the Prometheus operator. The labels are those by which your Prometheus selects them.
serviceMonitor:
  enabled: false
  labels: {}
  # Further fields of the endpoint, such as interval, basicAuth or tlsConfig.
  endpoint: {}
# The rules cover all servers that a Prometheus scrapes, so enable them in one release.
alerts:
  enabled: false
  labels: {}

# The targets of docs/notifications.md, by name. existingSecret names a Secret with the key url and, if calls are signed, the key
# secret. language, events, include and exclude are optional. The pods read a changed Secret at their next start.
#   ops: {format: feishu, existingSecret: ops-robot, events: [config, services], include: ["prod/*/*"]}
notifications: {}

# Any other setting of docs/reference/settings.md, such as registry.limits.connections: 20000
settings: {}
# Variables in the form of Kubernetes, for settings that are secret.
env: []

# Only /data, /tmp and these are writable.
volumes: []
volumeMounts: []
# For the pods and all objects of the chart.
commonLabels: {}
podLabels: {}
podAnnotations: {}
priorityClassName: ""
schedulerName: ""
runtimeClassName: ""
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
# Replaces the default, which prefers one member per host.
affinity: {}
