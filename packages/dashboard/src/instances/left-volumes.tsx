import { request } from "../api.ts";
import { Age, counted, Section } from "../shell/parts.tsx";
import { useLoaded } from "../shell/use-loaded.ts";

interface Volume {
  readonly name: string;
  readonly size: string;
  readonly created: string;
  /** The kind that has rendered the claim; empty if it is unknown. */
  readonly madeBy: string;
  /** `false` if the user may not list everything that could use the claim. */
  readonly isCertain: boolean;
}

const volumesShown = 200;

/** The claims that have outlived their instances. */
export function LeftVolumes({ namespace }: { namespace: string }) {
  const openedMs = Date.now();
  const { value: volumes = [] } = useLoaded<Volume[]>(
    namespace,
    async (signal) =>
      (
        await request<{ volumes: Volume[] }>("GET", `/slipway/volumes?${new URLSearchParams({ namespace })}`, {
          signal,
        })
      ).body.volumes,
    // A deletion leads to this page while its pods still use their claims, so the pauses begin short and grow.
    () => Math.min(Math.max(Date.now() - openedMs, 1000), 20_000),
  );
  if (volumes.length === 0) return null;
  return (
    <Section title="Volumes without an instance">
      <p class="muted">
        {volumes.every(({ isCertain }) => isCertain)
          ? "No running pod uses these claims."
          : "Something that you may not list could still use these claims."}{" "}
        They keep their data and count against your quota. To delete one with its data, run{" "}
        <code>kubectl delete pvc -n {namespace} NAME</code>.
      </p>
      <ul class="volumes">
        {volumes.slice(0, volumesShown).map(({ name, size, created, madeBy }) => (
          <li key={name}>
            <strong>{name}</strong>
            <span class="muted">
              {size}, created <Age time={created} />
              {madeBy && ` by ${madeBy}`}
            </span>
          </li>
        ))}
      </ul>
      {volumes.length > volumesShown && (
        <p class="muted">And {counted(volumes.length - volumesShown, "more claim")}.</p>
      )}
    </Section>
  );
}
