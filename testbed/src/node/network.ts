/** The addresses inside a node's network. Every node has the same ones, from the range that is reserved for tests. */
export const network = {
  nodeName: "node",
  bridge: "pods",
  node: "198.18.0.1",
  pods: "198.18.0.0/24",
  services: "198.19.0.0/16",
  /** The Service `kubernetes`. */
  apiService: "198.19.0.1",
} as const;
