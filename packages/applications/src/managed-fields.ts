import { formatJson, isJsonArray, isJsonObject, JsonSyntaxError, type ObjectMeta, parseJson } from "@slipway/objects";
import { managedFieldsAnnotation } from "./derived-names.ts";

type StringMap = Readonly<Record<string, string>>;

/** Reads a view's managedFields from the backing object's annotation. The inverse of {@link storedManagers}. */
export function shownManagers({ annotations = {} }: ObjectMeta): Pick<ObjectMeta, "managedFields"> {
  const text = annotations[managedFieldsAnnotation];
  if (text === undefined) return {};
  try {
    const managedFields = parseJson(text);
    return isJsonArray(managedFields) && managedFields.every(isJsonObject) ? { managedFields } : {};
  } catch (error) {
    // Somebody else has changed it.
    if (!(error instanceof JsonSyntaxError)) throw error;
    return {};
  }
}

/** The annotation with managedFields; empty without any. */
export function storedManagers({ managedFields }: ObjectMeta): StringMap {
  return managedFields === undefined ? {} : { [managedFieldsAnnotation]: formatJson(managedFields) };
}
