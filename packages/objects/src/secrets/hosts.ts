/** Finds the hosts in a Secret's value. A wrong host is a common cause of a failure, so a message has to be able to show it. */

const host = String.raw`[a-z\d][a-z\d.-]{0,252}(?::\d{1,5})?`;
/** An `@` further on may mean that a password has a slash, and that what looks like the host is a part of it. */
const inUrl = new RegExp(String.raw`://(?:[^\s/]{0,500}@)?(${host})(?=[/?\s"',;]|$)(?!\S{0,500}@)`, "gi");
const inSetting = new RegExp(String.raw`(?<=^|[\s;_])host=(${host})(?=[\s;]|$)`, "gi");
const alone = new RegExp(`^(${host})$`, "gi");

/** Some schemes have a credential where others have the host, as in `pbul://TOKEN`. */
const token = /[A-Z]|[a-z\d]{20}/;

/** Each host has its port, if the value gives one. */
export function hostsIn(key: string, value: string): readonly string[] {
  const isAddress = /(?:host(?:[-_.]?name)?|addr(?:ess)?|endpoint)$/i.test(key);
  return [inUrl, inSetting, ...(isAddress ? [alone] : [])].flatMap((pattern) =>
    Array.from(value.matchAll(pattern), ([, found = ""]) => found).filter((found) => !token.test(found)),
  );
}
