import { type Condition, conditionOf, type JsonObject, objectAt, objectsAt, textAt } from "@slipway/objects";
import { causesAndSteps } from "@slipway/objects/facts";
import { useEffect, useState } from "preact/hooks";
import { ApiError, request } from "../api.ts";
import { idOf, isApplication, type Kind, keyOf, type Scope } from "../catalog/kind.ts";
import { KindIcon } from "../catalog/kind-icon.tsx";
import { shownSpec } from "../form/former-names.ts";
import { NamedSecrets } from "../secrets/named-secrets.tsx";
import { NextSteps } from "../shell/next-steps.tsx";
import { Age, Badge, counted, Empty, Failure, Folded, Heading, Pending, Section } from "../shell/parts.tsx";
import { goTo, linkTo } from "../shell/route.ts";
import { useLoaded } from "../shell/use-loaded.ts";
import { Actions } from "./actions.tsx";
import { Addresses } from "./addresses.tsx";
import { Credentials } from "./credentials.tsx";
import { DeleteDialog } from "./delete-dialog.tsx";
import { type Description, flatten, identityOf, type Tree } from "./description.ts";
import { Events } from "./events.tsx";
import { Graph } from "./graph.tsx";
import { HoldupNotice } from "./holdups.tsx";
import { ParentNotice } from "./parent-notice.tsx";
import { ProtectButton, ProtectedMark, ProtectionGap } from "./protection.tsx";
import { howToUnprotect, mirroredField } from "./protection-patch.ts";
import { Terminations } from "./terminations.tsx";
import { useInstances } from "./use-instances.ts";
import { Warnings } from "./warnings.tsx";

/** A button takes the place of this advice. */
const retryCommand = /[.;] To run it again: kubectl .*?(?=[.;] |$)/;

export function InstancePage({ kind, name, ...scope }: Scope & { kind: Kind; name: string }) {
  const { namespace, kinds, can } = scope;
  const query = String(new URLSearchParams({ kind: keyOf(kind), namespace, name }));
  // The instance is watched. Its descendants are asked for, more often while they change.
  const { value, error, refresh } = useLoaded<Description>(
    query,
    async (signal) => (await request<Description>("GET", `/slipway/instance?${query}`, { signal })).body,
    ({ tree }) => (flatten(tree).every(({ state }) => state === "ready" || state === "unknown") ? 15_000 : 3000),
  );
  const { rows } = useInstances(can("watch", kind, name) ? [keyOf(kind)] : [], namespace, name);
  useEffect(refresh, [rows?.[0]?.resourceVersion]);
  const [isDeleting, setDeleting] = useState(false);
  const [opened, setOpened] = useState<Tree>();
  const [refusal, setRefusal] = useState<Error>();

  const list = linkTo(namespace, "instances", idOf(kind));
  const heading = {
    title: name,
    icon: <KindIcon kind={kind} />,
    trail: [
      ["Instances", linkTo(namespace, "instances")],
      [kind.title, list],
    ] as const,
  };
  const isGone = error instanceof ApiError && error.code === 404;
  if (value === undefined || isGone) {
    return (
      <>
        <Heading {...heading} />
        {isGone ? (
          <Empty title={value ? "This instance has been deleted" : `There is no such instance in ${namespace}`}>
            <a class="button" href={list}>
              See the others
            </a>
          </Empty>
        ) : (
          <Pending error={error} />
        )}
      </>
    );
  }
  const { object, tree, causes, parent, events, isProtected } = value;
  const cause = causes.find(({ state }) => state === "failed") ?? causes[0];
  const causingNode = cause && flatten(tree).find((node) => identityOf(node) === identityOf(cause));
  const state = tree.state === "terminating" ? tree.state : cause?.state === "failed" ? "failed" : tree.state;
  const message = cause?.message ?? "";
  const told = causesAndSteps([value.holdups.length > 0 ? message.replace(retryCommand, "") : message]);
  const isActive = state !== "terminating";
  return (
    <>
      <Heading
        {...heading}
        badge={
          <>
            <Badge state={state} />
            {isProtected && <ProtectedMark field={mirroredField(object)} />}
          </>
        }
        summary={
          <>
            {kind.title}
            {kind.isClusterScoped ? "" : ` in ${namespace}`}, created{" "}
            <Age time={object.metadata.creationTimestamp ?? ""} />
          </>
        }
      >
        {isActive && !parent && can("patch", kind, name) && (
          <a class="button" href={linkTo(namespace, "edit", idOf(kind), name)}>
            Edit
          </a>
        )}
        {isActive && can("patch", kind, name) && !isApplication(kind) && (
          <ProtectButton
            kind={kind}
            description={value}
            onDone={(failure) => {
              setRefusal(failure);
              refresh();
            }}
          />
        )}
        {isActive && !parent && can("delete", kind, name) && (
          <button
            type="button"
            class="button danger"
            disabled={isProtected}
            title={isProtected ? howToUnprotect(object) : undefined}
            onClick={() => setDeleting(true)}
          >
            Delete
          </button>
        )}
      </Heading>
      <Failure error={error ?? refusal} />
      <div role="status" aria-label="Cause">
        {cause && (
          <div class={`notice cause ${state === "failed" ? "error" : "warning"}`}>
            <strong>
              {cause.kind} {cause.name}:
            </strong>{" "}
            {told.causes}
            {causes.length > 1 && ` (and ${counted(causes.length - 1, "other object")})`}{" "}
            {causingNode && (
              <button type="button" class="button small" aria-haspopup="dialog" onClick={() => setOpened(causingNode)}>
                Details
              </button>
            )}
            <NextSteps steps={told.steps} />
          </div>
        )}
      </div>
      {value.holdups.map((holdup) => (
        <HoldupNotice key={holdup.text} {...scope} holdup={holdup} onDone={refresh} />
      ))}
      {parent && <ParentNotice {...scope} parent={parent} />}
      {cause === undefined && <Warnings object={object} />}
      <div class="essentials">
        <Addresses description={value} />
        <Credentials {...scope} kind={kind} tree={tree} />
        {isActive && <Actions {...scope} kind={kind} description={value} onDone={refresh} />}
        {isActive && !parent && (
          <NamedSecrets {...scope} kind={kind} spec={shownSpec(objectAt(object, "spec"), kind)} />
        )}
      </div>
      {isProtected && <ProtectionGap object={object} />}
      <Terminations terminations={value.terminations} />
      <Section title="Objects">
        <Graph tree={tree} kinds={kinds} said={causingNode?.message} opened={opened} onOpen={setOpened} />
      </Section>
      <div class="columns">
        <Status status={objectAt(object, "status")} causes={causes} />
        <Section title="Events">
          <Events
            events={events}
            said={cause ? [...told.causes, textAt(conditionOf(object, "Ready"), "message")] : []}
          />
        </Section>
      </div>
      {isDeleting && (
        <DeleteDialog
          kind={kind}
          namespace={namespace}
          description={value}
          onClose={() => setDeleting(false)}
          onDeleted={() => goTo(namespace, "instances", idOf(kind))}
        />
      )}
    </>
  );
}

function Status({ status, causes }: { status: JsonObject } & Pick<Description, "causes">) {
  const lacksChild = causes.some(({ state }) => state === "missing");
  const isRepeat = (text: string): boolean =>
    causes.some(({ state, message }) => state === "failed" || message.includes(text));
  const facts = Object.entries(status).filter(
    ([key, fact]) => typeof fact !== "object" && fact !== "" && key !== "observedGeneration",
  );
  const all = objectsAt(status, "conditions") as readonly Condition[]; // by the convention of Kubernetes
  // A condition that still holds beside a missing child is out of date.
  const conditions = all.filter((each) => each.type.endsWith("Ready") && !(lacksChild && each.status === "True"));
  if (facts.length + conditions.length === 0) return null;
  return (
    <Section title="Status">
      <dl class="values">
        {conditions.map(({ type, status: holds, reason, message }) => (
          <div key={type}>
            <dt>{type}</dt>
            <dd>
              {message && holds !== "True" && isRepeat(message) ? (
                <Folded summary={reason || undefined} text={message} />
              ) : (
                <span>{message || reason}</span>
              )}
              <Badge state={holds === "True" ? "ready" : "waiting"}>{holds}</Badge>
            </dd>
          </div>
        ))}
        {facts.map(([key, fact]) => (
          <div key={key}>
            <dt>{key}</dt>
            <dd>
              <code>{String(fact)}</code>
            </dd>
          </div>
        ))}
      </dl>
    </Section>
  );
}
