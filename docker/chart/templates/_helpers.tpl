{{/* Empty for a standalone server. */}}
{{- define "registry.clustered" -}}
{{- if gt (int .Values.replicas) 1 }}true{{ end }}
{{- end }}

{{- define "registry.scheme" -}}
{{- if and .Values.tls.secret (eq .Values.tls.http "required") }}https{{ else }}http{{ end }}
{{- end }}

{{- define "registry.probe" -}}
httpGet: {path: /nacos/actuator/health/{{ .probe }}, port: http{{ if eq (include "registry.scheme" .root) "https" }}, scheme: HTTPS{{ end }}}
{{- end }}

{{/* The optional ports, with their number in the field .field. */}}
{{- define "registry.optionalPorts" -}}
{{- with .root.Values.dns.port }}
- {name: dns, {{ $.field }}: {{ . }}, protocol: UDP}
- {name: dns-tcp, {{ $.field }}: {{ . }}, protocol: TCP}
{{- end }}
{{- with .root.Values.eureka.port }}
- {name: eureka, {{ $.field }}: {{ . }}}
{{- end }}
{{- end }}

{{/* The rules that the schema cannot explain. */}}
{{- define "registry.check" -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" .Release.Name) }}
{{- fail (printf "release: %s (expected: a letter, then up to 51 letters, digits or dashes)" .Release.Name) }}
{{- end }}
{{- if and .Values.tls.clientAuth (or (not .Values.tls.secret) (eq .Values.tls.http "required") (eq .Values.tls.grpc "off")) }}
{{- fail "tls.clientAuth: true (expected: with tls.secret, TLS for gRPC, and tls.http=off, because probes have no certificate)" }}
{{- end }}
{{- if and .Values.dns.port (eq (int .Values.dns.port) (int .Values.eureka.port)) }}
{{- fail (printf "eureka.port: %v (expected: another port than dns.port)" .Values.eureka.port) }}
{{- end }}
{{- $clients := get .Values.settings "registry.access.clients" | default .Values.accessMode }}
{{- if and .Values.dns.port (eq $clients "required") (not .Values.dns.namespaces) }}
{{- fail "dns.namespaces: not set (expected: the namespaces that anybody may read through DNS, since clients must log in)" }}
{{- end }}
{{- range $name, $value := .Values.settings }}
{{- if regexMatch "(?i)(secret|password|token.?keys)$" $name }}
{{- fail (printf "settings: %s (expected: in env, from a Secret; settings are visible to all who may list pods)" $name) }}
{{- end }}
{{- if regexMatch "^(server\\.(port|address)|registry\\.(data-dir|access\\.mode|cluster\\.(members|file|dns|expect|advertise)|tls\\.(http|grpc|cluster|client-auth)|(raft|dns|eureka)\\.port|dns\\.namespaces|grpc\\..*-port))$" $name }}
{{- fail (printf "settings: %s (expected: not set; the chart sets it from its other values)" $name) }}
{{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if and .spec.replicas (ne (eq (int .spec.replicas) 1) (eq (int $.Values.replicas) 1)) }}
{{- fail (printf "replicas: %v, now %v (expected: a new release and a restored backup, to change between a standalone server and a cluster)" $.Values.replicas .spec.replicas) }}
{{- end }}
{{- end }}
{{- end }}
