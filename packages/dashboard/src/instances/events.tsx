import { useState } from "preact/hooks";
import { Age, Badge, Folded } from "../shell/parts.tsx";
import type { Description } from "./description.ts";

const recentEvents = 6;

/** @param said the messages of the failure that the page shows already */
export function Events({ events, said = [] }: Pick<Description, "events"> & { said?: readonly string[] }) {
  const isRepeat = (message: string): boolean =>
    message !== "" && said.some((each) => each !== "" && (each.includes(message) || message.includes(each)));
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      {!events?.length ? (
        <p class="muted">{events ? "Nothing has happened lately." : "You may not read events here."}</p>
      ) : (
        <ol class="events">
          {(isOpen ? events : events.slice(0, recentEvents)).map(
            ({ source, isWarning, reason, message, count, time }, index) => (
              <li key={index} class="event">
                <span>
                  {isWarning ? <Badge state="failed">{reason}</Badge> : <b>{reason}</b>}{" "}
                  <span class="muted">{source}</span>
                </span>
                <span class="muted">
                  {count > 1 && `${count}× · `}
                  <Age time={time} />
                </span>
                {isRepeat(message) ? <Folded text={message} /> : <p>{message}</p>}
              </li>
            ),
          )}
        </ol>
      )}
      {events && events.length > recentEvents && (
        <button type="button" class="button small" onClick={() => setOpen(!isOpen)}>
          {isOpen ? "Show fewer" : `Show all ${events.length}`}
        </button>
      )}
    </>
  );
}
