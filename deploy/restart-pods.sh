#!/bin/sh
# Replaces the pods of kubernetes.yaml one after the other, so that they run with the manifest that was applied last.
# Its arguments go to kubectl: sh deploy/restart-pods.sh --namespace shop
#
# It evicts the pods instead of deleting them, because the disruption budget refuses an eviction while another pod is not ready.
set -eu

namespace=$(kubectl "$@" get statefulset kv --output 'jsonpath={.metadata.namespace}')
replicas=$(kubectl "$@" get statefulset kv --output 'jsonpath={.spec.replicas}')
ready='{.status.conditions[?(@.type=="Ready")].status}'

for number in $(seq 0 $((replicas - 1))); do
  pod=kv-$number
  old_uid=$(kubectl "$@" get pod "$pod" --output 'jsonpath={.metadata.uid}')
  eviction='{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"'$pod'"}}'
  echo "replacing $pod"
  until echo "$eviction" | kubectl "$@" create --raw "/api/v1/namespaces/$namespace/pods/$pod/eviction" --filename - > /dev/null; do
    sleep 5
  done
  until kubectl "$@" get pod "$pod" --ignore-not-found --output "jsonpath={.metadata.uid} $ready" | grep -v "$old_uid" | grep -q True; do
    sleep 2
  done
done
echo 'all pods are replaced and ready'
