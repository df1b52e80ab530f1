/**
 * What a kind's users see in the dashboard. They may read neither its definition nor its CRD, but every user gets the
 * OpenAPI document, so the note is the title of the kind's schema.
 */
import { type JsonObject, objectsAt, textAt, textsAt } from "@slipway/objects";
import type { KindSpec } from "./kind-definition.ts";

interface CatalogNote {
  readonly category: string;
  readonly icon: string;
  /** The kind's own columns, in the form of a CRD's `additionalPrinterColumns`. */
  readonly columns: readonly JsonObject[];
  readonly protectedBy?: string | undefined;
  /** The only name that an instance may have. The OpenAPI document leaves out the schema of names. */
  readonly fixedName?: string | undefined;
  readonly nameDescription?: string | undefined;
}

const titlePrefix = "slipway/catalog/v1 ";
/** The longest icon that the note takes, because kubectl downloads the OpenAPI document too. */
const maxIconLength = 32 * 1024;

/** Returns the fields to add to the root of a kind's schema. */
export function catalogNoteOf({ catalog, columns = [], protectedBy, schema }: Partial<KindSpec>): JsonObject {
  const [category, icon] = [textAt(catalog, "category"), textAt(catalog, "icon")];
  const naming = nameRulesOf(schema?.name);
  if (![category, icon, columns.length, protectedBy, ...Object.values(naming)].some(Boolean)) return {};
  const note: CatalogNote = {
    category,
    icon: icon.length > maxIconLength ? "" : icon,
    columns,
    protectedBy,
    ...naming,
  };
  return { title: titlePrefix + JSON.stringify(note) };
}

/** What a form needs to know about the schema of a kind's names. */
export function nameRulesOf(schema: JsonObject | undefined): Pick<CatalogNote, "fixedName" | "nameDescription"> {
  const names = textsAt(schema, "enum");
  return {
    fixedName: names.length === 1 ? names[0] : undefined,
    nameDescription: textAt(schema, "description") || undefined,
  };
}

export function readCatalogNote(schema: JsonObject | undefined): CatalogNote | undefined {
  const title = textAt(schema, "title");
  if (!title.startsWith(titlePrefix)) return undefined;
  try {
    const note = JSON.parse(title.slice(titlePrefix.length));
    return {
      category: textAt(note, "category"),
      icon: textAt(note, "icon"),
      columns: objectsAt(note, "columns"),
      protectedBy: textAt(note, "protectedBy") || undefined,
      fixedName: textAt(note, "fixedName") || undefined,
      nameDescription: textAt(note, "nameDescription") || undefined,
    };
  } catch {
    return undefined; // somebody has edited the title
  }
}
