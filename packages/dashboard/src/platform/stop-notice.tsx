import { causesAndSteps, type Failure } from "@slipway/objects/facts";
import { NextSteps } from "../shell/next-steps.tsx";

/** What has stopped a release, why, who is affected, and what to do. */
export function StopNotice({ failure }: { failure: Failure }) {
  const { what, reason, affected = [] } = failure;
  const { causes, steps } = causesAndSteps(failure.causes, failure.steps);
  const lines = (texts: readonly string[]) => [...new Set(texts)].map((text) => <p key={text}>{text}</p>);
  return (
    <div class="notice cause error" role="status" aria-label="Cause">
      <p>
        <strong>{what.replace(/^the/, "The")}</strong> {reason && <span class="muted">({reason})</span>}
      </p>
      <div class="stop-causes">{lines(causes)}</div>
      <div>{lines(affected)}</div>
      <NextSteps steps={steps} />
    </div>
  );
}
