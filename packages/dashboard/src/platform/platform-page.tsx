import { definitionStatusOf, kindPhaseOf, lastCompletedRevision } from "@slipway/kinds/release";
import { type KubernetesObject, textAt } from "@slipway/objects";
import { listIfAvailable } from "../shell/account.ts";
import { Badge, Empty, Failure, Heading, Pending, Section } from "../shell/parts.tsx";
import { linkTo } from "../shell/route.ts";
import { useLoaded } from "../shell/use-loaded.ts";
import { healthOf, kindDefinitions } from "./definition.ts";

const paths = [kindDefinitions, "/apis/cozystack.io/v1alpha1/applicationdefinitions"];

export function PlatformPage({ namespace }: { namespace: string }) {
  const { value, error } = useLoaded(
    "definitions",
    (signal) => Promise.all(paths.map((path) => listIfAvailable(path, signal))),
    () => 5000,
  );
  const [kinds = [], applications = []] = value ?? [];
  const broken = [...kinds, ...applications].filter((each) => healthOf(each).state === "failed");
  const badge = (definition: KubernetesObject) => (
    <Badge state={healthOf(definition).state}>{healthOf(definition).label}</Badge>
  );
  return (
    <>
      <Heading title="Platform" summary="The definitions behind the catalog, and their releases." />
      {value === undefined ? <Pending error={error} /> : <Failure error={error} />}
      {value?.flat().length === 0 && (
        <Empty title="No definitions">
          <p>This cluster has none, or you may not read them.</p>
        </Empty>
      )}
      {broken.map((definition) => (
        <p key={definition.metadata.uid} class="notice error cause">
          {kinds.includes(definition) ? (
            <a href={linkTo(namespace, "platform", definition.metadata.name ?? "")}>{definition.metadata.name}</a>
          ) : (
            <strong>{definition.metadata.name}</strong>
          )}
          : {describeTrouble(definition)}
        </p>
      ))}
      {kinds.length > 0 && (
        <Section title="Kinds written in TypeScript">
          <table class="plain">
            <thead>
              <tr>
                <th>Kind</th>
                <th>Status</th>
                <th class="wide">Revision</th>
                <th>Up to date</th>
              </tr>
            </thead>
            <tbody>
              {kinds.map((definition) => {
                const { name = "" } = definition.metadata;
                const isUndone = kindPhaseOf(definition) === "Withdrawn";
                const { revision, instances = 0, updatedInstances = 0 } = definitionStatusOf(definition);
                return (
                  <tr key={name}>
                    <td>
                      <a href={linkTo(namespace, "platform", name)}>{textAt(definition, "spec", "kind")}</a>{" "}
                      <span class="muted wide">{textAt(definition, "spec", "group")}</span>
                    </td>
                    <td>{badge(definition)}</td>
                    <td class="wide">
                      <code>{isUndone ? lastCompletedRevision(definition) : revision}</code>
                    </td>
                    <td>
                      {instances === 0 || (isUndone && updatedInstances === 0) ? (
                        <span class="muted">{instances === 0 ? "No instances" : "Back on earlier code"}</span>
                      ) : (
                        `${updatedInstances} of ${instances}`
                      )}
                    </td>
                  </tr>
                );
              })}
            </tbody>
          </table>
        </Section>
      )}
      {applications.length > 0 && (
        <Section title="ApplicationDefinitions">
          <ul class="definitions">
            {applications.map((definition) => (
              <li key={definition.metadata.name}>
                <span>{definition.metadata.name}</span>
                {badge(definition)}
              </li>
            ))}
          </ul>
        </Section>
      )}
    </>
  );
}

/** The page of a stopped release has the commands, so this gives only the cause. */
function describeTrouble(definition: KubernetesObject): string {
  const phase = kindPhaseOf(definition);
  if (phase === "Withdrawn") return "its latest revision was undone.";
  if (phase !== "Stopped") return healthOf(definition).message;
  const { stopped, waitsFor } = definitionStatusOf(definition).rollout ?? {};
  return (
    stopped?.message ?? (waitsFor ? `its release has stopped because of ${waitsFor}.` : healthOf(definition).message)
  );
}
