# Made from the chart by docker/render.
# Three members that require a login. Push the image to a repository of your own, create the secret, and put the image's name in:
#   kubectl create secret generic registry --from-literal=cluster-secret="$(head -c 32 /dev/urandom | base64)" \
#     --from-literal=admin-password="$(head -c 18 /dev/urandom | base64)"
#   sed "s|registry.invalid/registry-server|$IMAGE|" docker/kubernetes.yaml | kubectl apply -f -
---
# Source: registry/templates/cluster.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: registry
  labels:
    app: registry
    app.kubernetes.io/instance: registry
    app.kubernetes.io/name: registry
spec:
  # The others are a majority.
  maxUnavailable: 1
  selector:
    matchLabels: {app: "registry"}

---
# Source: registry/templates/cluster.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: registry-members
  labels:
    app: registry
    app.kubernetes.io/instance: registry
    app.kubernetes.io/name: registry
data:
  # How many pods form a new cluster. It is not in the pods' template, so that scaling restarts none of them.
  expect: "3"
---
# Source: registry/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: registry-peers
  labels:
    app: registry
    app.kubernetes.io/instance: registry
    app.kubernetes.io/name: registry
    component: peers
spec:
  # Headless: a name for each node, and service records that lead to all of them.
  clusterIP: None
  # The nodes look for each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {app: "registry"}
  ports:
    - {name: http, port: 8848, targetPort: http, appProtocol: http}
    # A client is known by its connection, so a sidecar must not proxy this as HTTP/2.
    - {name: grpc, port: 9848, targetPort: grpc, appProtocol: tcp}
    - {name: raft, port: 7848, targetPort: raft, appProtocol: tcp}
    - {name: cluster, port: 9849, targetPort: cluster, appProtocol: tcp}
---
# Source: registry/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: registry
  labels:
    app: registry
    app.kubernetes.io/instance: registry
    app.kubernetes.io/name: registry
spec:
  type: ClusterIP
  # For clients: the nodes that are ready.
  selector: {app: "registry"}
  ports:
    - {name: http, port: 8848, targetPort: http, appProtocol: http}
    - {name: grpc, port: 9848, targetPort: grpc, appProtocol: tcp}

---
# Source: registry/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: registry
  labels:
    app: registry
    app.kubernetes.io/instance: registry
    app.kubernetes.io/name: registry
spec:
  serviceName: registry-peers
  replicas: 3
  # None is ready until all are there for the first time, so none may wait for another one.
  podManagementPolicy: Parallel
  updateStrategy:
    # One after another, each when the one before is ready.
    type: RollingUpdate
    # Without this, a broken pod that is deleted during an update would return with the former template.
    rollingUpdate: {partition: 0}
  selector:
    matchLabels: {app: "registry"}
  template:
    metadata:
      labels:
        app: registry
        app.kubernetes.io/instance: registry
        app.kubernetes.io/name: registry
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      # A stop takes seconds. But a member first waits until the majority can do without it, and an update waits with it.
      terminationGracePeriodSeconds: 604800
      securityContext:
        fsGroup: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: "registry"}
      containers:
        - name: registry
          image: "registry.invalid/registry-server"
          imagePullPolicy: IfNotPresent
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: REGISTRY_CLUSTER_DNS
              value: _http._tcp.registry-peers.$(POD_NAMESPACE).svc.cluster.local
            # Under a name of its own: an update cannot always turn a value into a valueFrom.
            - name: MEMBERS_EXPECTED
              valueFrom: {configMapKeyRef: {name: registry-members, key: expect}}
            - name: REGISTRY_CLUSTER_EXPECT
              value: $(MEMBERS_EXPECTED)
            # Members join and leave as the number of replicas changes.
            - name: REGISTRY_CLUSTER_STATEFUL_SET
              value: "true"
            # As the service records have it, and the same after a restart.
            - name: REGISTRY_CLUSTER_ADVERTISE
              value: $(POD_NAME).registry-peers.$(POD_NAMESPACE).svc.cluster.local:8848
            - name: REGISTRY_CLUSTER_SECRET
              valueFrom: {secretKeyRef: {name: "registry", key: cluster-secret}}
            - name: REGISTRY_CLUSTER_SECOND_SECRET
              valueFrom: {secretKeyRef: {name: "registry", key: cluster-second-secret, optional: true}}
            - name: REGISTRY_ACCESS_MODE
              value: required
            - name: REGISTRY_ACCESS_ADMIN_PASSWORD
              valueFrom: {secretKeyRef: {name: "registry", key: admin-password, optional: true}}
            - name: REGISTRY_ACCESS_TOKEN_KEYS
              valueFrom: {secretKeyRef: {name: "registry", key: token-keys, optional: true}}
          ports:
            - {name: http, containerPort: 8848}
            - {name: grpc, containerPort: 9848}
            - {name: raft, containerPort: 7848}
            - {name: cluster, containerPort: 9849}
          startupProbe:
            httpGet: {path: /nacos/actuator/health/liveness, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
            terminationGracePeriodSeconds: 70
          livenessProbe:
            httpGet: {path: /nacos/actuator/health/liveness, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 70
          readinessProbe:
            httpGet: {path: /nacos/actuator/health/readiness, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 500m
              memory: 768Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: registry-tmp, mountPath: /tmp}
      volumes:
        - {name: registry-tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
