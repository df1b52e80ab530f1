/** Stops the render before anything is created, if the children's names would not suit a Service, a StatefulSet or a Job. */
export function checkName(name: string, maxLength: number): void {
  if (name.length <= maxLength && !name.includes(".")) return;
  throw new Error(`metadata.name must have at most ${maxLength} characters, and no dot. Order it under another name.`);
}
