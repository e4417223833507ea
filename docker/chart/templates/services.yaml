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
    - {name: http, port: 8848, targetPort: http}
    - {name: grpc, port: 9848, targetPort: grpc}
    - {name: raft, port: 7848, targetPort: raft}
    - {name: cluster, port: 9849, targetPort: cluster}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "registry.labels" (list .) | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  # For clients: the nodes that are ready.
  selector: {app: {{ quote .Release.Name }}}
  ports:
    - {name: http, port: 8848, targetPort: http}
    - {name: grpc, port: 9848, targetPort: grpc}
    {{- with include "registry.optionalPorts" (dict "root" . "field" "port") }}{{ trim . | nindent 4 }}{{ end }}
