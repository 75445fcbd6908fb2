# Adds shards to tickmesh.yaml when they are busy, and removes them when they are not. docs/operations/kubernetes.md explains it.
# It needs KEDA, and Prometheus with the scrape job on that page. Set `serverAddress` below, then:
#
#   kubectl -n tickmesh create secret generic tickmesh-metrics --from-literal=token="$(openssl rand -hex 16)"
#   kubectl -n tickmesh rollout restart statefulset/tickmesh
#   kubectl -n tickmesh apply -f deploy/kubernetes/autoscaling-keda.yaml
#
# Each `apply` of tickmesh.yaml would now go back to three shards at once. So delete the line `replicas` in the editor that
# this command opens, and only then in tickmesh.yaml:
#
#   kubectl -n tickmesh apply edit-last-applied statefulset/tickmesh
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: tickmesh
  namespace: tickmesh
  # Takes over the HorizontalPodAutoscaler "tickmesh", if there is one.
  annotations: { scaledobject.keda.sh/transfer-hpa-ownership: "true" }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: StatefulSet, name: tickmesh }
  # The shards of --found always stay.
  minReplicaCount: 3
  maxReplicaCount: 30
  triggers:
    - type: prometheus
      metricType: AverageValue
      metadata:
        serverAddress: http://prometheus.monitoring.svc:9090
        # Averages over a minute, so that one brief stall adds no pod. `and` leaves out the pods that have ended since.
        query: sum(avg_over_time(tickmesh_busy_ratio{namespace="tickmesh"}[1m]) and tickmesh_busy_ratio)
        # Shards are busy half of the time. If one of three nodes dies, the other two then have time for its matches.
        threshold: "0.5"
        # Otherwise a missing metric would count as no load.
        ignoreNullValues: "false"
  advanced:
    horizontalPodAutoscalerConfig:
      name: tickmesh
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
