import type { NextStep } from "@slipway/objects/facts";

/** What a person can do about a failure, each on a line of its own. */
export function NextSteps({ steps = [] }: { steps: readonly NextStep[] | undefined }) {
  if (steps.length === 0) return null;
  return (
    <dl class="next-steps">
      {steps.map(({ label, text }) => (
        <div key={label + text}>
          <dt>{label}</dt>
          <dd>{/^(?:slipway|kubectl) /.test(text) ? <code>{text}</code> : text}</dd>
        </div>
      ))}
    </dl>
  );
}
