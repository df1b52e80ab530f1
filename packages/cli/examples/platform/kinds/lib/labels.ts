export type Labels = Readonly<Record<"app.kubernetes.io/name" | "app.kubernetes.io/instance", string>>;

/** The labels of every pod. A Job takes another `name` than its server, or the server's Service, budget and affinities would select it. */
export function labelsOf(name: string, instance: string): Labels {
  return { "app.kubernetes.io/name": name, "app.kubernetes.io/instance": instance };
}
