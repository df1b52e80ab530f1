/**
 * The rows of a table that is not ours, as objects: `books (isbn, title, copies)`. Whoever else writes to the table goes
 * on as before: triggers keep a log of changes, and the number of a change is the resourceVersion.
 */

import Database from "libsql";
import type {
  Caller,
  DeleteResult,
  Lifecycle,
  LiveObject,
  NumberedChange,
  NumberedObjects,
  ObjectStore,
  StructuralSchema,
  WriteHow,
} from "slipway/apiserver";
import { applyDefaults, validate } from "slipway/apiserver";
import type { FieldError, KubernetesObject, NamespacedName } from "slipway/objects";
import { alreadyExists, invalid, notFound } from "slipway/objects";

const kind = { group: "library.example", kind: "Book" };
export const resource = { group: "library.example", resource: "books" };

/** A row as JSON, and the triggers that note what happens to it. */
const json = (row: string): string => `json_object('title', ${row}.title, 'copies', ${row}.copies)`;
const setup = `
  CREATE TABLE IF NOT EXISTS book_changes (
    id INTEGER PRIMARY KEY AUTOINCREMENT, isbn TEXT NOT NULL, before TEXT, after TEXT,
    at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%SZ')));
  CREATE INDEX IF NOT EXISTS book_changes_by_isbn ON book_changes (isbn, id);
  CREATE TRIGGER IF NOT EXISTS book_added AFTER INSERT ON books BEGIN
    INSERT INTO book_changes (isbn, after) VALUES (new.isbn, ${json("new")}); END;
  CREATE TRIGGER IF NOT EXISTS book_changed AFTER UPDATE ON books WHEN old.isbn = new.isbn BEGIN
    INSERT INTO book_changes (isbn, before, after) VALUES (new.isbn, ${json("old")}, ${json("new")}); END;
  CREATE TRIGGER IF NOT EXISTS book_renamed AFTER UPDATE ON books WHEN old.isbn <> new.isbn BEGIN
    INSERT INTO book_changes (isbn, before) VALUES (old.isbn, ${json("old")});
    INSERT INTO book_changes (isbn, after) VALUES (new.isbn, ${json("new")}); END;
  CREATE TRIGGER IF NOT EXISTS book_removed AFTER DELETE ON books BEGIN
    INSERT INTO book_changes (isbn, before) VALUES (old.isbn, ${json("old")}); END;
  INSERT INTO book_changes (isbn, after)
    SELECT isbn, ${json("books")} FROM books WHERE isbn NOT IN (SELECT isbn FROM book_changes) ORDER BY isbn;`;

/** A change, with the one that began the life of its row: that decides uid and age. */
const changes = `
  SELECT c.id, c.isbn, c.after, b.id AS birth, b.at AS born FROM book_changes c JOIN book_changes b ON b.id =
    (SELECT max(id) FROM book_changes WHERE isbn = c.isbn AND id <= c.id AND before IS NULL)`;

interface Change {
  readonly id: number;
  readonly isbn: string;
  /** JSON; `null` in the last one. */
  readonly after: string | null;
  readonly birth: number;
  readonly born: string;
}

export class BookTable implements NumberedObjects, ObjectStore {
  readonly #database: Database.Database;

  constructor(path: string) {
    this.#database = new Database(path);
    this.#database.exec("PRAGMA busy_timeout = 5000");
    this.#database.exec(setup);
  }

  close(): void {
    this.#database.close();
  }

  async list() {
    const items = this.#changes(`${changes} WHERE c.id IN (SELECT max(id) FROM book_changes GROUP BY isbn)`);
    const version = Math.max(0, ...items.map(({ id }) => id));
    return { items: items.filter(({ after }) => after !== null).map(toObject), version };
  }

  async changesAfter(version: number): Promise<NumberedChange[]> {
    return this.#changes(`${changes} WHERE c.id > ? ORDER BY c.id LIMIT 100`, version).map((change) => ({
      version: change.id,
      key: { namespace: "", name: change.isbn },
      object: change.after === null ? undefined : toObject(change),
    }));
  }

  async read(_caller: Caller, { name }: NamespacedName): Promise<LiveObject | undefined> {
    const object = this.#find(name);
    return (
      object && {
        object,
        replace: async (next, how) => this.#replace(object, next, how),
        remove: async (how) => this.#remove(object, how),
      }
    );
  }

  async create(_caller: Caller, object: KubernetesObject, how: WriteHow): Promise<KubernetesObject> {
    const { name = "" } = object.metadata;
    const { title, copies } = rowOf(object);
    return this.#write(how, () => {
      if (this.#find(name) !== undefined) throw alreadyExists(resource, name);
      this.#database.prepare("INSERT INTO books (isbn, title, copies) VALUES (?, ?, ?)").run([name, title, copies]);
      return this.#written(name);
    });
  }

  /** `undefined` when somebody was faster. */
  #replace(current: KubernetesObject, next: KubernetesObject, how: WriteHow): KubernetesObject | undefined {
    const { name = "" } = current.metadata;
    const { title, copies } = rowOf(next);
    return this.#write(how, () => {
      if (!this.#isPresent(current)) return undefined;
      // The condition keeps an update that changes nothing from being a change.
      this.#database
        .prepare("UPDATE books SET title = ?, copies = ? WHERE isbn = ? AND (title, copies) IS NOT (?, ?)")
        .run([title, copies, name, title, copies]);
      return this.#written(name);
    });
  }

  #remove(object: KubernetesObject, how: WriteHow): DeleteResult | undefined {
    return this.#write(how, () => {
      if (!this.#isPresent(object)) return undefined;
      this.#database.prepare("DELETE FROM books WHERE isbn = ?").run([object.metadata.name ?? ""]);
      return { done: true, object };
    });
  }

  #isPresent({ metadata }: KubernetesObject): boolean {
    return this.#find(metadata.name ?? "")?.metadata.resourceVersion === metadata.resourceVersion;
  }

  /** A transaction; a dry run takes it back in the end. */
  #write<Result>({ dryRun }: WriteHow, work: () => Result): Result {
    this.#database.exec("BEGIN IMMEDIATE");
    try {
      const result = work();
      this.#database.exec(dryRun ? "ROLLBACK" : "COMMIT");
      return result;
    } catch (error) {
      if (this.#database.inTransaction) this.#database.exec("ROLLBACK");
      throw error;
    }
  }

  /** What a write has just left. */
  #written(name: string): KubernetesObject {
    const found = this.#find(name);
    if (found === undefined) throw notFound(resource, name);
    return found;
  }

  #find(name: string): KubernetesObject | undefined {
    const [change] = this.#changes(`${changes} WHERE c.isbn = ? ORDER BY c.id DESC LIMIT 1`, name);
    return change === undefined || change.after === null ? undefined : toObject(change);
  }

  #changes(sql: string, ...args: (string | number)[]): Change[] {
    return this.#database.prepare(sql).all(args) as Change[];
  }
}

/** What the server asks of a book before it comes into the table. */
export function bookLifecycle(schema: StructuralSchema): Lifecycle {
  const checked = (caller: Caller, object: KubernetesObject): KubernetesObject => {
    const { metadata } = object;
    const complete = applyDefaults(object, schema) as KubernetesObject;
    const errors = [...nameErrors(metadata.name ?? ""), ...validate(complete, schema, "")];
    if (errors.length > 0) throw invalid(kind, metadata.name ?? "", errors);
    if (metadata.labels ?? metadata.annotations ?? metadata.finalizers) {
      caller.warn("metadata.labels, annotations and finalizers are not kept: the table has no columns for them");
    }
    return complete;
  };
  return {
    unconditionalUpdate: true,
    begin: checked,
    change: checked,
    end: () => undefined, // nothing holds a book
    isOver: () => false,
  };
}

function rowOf({ spec }: KubernetesObject): { readonly title: string; readonly copies: number } {
  return spec as { readonly title: string; readonly copies: number };
}

function toObject({ id, isbn, after, birth, born }: Change): KubernetesObject {
  return {
    apiVersion: "library.example/v1",
    kind: "Book",
    metadata: {
      name: isbn,
      uid: `00000000-0000-4000-8000-${String(birth).padStart(12, "0")}`,
      resourceVersion: String(id),
      creationTimestamp: born,
    },
    spec: JSON.parse(after ?? "{}"),
  };
}

function nameErrors(name: string): FieldError[] {
  if (/^[0-9]{1,5}(-?[0-9]+)*$/.test(name)) return [];
  return [{ type: "FieldValueInvalid", field: "metadata.name", value: name, detail: "must be an ISBN" }];
}
