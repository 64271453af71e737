# EndpointSlices with what the API server checks of the built-in type: ValidateEndpointSlice in
# pkg/apis/discovery/validation, and the defaults in pkg/apis/discovery/v1.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: endpointslices.discovery.k8s.io
  annotations: { api-approved.kubernetes.io: "unapproved, for tests" }
spec:
  group: discovery.k8s.io
  scope: Namespaced
  names: { plural: endpointslices, singular: endpointslice, kind: EndpointSlice, listKind: EndpointSliceList }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required: [addressType, endpoints]
          x-kubernetes-validations:
            - rule: >-
                self.addressType == 'FQDN' || self.endpoints.all(e, e.addresses.all(a,
                isIP(a) && ip(a).family() == (self.addressType == 'IPv4' ? 4 : 6)))
              message: "endpoints: must be valid addresses of the slice's addressType"
            - rule: >-
                self.addressType == 'FQDN' || self.endpoints.all(e, e.addresses.all(a,
                !isIP(a) || !(ip(a).isUnspecified() || ip(a).isLoopback() || ip(a).isLinkLocalUnicast()
                || ip(a).isLinkLocalMulticast())))
              message: "endpoints: addresses may not be unspecified, loopback or link-local"
          properties:
            addressType:
              type: string
              enum: [IPv4, IPv6, FQDN]
              x-kubernetes-validations: [{ rule: self == oldSelf, message: field is immutable }]
            endpoints:
              type: array
              maxItems: 100 # of 1,000, since the server limits what rules may cost
              items:
                type: object
                required: [addresses]
                properties:
                  addresses: { type: array, minItems: 1, maxItems: 100, items: { type: string, maxLength: 253 } }
                  conditions:
                    type: object
                    properties: { ready: { type: boolean }, serving: { type: boolean }, terminating: { type: boolean } }
                  deprecatedTopology: { type: object, maxProperties: 16, additionalProperties: { type: string } }
                  hints:
                    type: object
                    properties:
                      forZones: &names
                        type: array
                        maxItems: 8
                        items: { type: object, required: [name], properties: { name: { type: string } } }
                      forNodes: *names
                  hostname: { type: string, maxLength: 63, pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" }
                  nodeName:
                    type: string
                    maxLength: 253
                    pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'
                  targetRef:
                    type: object
                    properties:
                      apiVersion: { type: string }
                      fieldPath: { type: string }
                      kind: { type: string }
                      name: { type: string }
                      namespace: { type: string }
                      resourceVersion: { type: string }
                      uid: { type: string }
                  zone: { type: string }
            ports:
              type: array
              maxItems: 20000
              x-kubernetes-list-type: map
              x-kubernetes-list-map-keys: [name]
              items:
                type: object
                properties:
                  appProtocol: { type: string, maxLength: 317 }
                  name: { type: string, default: "", maxLength: 63, pattern: "^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$" }
                  port: { type: integer, format: int32 }
                  protocol: { type: string, default: TCP, enum: [TCP, UDP, SCTP] }
