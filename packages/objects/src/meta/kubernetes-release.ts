/** The version that the built-in kinds, their fields and their rules are taken from, as messages name it. */
export const kubernetesRelease: string = "Kubernetes 1.36";

/** The release whose new kinds, fields and values are accepted too. */
export const nextKubernetesVersion: string = "1.37";

/** {@link kubernetesRelease} as helm takes it: `v1.36.0`. */
export const kubernetesVersion: string = `v${kubernetesRelease.replace(/^\D+/, "")}.0`;
