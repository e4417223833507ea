{{- if .Values.serviceMonitor.enabled }}
{{- $endpoint := .Values.serviceMonitor.endpoint }}
{{- $metrics := get .Values.settings "registry.access.metrics" | default (ternary "required" .Values.accessMode (hasKey .Values.settings "registry.access.clients")) }}
{{- if and (eq $metrics "required") (not $endpoint.basicAuth) (not $endpoint.authorization) }}
{{- fail "serviceMonitor: metrics need a login (expected: serviceMonitor.endpoint.basicAuth, or registry.access.metrics: open in settings)" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "registry.labels" (list . .Values.serviceMonitor.labels) | nindent 4 }}
spec:
  # This service has the members that are not ready, too.
  selector:
    matchLabels: {app: {{ quote .Release.Name }}, component: peers}
  endpoints:
    - port: http
      path: /nacos/actuator/prometheus
      scheme: {{ include "registry.scheme" . }}
      relabelings:
        # The job that the alert rules ask for.
        - {targetLabel: job, replacement: registry}
        {{- with $endpoint.relabelings }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with omit $endpoint "relabelings" }}{{ toYaml . | nindent 6 }}{{ end }}
{{- end }}
{{- if .Values.alerts.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "registry.labels" (list . .Values.alerts.labels) | nindent 4 }}
spec:
  groups: {{- (.Files.Get "alerts.yml" | fromYaml).groups | required "alerts.yml: no rules (expected: a copy of docs/alerts.yml)" | toYaml | nindent 4 }}
{{- end }}
