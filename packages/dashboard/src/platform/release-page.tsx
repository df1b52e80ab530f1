import type { ReleaseReading, ReleaseView, RevisionState } from "@slipway/kinds/release";
import type { Termination } from "@slipway/objects/internal";
import { request } from "../api.ts";
import { FailureGroups } from "../instances/failures.tsx";
import { Terminations } from "../instances/terminations.tsx";
import { Badge, Failure, Heading, Pending, Section, type State } from "../shell/parts.tsx";
import { linkTo } from "../shell/route.ts";
import { useLoaded } from "../shell/use-loaded.ts";
import { healthOfPhase } from "./definition.ts";
import { History } from "./history.tsx";
import { RolloutActions } from "./rollout-actions.tsx";
import { Stages } from "./stages.tsx";
import { StopNotice } from "./stop-notice.tsx";
import { Trees } from "./trees.tsx";

/** The answer of `/slipway/release`. */
type ExplainedRelease = ReleaseReading & { readonly terminations: readonly Termination[] };

/** @param name the definition of any kind of the release */
export function ReleasePage({ namespace, name }: { namespace: string; name: string }) {
  const {
    value: reading,
    error,
    refresh,
  } = useLoaded(
    name,
    async (signal) =>
      (await request<ExplainedRelease>("GET", `/slipway/release?${new URLSearchParams({ name })}`, { signal })).body,
    // Each answer lists all instances, so a large platform is asked less often.
    ({ view }) => 2000 + 5 * view.trees.length,
  );
  const trail = [["Platform", linkTo(namespace, "platform")]] as const;
  if (reading === undefined) {
    return (
      <>
        <Heading title={name} trail={trail} />
        <Pending error={error} />
      </>
    );
  }
  const release = withoutRepeats(reading.view);
  const { state, label } = healthOfPhase(release.phase, release.gate);
  return (
    <>
      <Heading
        title={release.kinds.map(({ kind }) => kind).join(", ")}
        trail={trail}
        badge={<Badge state={state}>{label}</Badge>}
        summary={summaryOf(release, name)}
      >
        <RolloutActions reading={reading} onChange={refresh} />
      </Heading>
      <Failure error={error} />
      <Notices reading={reading} state={state} namespace={namespace} />
      <Stages release={release} />
      <Terminations terminations={reading.terminations} />
      <Trees trees={release.trees} namespace={namespace} />
      <FailureGroups groups={release.failures} namespace={namespace} showsCommands />
      <Revisions revisions={release.revisions} />
      <History rows={release.history} foldsFailures={release.failure !== undefined} />
    </>
  );
}

/** Leaves out what the notice of a stop says already. Rejected code has harmed nobody, so its notice covers no instance. */
function withoutRepeats(view: ReleaseView): ReleaseView {
  if (view.failure === undefined || view.failure.reason === "RevisionRejected") return view;
  return {
    ...view,
    trees: view.trees.map((tree) => (tree.standing === "failed" ? { ...tree, message: "" } : tree)),
    failures: view.failures.filter(({ isHarm }) => !isHarm),
  };
}

function summaryOf({ kinds }: ReleaseView, name: string): string {
  if (kinds.every(({ definition }) => definition !== name))
    return `This release of nested kinds reaches the instances of ${name}.`;
  return kinds.length > 1 ? "These kinds went out together, as one release." : name;
}

function Notices({
  reading: { view, unreadable },
  state,
  namespace,
}: {
  reading: ReleaseReading;
  state: State;
  namespace: string;
}) {
  const { failure, message, next, others, isPaused, gate } = view;
  return (
    <>
      {failure && <StopNotice failure={failure} />}
      {!failure && message !== "" && (
        <div class={`notice cause ${state === "failed" ? "error" : "warning"}`} role="status" aria-label="Cause">
          <p>{message}</p>
          {next && (
            <p class="next">
              {next.text}
              {next.command === undefined ? "." : ": "}
              {next.command && <code>{next.command}</code>}
            </p>
          )}
        </div>
      )}
      {isPaused && gate !== "Paused" && (
        <p class="notice warning">This is paused, so no wave begins until somebody resumes the release.</p>
      )}
      {others.map(({ kind, definition, phase }) => (
        <p key={definition} class="notice warning">
          The linked kind <a href={linkTo(namespace, "platform", definition)}>{kind}</a> is in another release:{" "}
          {healthOfPhase(phase).label}.
        </p>
      ))}
      {unreadable.length > 0 && (
        <p class="notice warning">
          This page lacks the instances of {unreadable.join(", ")}, because you may not list them in all namespaces.
        </p>
      )}
    </>
  );
}

const revisionBadges: Readonly<Record<RevisionState, readonly [State, string]>> = {
  "rolling out": ["waiting", "Rolling out"],
  stopped: ["failed", "Stopped"],
  withdrawn: ["failed", "Withdrawn"],
  stable: ["ready", "Stable"],
  superseded: ["unknown", "Superseded"],
  abandoned: ["unknown", "Replaced early"],
};

function Revisions({ revisions }: Pick<ReleaseView, "revisions">) {
  if (revisions.length === 0) return null;
  return (
    <Section title="Revisions">
      <table class="plain">
        <thead>
          <tr>
            <th>Revision</th>
            <th>Status</th>
            <th>Instances</th>
          </tr>
        </thead>
        <tbody>
          {revisions.map(({ name, state, instances }) => (
            <tr key={name}>
              <td>
                <code>{name}</code>
              </td>
              <td>
                <Badge state={revisionBadges[state][0]}>{revisionBadges[state][1]}</Badge>
              </td>
              <td>{instances}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Section>
  );
}
