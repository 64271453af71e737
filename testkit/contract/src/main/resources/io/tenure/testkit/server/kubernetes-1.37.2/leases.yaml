# Leases with what the API server checks of the built-in type: ValidateLease in
# pkg/apis/coordination/validation, and the form of MicroTime.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: leases.coordination.k8s.io
  annotations: { api-approved.kubernetes.io: "unapproved, for tests" }
spec:
  group: coordination.k8s.io
  scope: Namespaced
  names: { plural: leases, singular: lease, kind: Lease, listKind: LeaseList }
  versions:
    - name: v1
      served: true
      storage: true
      additionalPrinterColumns: [{ name: Holder, type: string, jsonPath: .spec.holderIdentity }]
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                acquireTime: { type: string, format: date-time, pattern: '\.\d{6}(Z|[-+]\d\d:\d\d)$' }
                holderIdentity: { type: string }
                leaseDurationSeconds: { type: integer, format: int32, minimum: 1 }
                leaseTransitions: { type: integer, format: int32, minimum: 0 }
                preferredHolder: { type: string }
                renewTime: { type: string, format: date-time, pattern: '\.\d{6}(Z|[-+]\d\d:\d\d)$' }
                strategy: { type: string }
