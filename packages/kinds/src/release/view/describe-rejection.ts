/** Says why the check has rejected a revision, once for all instances that fail alike. */

import { foldTexts, shortenAroundRemedies, splitRemedies } from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";

/** An instance that a revision would break. */
export interface RevisionCheckFailure {
  /** `namespace/name` */
  readonly instance: string;
  readonly message: string;
}

const mostListed = 5;
/** Stands for a remedy while the texts are folded, because a remedy is printed exactly. */
const slot = "\0";

export function describeRejectedRevision(failures: readonly RevisionCheckFailure[], checked: number): string {
  const items = failures.map(({ instance, message }) => {
    const { texts, remedies } = splitRemedies(message.replaceAll(slot, ""));
    return { instance, remedies, text: texts.join(slot) };
  });
  const sentences = foldTexts(items).map(({ text, items: alike }, position, all) => {
    const remediesAt = (index: number): string => {
      const texts = [...new Set(alike.slice(0, mostListed).flatMap(({ remedies }) => remedies[index]?.text ?? []))];
      return texts.join(texts[0]?.endsWith(";") ? " " : ", and ");
    };
    const pieces = text.split(slot).map((piece, index) => piece + remediesAt(index));
    const message = shortenAroundRemedies(pieces.join(""), 3_000).toWellFormed();
    const names = listSome(
      alike.map(({ instance }) => instance),
      ", ",
      mostListed,
    );
    return `${names}: ${message}${position === all.length - 1 || /[.;]$/.test(message) ? "" : "."}`;
  });
  return `it fails for ${failures.length} of ${checked} instances. ${listSome(sentences, " ", mostListed)}`;
}
