# Lets shards use the Lease `my-game` as their authority, so that two shards fail over. docs/operations/authority.md explains it.
#
#   kubectl -n tickmesh apply -f deploy/kubernetes/authority.yaml
#
# Then give the pods of tickmesh.yaml `serviceAccountName: tickmesh`, and the argument --authority=kubernetes://tickmesh/my-game.
apiVersion: v1
kind: ServiceAccount
metadata: { name: tickmesh, namespace: tickmesh }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: tickmesh, namespace: tickmesh }
rules:
  # Kubernetes cannot limit `create` to one name.
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [my-game], verbs: [get, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: tickmesh, namespace: tickmesh }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: tickmesh }
subjects:
  - { kind: ServiceAccount, name: tickmesh, namespace: tickmesh }
