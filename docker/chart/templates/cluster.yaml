{{- if include "registry.clustered" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-members
  labels: {{- include "registry.labels" (list .) | nindent 4 }}
data:
  # How many pods form a new cluster. It is not in the pods' template, so that scaling restarts none of them.
  expect: {{ quote .Values.replicas }}
{{- if .Values.disruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "registry.labels" (list .) | nindent 4 }}
spec:
  # The others are a majority.
  maxUnavailable: 1
  selector:
    matchLabels: {app: {{ quote .Release.Name }}}
{{- end }}
{{- end }}
