{{- if (.Values.networkPolicy).enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "registry.labels" (list .) | nindent 4 }}
spec:
  podSelector:
    matchLabels: {app: {{ quote .Release.Name }}}
  # Not Egress: health checks and UDP pushes go wherever the instances are.
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: {{ quote .Release.Name }}}
      ports: [{port: 8848}, {port: 7848}, {port: 9849}]
    - from: {{- .Values.networkPolicy.clients | default (list (dict "podSelector" dict)) | toYaml | nindent 8 }}
      ports:
        - {port: 8848}
        - {port: 9848}
        {{- range include "registry.optionalPorts" (dict "root" . "field" "port") | fromYamlArray }}
        - {{ omit . "name" | toJson }}
        {{- end }}
{{- end }}
