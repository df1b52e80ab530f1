/** The version that the built-in kinds, their fields and their rules are taken from, as messages name it. */
export const kubernetesRelease: string = "Kubernetes 1.36";
