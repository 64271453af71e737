apiVersion: v1
kind: Service
metadata:
  name: reports-leader
spec:
  ports:
    - port: 80
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: route-to-leader
rules:
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [create]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    resourceNames: [reports-leader]
    verbs: [get, update, delete]
  - apiGroups: [discovery.k8s.io] # needed on OpenShift only, to use the addresses of pods
    resources: [endpointslices/restricted]
    resourceNames: [reports-leader]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: reports-route-to-leader
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: route-to-leader
subjects:
  - kind: ServiceAccount
    name: reports
