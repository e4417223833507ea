{{- $scheme := include "registry.scheme" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels: {{- include "registry.labels" (list . (dict "component" "peers")) | nindent 4 }}
spec:
  # Headless: a name for each node, and service records that lead to all of them.
  clusterIP: None
  # The nodes look for each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {app: {{ quote .Release.Name }}}
  ports:
    - {name: http, port: 8848, targetPort: http, appProtocol: {{ $scheme }}}
    # A client is known by its connection, so a sidecar must not proxy this as HTTP/2.
    - {name: grpc, port: 9848, targetPort: grpc, appProtocol: tcp}
    - {name: raft, port: 7848, targetPort: raft, appProtocol: tcp}
    - {name: cluster, port: 9849, targetPort: cluster, appProtocol: tcp}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "registry.labels" (list .) | nindent 4 }}
  {{- $annotations := dict }}
  {{- if eq .Values.service.type "LoadBalancer" }}
  {{- /* Azure prefers appProtocol to its own default, TCP, and to a protocol that is chosen for the whole service. */}}
  {{- $chosen := get (.Values.service.annotations | default dict) "service.beta.kubernetes.io/azure-load-balancer-health-probe-protocol" }}
  {{- $ports := list 8848 (int .Values.eureka.port) }}
  {{- if $chosen }}{{ $ports = concat $ports (list 9848 (int .Values.dns.port)) }}{{ end }}
  {{- range compact $ports }}
  {{- $annotations = set $annotations (printf "service.beta.kubernetes.io/port_%d_health-probe_protocol" .) ($chosen | default "tcp") }}
  {{- end }}
  {{- end }}
  {{- with mergeOverwrite $annotations (.Values.service.annotations | default dict) }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  # For clients: the nodes that are ready.
  selector: {app: {{ quote .Release.Name }}}
  ports:
    - {name: http, port: 8848, targetPort: http, appProtocol: {{ $scheme }}}
    - {name: grpc, port: 9848, targetPort: grpc, appProtocol: tcp}
    {{- range include "registry.optionalPorts" (dict "root" . "field" "port") | fromYamlArray }}
    - {{ set . "appProtocol" (eq .name "eureka" | ternary $scheme (lower (.protocol | default "TCP"))) | toJson }}
    {{- end }}
