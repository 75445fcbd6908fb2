# Adds shards to tickmesh.yaml when they are busy, and removes them when they are not. docs/operations/kubernetes.md explains it.
# For a new cluster, use autoscaling-keda.yaml instead. This file needs Prometheus, and prometheus-adapter with this rule:
#
#   - seriesQuery: 'tickmesh_busy_ratio{namespace!="",pod!=""}'
#     resources:
#       overrides: { namespace: { resource: namespace }, pod: { resource: pod } }
#     metricsQuery: avg(avg_over_time(<<.Series>>{<<.LabelMatchers>>}[1m])) by (<<.GroupBy>>)
#
# Then:
#
#   kubectl -n tickmesh create secret generic tickmesh-metrics --from-literal=token="$(openssl rand -hex 16)"
#   kubectl -n tickmesh rollout restart statefulset/tickmesh
#   kubectl -n tickmesh apply -f deploy/kubernetes/autoscaling.yaml
#
# Each `apply` of tickmesh.yaml would now go back to three shards at once. So delete the line `replicas` in the editor that
# this command opens, and only then in tickmesh.yaml:
#
#   kubectl -n tickmesh apply edit-last-applied statefulset/tickmesh
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: tickmesh
  namespace: tickmesh
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: StatefulSet, name: tickmesh }
  # The shards of --found always stay.
  minReplicas: 3
  maxReplicas: 30
  metrics:
    # Shards are busy half of the time. If one of three nodes dies, the other two then have time for its matches.
    - type: Pods
      pods:
        metric: { name: tickmesh_busy_ratio }
        target: { type: AverageValue, averageValue: 500m }
  behavior:
    scaleUp:
      stabilizationWindowSeconds: 0
      policies:
        - { type: Percent, value: 100, periodSeconds: 60 }
    # Scaling ignores the PodDisruptionBudget. So remove one shard at a time, and the next only after the grace period of
    # the first has ended: by then its matches have migrated and have new standbys, and another shard votes in its place.
    scaleDown:
      stabilizationWindowSeconds: 600
      policies:
        - { type: Pods, value: 1, periodSeconds: 120 }
