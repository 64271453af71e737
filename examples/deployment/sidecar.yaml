apiVersion: apps/v1
kind: Deployment
metadata:
  name: reports
spec:
  replicas: 2
  selector:
    matchLabels:
      app: reports
  template:
    metadata:
      labels:
        app: reports
    spec:
      securityContext:
        runAsUser: 1000 # Both containers need the same user id.
      volumes:
        - name: crash-directory
          emptyDir:
            medium: Memory
      initContainers:
        - name: tenure-sidecar
          image: reports:1.0
          restartPolicy: Always # This makes it a sidecar, which stops after the application.
          command: [/usr/local/bin/tenure, sidecar, /run/reports]
          env:
            - name: TENURE_STORE
              value: etcd://etcd:2379
            - name: TENURE_NAMESPACE
              value: shop
            - name: TENURE_JAVA_OPTS
              value: -Xmx32m -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError
          volumeMounts:
            - name: crash-directory
              mountPath: /run/reports
          resources:
            requests:
              cpu: 50m
              memory: 192Mi
            limits:
              memory: 192Mi
      containers:
        - name: reports
          image: reports:1.0
          env:
            - name: JAVA_TOOL_OPTIONS
              value: -XX:+ExitOnOutOfMemoryError
            - name: TENURE_STORE
              value: etcd://etcd:2379
            - name: TENURE_NAMESPACE
              value: shop
            - name: TENURE_CRASH_DIRECTORY
              value: /run/reports
          volumeMounts:
            - name: crash-directory
              mountPath: /run/reports
