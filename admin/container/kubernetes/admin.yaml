# Creates the cluster once, and rebuilds a node that lost its volume. Run `parley` commands in this
# pod, which has the operator's certificate. The cluster works without it.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: admin
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 1Gi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: admin
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: parley, app.kubernetes.io/component: admin }
  template:
    metadata:
      labels: { app.kubernetes.io/name: parley, app.kubernetes.io/component: admin }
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
      containers:
        - name: admin
          image: parley:local
          args: [parley, cluster, bootstrap, --watch, --id-file, /var/lib/parley/cluster-id]
          env:
            - { name: PARLEY_NODES, value: "logd-0.logd:7001,logd-1.logd:7001,logd-2.logd:7001" }
            - { name: PARLEY_CLUSTER_CA, value: /secrets/ca.pem }
            - { name: PARLEY_CLUSTER_CERT, value: /secrets/operator.pem }
          resources:
            requests: { cpu: 10m, memory: 64Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: state, mountPath: /var/lib/parley }
            - { name: tmp, mountPath: /tmp }
            - { name: secrets, mountPath: /secrets, readOnly: true }
      volumes:
        - name: state
          persistentVolumeClaim: { claimName: admin }
        - { name: tmp, emptyDir: {} }
        - name: secrets
          secret:
            secretName: parley
            defaultMode: 288 # 0440
            items:
              - { key: ca.pem, path: ca.pem }
              - { key: operator.pem, path: operator.pem }
