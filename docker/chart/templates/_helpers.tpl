{{/* An upgrade with --reuse-values brings no defaults for values that the previous release's chart lacked, so those may be missing. */}}

{{/* Takes a list: the root, then further labels. */}}
{{- define "registry.labels" -}}
{{- $root := first . }}
{{- $labels := dict "app" $root.Release.Name }}
{{- range append (rest .) $root.Values.commonLabels }}{{ $labels = merge $labels (. | default dict) }}{{ end }}
{{- merge $labels (dict "app.kubernetes.io/name" "registry" "app.kubernetes.io/instance" $root.Release.Name) | toYaml }}
{{- end }}

{{/* Takes a list: default fields as YAML, and fields that replace them. An empty one removes its default. */}}
{{- define "registry.overlay" -}}
{{- $fields := first . | fromYaml }}
{{- range $name, $value := last . }}
{{- if has (toJson $value) (list `""` "null") }}{{ $fields = omit $fields $name }}{{ else }}{{ $fields = set $fields $name $value }}{{ end }}
{{- end }}
{{- toYaml $fields }}
{{- end }}

{{- define "registry.serviceAccount" -}}
{{- if .Values.serviceAccountName }}{{ .Values.serviceAccountName }}{{ else if (.Values.serviceAccount).create }}{{ .Release.Name }}{{ end }}
{{- end }}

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
{{- if regexMatch "(?i)^registry\\.notify\\.(targets|.*\\.url)$" $name }}
{{- fail (printf "settings: %s (expected: in notifications, which takes the URL from a Secret)" $name) }}
{{- end }}
{{- $takesUrl := regexMatch "(?i)^registry\\.(access\\.|mirror\\.|notify\\.console.?address$)" $name }}
{{- if and (regexMatch "(?i)^registry\\.|\\.notify\\." $name) (not $takesUrl) (regexMatch "(?i)https?://" (toString $value)) }}
{{- fail (printf "settings: %s (expected: no URL; that of a target goes into a Secret, which notifications names)" $name) }}
{{- end }}
{{- if regexMatch "(?i)(secret|password|token.?keys)$" $name }}
{{- fail (printf "settings: %s (expected: in env, from a Secret; settings are visible to all who may list pods)" $name) }}
{{- end }}
{{- if regexMatch "^(server\\.(port|address)|registry\\.(data-dir|access\\.mode|cluster\\.(members|file|dns|expect|advertise|stateful-set)|tls\\.(http|grpc|cluster|client-auth)|(raft|dns|eureka)\\.port|dns\\.namespaces|grpc\\..*-port))$" $name }}
{{- fail (printf "settings: %s (expected: not set; the chart sets it from its other values)" $name) }}
{{- end }}
{{- end }}
{{- /* Not in the schema, whose errors show the value. */}}
{{- $secrets := dict "existingSecret" .Values.existingSecret "tls.secret" .Values.tls.secret }}
{{- range $target, $values := .Values.notifications }}
{{- $secrets = set $secrets (printf "notifications.%s.existingSecret" $target) $values.existingSecret }}
{{- end }}
{{- range $name, $value := $secrets }}
{{- if not (regexMatch "^[a-z0-9.-]*$" ($value | default "")) }}
{{- fail (printf "%s: *** (expected: the name of a Secret, not its content)" $name) }}
{{- end }}
{{- end }}
{{- range $value := list "commonLabels" "podLabels" }}
{{- if hasKey (get $.Values $value | default dict) "app" }}
{{- fail (printf "%s: app (expected: other labels; this one selects the pods)" $value) }}
{{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if and .spec.replicas (ne (eq (int .spec.replicas) 1) (eq (int $.Values.replicas) 1)) }}
{{- fail (printf "replicas: %v, now %v (expected: a new release and a restored backup, to change between a standalone server and a cluster)" $.Values.replicas .spec.replicas) }}
{{- end }}
{{- if lt (int $.Values.replicas) (int .spec.replicas) }}{{ include "registry.checkScaleDown" (dict "root" $ "now" (int .spec.replicas)) }}{{ end }}
{{- if ne ($.Values.updateStrategy | default "") "OnDelete" }}{{ include "registry.checkUpdate" (dict "root" $ "now" (int .spec.replicas)) }}{{ end }}
{{- end }}
{{- end }}

{{/* Refuses a scale-down that would cost a running cluster its majority. */}}
{{- define "registry.checkScaleDown" -}}
{{- $release := .root.Release }}
{{- $wanted := int .root.Values.replicas }}
{{- $staying := 0 }}
{{- $leaving := 0 }}
{{- range $ordinal := until .now }}
  {{- $pod := lookup "v1" "Pod" $release.Namespace (printf "%s-%d" $release.Name $ordinal) }}
  {{- range ($pod.status).conditions }}
    {{- if and (eq .type "Ready") (eq .status "True") }}
      {{- if lt $ordinal $wanted }}
        {{- $staying = add1 $staying }}
      {{- else }}
        {{- $leaving = add1 $leaving }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and $leaving (le $staying (div $wanted 2)) }}
{{- fail (printf "replicas: %d, with %d of those pods ready (expected: at least %d, a majority)" $wanted $staying (add1 (div $wanted 2))) }}
{{- end }}
{{- end }}

{{/*
Refuses to replace a pod that the majority needs, if it might not wait: that takes a server and a chart of 2.1 or later, and
an image does not tell its version. The controller passes no pod that is down, but begins with the last one.
*/}}
{{- define "registry.checkUpdate" -}}
{{- $release := .root.Release }}
{{- $down := list }}
{{- $endangered := "" }}
{{- range $ordinal := until .now }}
  {{- $name := printf "%s-%d" $release.Name $ordinal }}
  {{- $pod := lookup "v1" "Pod" $release.Namespace $name }}
  {{- $ready := false }}
  {{- range ($pod.status).conditions }}{{ if and (eq .type "Ready") (eq .status "True") }}{{ $ready = true }}{{ end }}{{ end }}
  {{- if not $ready }}
    {{- $down = append $down $name }}
  {{- else if and $down (lt $ordinal (int $.root.Values.replicas)) }}
    {{- $sameImage := false }}
    {{- /* An admission webhook may have put a mirror before the name. */}}
    {{- range $pod.spec.containers }}{{ if contains (base $.root.Values.image) .image }}{{ $sameImage = true }}{{ end }}{{ end }}
    {{- if or (not $sameImage) (le (int $pod.spec.terminationGracePeriodSeconds) 70) }}{{ $endangered = $name }}{{ end }}
  {{- end }}
{{- end }}
{{- if and $endangered (eq (sub .now (len $down)) (add1 (div .now 2))) }}
{{- fail (printf "%s: not ready, so the majority needs %s, which this upgrade would stop (expected: ready pods; to mend them by this upgrade, add --set updateStrategy=OnDelete, delete them, and then upgrade with --set updateStrategy=RollingUpdate)" (join ", " $down) $endangered) }}
{{- end }}
{{- end }}
