{{- include "registry.check" . }}
{{- $name := .Release.Name }}
{{- $clustered := include "registry.clustered" . }}
{{- $domain := printf "%s-peers.$(POD_NAMESPACE).svc.%s" $name .Values.clusterDomain }}
{{- $secret := .Values.existingSecret | default $name }}
{{- $tls := .Values.tls }}
{{- $ownKeys := .Values.ownTokenKeys }}
{{- range .Values.env }}{{ if regexMatch "^(REGISTRY_ACCESS_TOKEN_?KEYS|NACOS_AUTH_TOKEN)$" .name }}{{ $ownKeys = true }}{{ end }}{{ end }}
{{- $needsTmp := true }}
{{- range .Values.volumeMounts }}{{ if eq (clean .mountPath) "/tmp" }}{{ $needsTmp = false }}{{ end }}{{ end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "registry.labels" (list .) | nindent 4 }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ .Values.replicas }}
  # None is ready until all are there for the first time, so none may wait for another one.
  podManagementPolicy: Parallel
  updateStrategy:
    {{- if eq (.Values.updateStrategy | default "") "OnDelete" }}
    type: OnDelete
    {{- else }}
    # One after another, each when the one before is ready.
    type: RollingUpdate
    # Without this, a broken pod that is deleted during an update would return with the former template.
    rollingUpdate: {partition: 0}
    {{- end }}
  selector:
    matchLabels: {app: {{ quote $name }}}
  template:
    metadata:
      labels: {{- include "registry.labels" (list . .Values.podLabels) | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      {{- with include "registry.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      # A stop takes seconds. But a member first waits until the majority can do without it, and an update waits with it.
      terminationGracePeriodSeconds: {{ if $clustered }}{{ .Values.terminationGracePeriodSeconds | default 604800 | int }}{{ else }}70{{ end }}
      securityContext: {{- include "registry.overlay" (list "{runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}" .Values.podSecurityContext) | nindent 8 }}
      {{- range $field := list "imagePullSecrets" "priorityClassName" "schedulerName" "runtimeClassName" "nodeSelector" "tolerations" "topologySpreadConstraints" "affinity" }}
      {{- with get $.Values $field }}{{ dict $field . | toYaml | nindent 6 }}{{ end }}
      {{- end }}
      {{- if not .Values.affinity }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: {{ quote $name }}}
      {{- end }}
      containers:
        - name: registry
          image: {{ quote .Values.image }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          {{- with .Values.settings }}
          args:
            {{- range $setting, $value := . }}
            {{- /* JSON keeps a million from becoming 1e+06. */}}
            - {{ printf "--%s=%s" $setting (ternary $value (toJson $value) (kindIs "string" $value)) | quote }}
            {{- end }}
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            {{- if $clustered }}
            - name: REGISTRY_CLUSTER_DNS
              value: _http._tcp.{{ $domain }}
            # Under a name of its own: an update cannot always turn a value into a valueFrom.
            - name: MEMBERS_EXPECTED
              valueFrom: {configMapKeyRef: {name: {{ $name }}-members, key: expect}}
            - name: REGISTRY_CLUSTER_EXPECT
              value: $(MEMBERS_EXPECTED)
            # Members join and leave as the number of replicas changes.
            - name: REGISTRY_CLUSTER_STATEFUL_SET
              value: "true"
            # As the service records have it, and the same after a restart.
            - name: REGISTRY_CLUSTER_ADVERTISE
              value: $(POD_NAME).{{ $domain }}:8848
            - name: REGISTRY_CLUSTER_SECRET
              valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: cluster-secret}}
            - name: REGISTRY_CLUSTER_SECOND_SECRET
              valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: cluster-second-secret, optional: true}}
            {{- end }}
            {{- if not (hasKey .Values.settings "registry.access.clients") }}
            - name: REGISTRY_ACCESS_MODE
              value: {{ .Values.accessMode }}
            {{- end }}
            - name: REGISTRY_ACCESS_ADMIN_PASSWORD
              valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: admin-password, optional: true}}
            {{- if not $ownKeys }}
            - name: REGISTRY_ACCESS_TOKEN_KEYS
              valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: token-keys, optional: true}}
            {{- end }}
            {{- if $tls.secret }}
            {{- $betweenMembers := and $clustered (ne $tls.cluster "off") }}
            - {name: REGISTRY_TLS_HTTP, value: {{ quote $tls.http }}}
            - {name: REGISTRY_TLS_GRPC, value: {{ quote $tls.grpc }}}
            - {name: REGISTRY_TLS_CERTIFICATE, value: /tls/tls.crt}
            - {name: REGISTRY_TLS_PRIVATE_KEY, value: /tls/tls.key}
            {{- if $betweenMembers }}
            - {name: REGISTRY_TLS_CLUSTER, value: {{ $tls.cluster }}}
            {{- end }}
            {{- if $tls.clientAuth }}
            - {name: REGISTRY_TLS_CLIENT_AUTH, value: need}
            {{- end }}
            {{- if or $betweenMembers $tls.clientAuth }}
            - {name: REGISTRY_TLS_TRUST_CERTIFICATE, value: /tls/ca.crt}
            {{- end }}
            {{- end }}
            {{- range $variable, $value := dict "REGISTRY_DNS_PORT" .Values.dns.port "REGISTRY_DNS_NAMESPACES" (join "," .Values.dns.namespaces) "REGISTRY_EUREKA_PORT" .Values.eureka.port "JAVA_OPTS" .Values.javaOptions }}
            {{- if $value }}
            - {name: {{ $variable }}, value: {{ quote $value }}}
            {{- end }}
            {{- end }}
            {{- with .Values.notifications }}
            - {name: REGISTRY_NOTIFY_TARGETS, value: {{ keys . | sortAlpha | join "," | quote }}}
            {{- range $target, $values := . }}
            {{- $prefix := printf "REGISTRY_NOTIFY_%s" ($target | upper | replace "-" "_") }}
            - {name: {{ $prefix }}_FORMAT, value: {{ $values.format }}}
            - name: {{ $prefix }}_URL
              valueFrom: {secretKeyRef: {name: {{ quote $values.existingSecret }}, key: url}}
            - name: {{ $prefix }}_SECRET
              valueFrom: {secretKeyRef: {name: {{ quote $values.existingSecret }}, key: secret, optional: {{ ne $values.format "json" }}}}
            {{- with $values.language }}
            - {name: {{ $prefix }}_LANGUAGE, value: {{ . }}}
            {{- end }}
            {{- range $list := list "events" "include" "exclude" }}
            {{- with get $values $list }}
            - {name: {{ $prefix }}_{{ upper $list }}, value: {{ join "," . | quote }}}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: http, containerPort: 8848}
            - {name: grpc, containerPort: 9848}
            - {name: raft, containerPort: 7848}
            - {name: cluster, containerPort: 9849}
            {{- with include "registry.optionalPorts" (dict "root" . "field" "containerPort") }}{{ trim . | nindent 12 }}{{ end }}
          startupProbe:
            {{ include "registry.probe" (dict "root" . "probe" "liveness") }}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
            terminationGracePeriodSeconds: 70
          livenessProbe:
            {{ include "registry.probe" (dict "root" . "probe" "liveness") }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 70
          readinessProbe:
            {{ include "registry.probe" (dict "root" . "probe" "readiness") }}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: {{- include "registry.overlay" (list "{allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}" .Values.securityContext) | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            {{- if $tls.secret }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
            {{- with .Values.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
            {{- if $needsTmp }}
            - {name: registry-tmp, mountPath: /tmp}
            {{- end }}
      volumes:
        {{- if $tls.secret }}
        - name: tls
          secret: {secretName: {{ quote $tls.secret }}}
        {{- end }}
        {{- with .Values.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- if $needsTmp }}
        - {name: registry-tmp, emptyDir: {}}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
