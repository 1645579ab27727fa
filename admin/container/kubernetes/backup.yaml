# Backs up continuously. To keep the backups outside this Kubernetes cluster, replace the folder with
# s3://BUCKET/NAME. See admin/docs/containers.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backup
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 50Gi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: backup
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: parley, app.kubernetes.io/component: backup }
  template:
    metadata:
      labels: { app.kubernetes.io/name: parley, app.kubernetes.io/component: backup }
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
        - name: backup
          image: parley:local
          args: [backup-continuous, /var/backups/parley, --key, /secrets/backup.key]
          env:
            - { name: PARLEY_NODES, value: "logd-0.logd:7001,logd-1.logd:7001,logd-2.logd:7001" }
            - { name: PARLEY_CLUSTER_CA, value: /secrets/ca.pem }
            - { name: PARLEY_CLUSTER_CERT, value: /secrets/operator.pem }
            - { name: PARLEY_CONFIG, value: /tmp/parley.ini }
            - { name: TMPDIR, value: /tmp }
          resources:
            requests: { cpu: 10m, memory: 64Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: backups, mountPath: /var/backups/parley }
            - { name: tmp, mountPath: /tmp }
            - { name: secrets, mountPath: /secrets, readOnly: true }
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: backup }
        - { name: tmp, emptyDir: {} }
        - name: secrets
          secret:
            secretName: parley
            defaultMode: 288 # 0440
            items:
              - { key: ca.pem, path: ca.pem }
              - { key: operator.pem, path: operator.pem }
              - { key: backup.key, path: backup.key }
