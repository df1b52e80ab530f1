/** The Kubernetes version that the built-in kinds, their fields and their rules are taken from. */
export const kubernetesVersion = { major: "1", minor: "36" } as const;

/** For messages. */
export const kubernetesRelease: string = `Kubernetes ${kubernetesVersion.major}.${kubernetesVersion.minor}`;
