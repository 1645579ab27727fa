# The three storage nodes. Pod logd-0 is node 1. See admin/docs/containers.md.
apiVersion: v1
kind: Service
metadata:
  name: logd
spec:
  clusterIP: None
  # A node becomes ready only after it has reached the others by name.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: parley, app.kubernetes.io/component: logd }
  ports:
    - { name: client, port: 7001 }
    - { name: peer, port: 7101 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: logd
spec:
  serviceName: logd
  replicas: 3
  # The first pod cannot become ready without the second.
  podManagementPolicy: Parallel
  # A rolling update ignores the disruption budget, and would stop logd-2 while logd-0 is down.
  # After a change, run admin/container/restart-nodes.
  updateStrategy: { type: OnDelete }
  # A restarted node gets time to catch up before that script stops the next one.
  minReadySeconds: 10
  selector:
    matchLabels: { app.kubernetes.io/name: parley, app.kubernetes.io/component: logd }
  template:
    metadata:
      labels: { app.kubernetes.io/name: parley, app.kubernetes.io/component: logd }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { app.kubernetes.io/name: parley, app.kubernetes.io/component: logd }
      containers:
        - name: logd
          image: parley:local
          args: [logd]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - { name: LOGD_NODE, value: hostname }
            - { name: LOGD_CLIENT, value: "$(POD_NAME).logd:7001" }
            - { name: LOGD_PEER, value: "$(POD_NAME).logd:7101" }
            - { name: LOGD_CLUSTER_CA, value: /secrets/ca.pem }
            - { name: LOGD_CLUSTER_CERT, value: "/secrets/$(POD_NAME).pem" }
            - { name: LOGD_DATA_KEY, value: /secrets/data.key }
          ports:
            - { name: client, containerPort: 7001 }
            - { name: peer, containerPort: 7101 }
            - { name: ops, containerPort: 7201 }
          # /healthz passes while a node recovers its log, so it needs no startup probe.
          livenessProbe:
            httpGet: { path: /healthz, port: ops }
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /readyz, port: ops }
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/parley }
            - { name: secrets, mountPath: /secrets, readOnly: true }
      volumes:
        - name: secrets
          secret:
            secretName: parley
            defaultMode: 288 # 0440
            items:
              - { key: ca.pem, path: ca.pem }
              - { key: data.key, path: data.key }
              - { key: node1.pem, path: logd-0.pem }
              - { key: node2.pem, path: logd-1.pem }
              - { key: node3.pem, path: logd-2.pem }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: logd
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: parley, app.kubernetes.io/component: logd }
