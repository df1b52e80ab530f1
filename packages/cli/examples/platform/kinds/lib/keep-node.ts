/** With these annotations, neither Karpenter nor the Cluster Autoscaler evicts a pod to save a node. Unlike a budget, they let `kubectl drain` finish. */
export const keepNode = {
  "karpenter.sh/do-not-disrupt": "true",
  "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
};
