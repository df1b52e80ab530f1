import { useState } from "preact/hooks";
import type { Kind } from "./kind.ts";

/** As an image, an SVG can neither run nor fetch anything. A kind without a usable one gets its initials. */
export function KindIcon({ kind: { icon, title } }: { kind: Kind }) {
  const [broken, setBroken] = useState<string>();
  if (icon && icon !== broken) {
    const data = icon.trimStart().startsWith("<") ? `,${encodeURIComponent(icon.toWellFormed())}` : `;base64,${icon}`;
    return <img class="icon" alt="" src={`data:image/svg+xml${data}`} onError={() => setBroken(icon)} />;
  }
  const letters = [...title];
  const hue = letters.reduce((sum, letter) => (sum * 31 + (letter.codePointAt(0) ?? 0)) % 360, 7);
  return (
    <span class="icon initials" aria-hidden="true" style={{ "--hue": String(hue) }}>
      {letters.slice(0, 2).join("")}
    </span>
  );
}
